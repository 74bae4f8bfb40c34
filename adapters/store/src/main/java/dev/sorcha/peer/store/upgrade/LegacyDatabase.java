package dev.sorcha.peer.store.upgrade;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.disk.DiskFiles;
import dev.sorcha.peer.store.log.Damage;
import dev.sorcha.peer.store.log.LogPart;
import dev.sorcha.peer.store.log.LogRecord;
import dev.sorcha.peer.store.log.SegmentEntry;
import dev.sorcha.peer.store.sql.Database;
import dev.sorcha.peer.store.sql.Sql;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/**
 * Transactions that are still in the database of an older version, until {@link Upgrade} has copied
 * them. That database is only read. Thread-safe.
 */
public final class LegacyDatabase implements LogPart {

  private static final String ENTRIES =
      "SELECT t.sequence, t.hash, t.size, t.from_peer IS NULL, t.body_gone, l.stage IS NOT NULL,"
          + " t.received_at, t.from_peer FROM transactions t LEFT JOIN large l"
          + " ON l.sequence = t.sequence WHERE ";

  private final Connection connection;
  private final Damage damage;
  private final long last;

  /** Opens a database, and reports the rows of its damaged pages to {@code damage}. */
  public LegacyDatabase(Path file, Damage damage) throws SQLException {
    this.damage = damage;
    this.connection = Database.connect(file, true);
    try {
      this.last = Sql.number(connection, "SELECT max(sequence) FROM transactions");
    } catch (SQLException e) {
      DiskFiles.close(connection);
      throw e;
    }
  }

  /** The last sequence of the database. */
  long last() {
    return last;
  }

  /** The rows up to the first damage; throws if that comes first. */
  private List<SegmentEntry> entries(String condition, Object... values) throws SQLException {
    List<SegmentEntry> found = new ArrayList<>();
    try {
      Sql.each(connection, ENTRIES + condition, row -> found.add(entry(row)), values);
    } catch (SQLException damaged) {
      if (!Database.isDamage(damaged) || found.isEmpty()) {
        throw damaged;
      }
    }
    return found;
  }

  /** The first row; empty if there is none, or if its page is damaged. */
  private synchronized <T> Optional<T> intact(String select, Sql.Row<T> row, Object value)
      throws IOException {
    try {
      return Sql.first(connection, select, row, value);
    } catch (SQLException e) {
      if (Database.isDamage(e)) {
        return Optional.empty();
      }
      throw new IOException(e);
    }
  }

  private static SegmentEntry entry(ResultSet row) throws SQLException {
    int flags =
        (row.getBoolean(4) ? LogRecord.OWN : 0)
            | (row.getBoolean(5) ? LogRecord.PRUNED : 0)
            | (row.getBoolean(6) ? LogRecord.LARGE : 0);
    return new SegmentEntry(
        row.getLong(1), TxId.ofDigest(row.getBytes(2)), 0, row.getInt(3), flags);
  }

  @Override
  public synchronized List<SegmentEntry> after(long position) throws IOException {
    String next = "t.sequence > ? AND t.sequence <= ? ORDER BY t.sequence LIMIT " + BLOCK;
    for (long from = position; from < last; from++) {
      try {
        List<SegmentEntry> found = entries(next, from, last);
        reportLost(position, from);
        return found;
      } catch (SQLException damaged) {
        if (!Database.isDamage(damaged) || from - position > Database.MAX_PROBES) {
          throw new IOException(damaged);
        }
        // The next row is on a damaged page; one behind it may be intact.
      }
    }
    reportLost(position, last);
    return List.of();
  }

  private void reportLost(long after, long through) {
    if (through > after) {
      damage.addUnidentified(after, through);
    }
  }

  @Override
  public Optional<SegmentEntry> find(TxId id) throws IOException {
    return intact(ENTRIES + "t.hash = ?", LegacyDatabase::entry, id.toBytes());
  }

  @Override
  public Optional<LogRecord> head(SegmentEntry entry) throws IOException {
    return intact(ENTRIES + "t.sequence = ?", row -> headOf(entry, row), entry.position());
  }

  private static LogRecord headOf(SegmentEntry entry, ResultSet row) throws SQLException {
    Optional<PeerId> from =
        Optional.ofNullable(row.getBytes(8)).map(key -> new PeerId(HexFormat.of().formatHex(key)));
    return new LogRecord(
        entry.flags(),
        entry.position(),
        entry.position(),
        entry.id(),
        entry.sizeBytes(),
        Instant.ofEpochMilli(row.getLong(7)),
        from,
        new byte[0]);
  }

  @Override
  public Optional<LogRecord> read(SegmentEntry entry) throws IOException {
    Optional<LogRecord> head = head(entry);
    if (head.isEmpty() || entry.is(LogRecord.PRUNED)) {
      return head;
    }
    if (entry.is(LogRecord.LARGE)) {
      String select = "SELECT stage, digests FROM large WHERE sequence = ? AND digests NOT NULL";
      return intact(select, row -> withStage(row.getLong(1), row.getBytes(2)), entry.position())
          .filter(content -> LogRecord.HEAD + content.length == entry.recordBytes())
          .map(head.get()::with);
    }
    String select =
        "SELECT coalesce((SELECT body FROM bodies WHERE sequence = ?1),"
            + " (SELECT tx_data FROM transaction_queue WHERE sequence = ?1))";
    return intact(select, row -> Optional.ofNullable(row.getBytes(1)), entry.position())
        .flatMap(body -> body)
        .filter(body -> TxId.hash(body).equals(entry.id()))
        .map(head.get()::with);
  }

  private static byte[] withStage(long stage, byte[] digests) {
    return ByteBuffer.allocate(Long.BYTES + digests.length).putLong(stage).put(digests).array();
  }

  @Override
  public synchronized void close() {
    DiskFiles.close(connection);
  }
}
