package dev.sorcha.peer.node.store;

import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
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
final class OldPart implements LogPart {

  /** Entries per read. */
  private static final int BLOCK = 512;

  private static final String ENTRIES =
      "SELECT t.sequence, t.hash, t.size, t.from_peer IS NULL, t.body_gone, l.stage IS NOT NULL,"
          + " t.received_at, t.from_peer FROM transactions t LEFT JOIN large l"
          + " ON l.sequence = t.sequence WHERE ";

  private final Connection connection;
  private final long last;
  private long first;

  private OldPart(Connection connection, long first, long last) {
    this.connection = connection;
    this.first = first;
    this.last = last;
  }

  /** Opens the database, as far as it is not copied. */
  static OldPart open(Path file, long first, long last) throws SQLException {
    return new OldPart(Database.connect(file, true), first, last);
  }

  /** The last sequence in a database. */
  static long last(Connection queue) throws SQLException {
    return Sql.number(queue, "SELECT max(sequence) FROM transactions");
  }

  /** Leaves out what is copied. */
  synchronized void beginAt(long next) {
    first = next;
  }

  /** The last sequence of the database. */
  long last() {
    return last;
  }

  @Override
  public synchronized long first() {
    return first;
  }

  private <T> List<T> rows(String condition, Sql.Row<T> rows, Object... values)
      throws SQLException {
    List<T> found = new ArrayList<>();
    try (PreparedStatement select = connection.prepareStatement(ENTRIES + condition)) {
      for (int i = 0; i < values.length; i++) {
        select.setObject(i + 1, values[i]);
      }
      try (ResultSet row = select.executeQuery()) {
        while (row.next()) {
          found.add(rows.read(row));
        }
      } catch (SQLException damaged) {
        if (!Database.isDamage(damaged) || found.isEmpty()) {
          throw damaged;
        }
      }
    }
    return found;
  }

  private static SegmentEntry entry(ResultSet row) throws SQLException {
    int flags =
        (row.getBoolean(4) ? LogRecord.OWN : 0)
            | (row.getBoolean(5) ? LogRecord.GONE : 0)
            | (row.getBoolean(6) ? LogRecord.LARGE : 0);
    return new SegmentEntry(
        row.getLong(1), TxId.ofDigest(row.getBytes(2)), 0, row.getInt(3), flags);
  }

  @Override
  public synchronized List<SegmentEntry> after(long place) throws IOException {
    String next = "t.sequence > ? AND t.sequence <= ? ORDER BY t.sequence LIMIT " + BLOCK;
    for (long from = Math.max(place, first - 1); from < last; from++) {
      try {
        return rows(next, OldPart::entry, from, last);
      } catch (SQLException damaged) {
        if (!Database.isDamage(damaged) || from - place > Salvage.MOST_PROBES) {
          throw new IOException(damaged);
        }
        // The next row is on a damaged page; one behind it may be intact.
      }
    }
    return List.of();
  }

  @Override
  public synchronized Optional<SegmentEntry> find(TxId id) throws IOException {
    try {
      return rows("t.hash = ? AND t.sequence >= ?", OldPart::entry, id.toBytes(), first).stream()
          .findFirst();
    } catch (SQLException e) {
      if (Database.isDamage(e)) {
        return Optional.empty();
      }
      throw new IOException(e);
    }
  }

  @Override
  public synchronized List<LogRecord> heads(List<SegmentEntry> entries) throws IOException {
    List<LogRecord> heads = new ArrayList<>();
    for (SegmentEntry entry : entries) {
      try {
        heads.addAll(rows("t.sequence = ?", row -> head(entry, row), entry.place()));
      } catch (SQLException e) {
        if (!Database.isDamage(e)) {
          throw new IOException(e);
        }
      }
    }
    return heads;
  }

  private static LogRecord head(SegmentEntry entry, ResultSet row) throws SQLException {
    Optional<PeerId> from =
        Optional.ofNullable(row.getBytes(8)).map(key -> new PeerId(HexFormat.of().formatHex(key)));
    return new LogRecord(
        entry.flags(),
        entry.place(),
        entry.place(),
        entry.id(),
        entry.sizeBytes(),
        Instant.ofEpochMilli(row.getLong(7)),
        from,
        new byte[0]);
  }

  @Override
  public synchronized Optional<LogRecord> read(SegmentEntry entry) throws IOException {
    List<LogRecord> head = heads(List.of(entry));
    if (head.isEmpty() || entry.is(LogRecord.GONE)) {
      return head.stream().findFirst();
    }
    try (PreparedStatement select =
        connection.prepareStatement(
            entry.is(LogRecord.LARGE)
                ? "SELECT digests, stage FROM large WHERE sequence = ?"
                : "SELECT coalesce((SELECT body FROM bodies WHERE sequence = ?1),"
                    + " (SELECT tx_data FROM transaction_queue WHERE sequence = ?1))")) {
      select.setLong(1, entry.place());
      try (ResultSet row = select.executeQuery()) {
        byte[] bytes = row.next() ? row.getBytes(1) : null;
        if (bytes == null) {
          return Optional.empty();
        }
        if (entry.is(LogRecord.LARGE)) {
          return bytes.length == TxId.BYTES * Chunk.countOf(entry.sizeBytes())
              ? Optional.of(head.getFirst().with(withStage(row.getLong(2), bytes)))
              : Optional.empty();
        }
        return TxId.hash(bytes).equals(entry.id())
            ? Optional.of(head.getFirst().with(bytes))
            : Optional.empty();
      }
    } catch (SQLException e) {
      if (Database.isDamage(e)) {
        return Optional.empty();
      }
      throw new IOException(e);
    }
  }

  private static byte[] withStage(long stage, byte[] digests) {
    return ByteBuffer.allocate(Long.BYTES + digests.length).putLong(stage).put(digests).array();
  }

  @Override
  public Optional<LogSums> sums() {
    return Optional.empty();
  }

  @Override
  public double falsePositiveRate() {
    return 0;
  }

  @Override
  public synchronized void close() {
    DiskFiles.close(connection);
  }
}
