package dev.sorcha.peer.values;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.store.sql.Schema;
import dev.sorcha.peer.store.sql.Sql;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;

/** The tables of {@code values.db}, and all their SQL. A wrong checksum counts as damage. */
final class ValueRows {

  static final Schema SCHEMA =
      new Schema(
          "the tables of values",
          0x53507661, // SPva
          0,
          List.of(
              """
              -- Table describes the columns.
              CREATE TABLE tables (
                number INTEGER PRIMARY KEY,
                topic TEXT NOT NULL,
                origin TEXT NOT NULL,
                signer TEXT NOT NULL,
                generation INTEGER NOT NULL,
                version INTEGER NOT NULL,
                is_complete INTEGER NOT NULL,
                confirmed_at INTEGER NOT NULL,
                snapshot_at INTEGER NOT NULL,
                is_claimed INTEGER NOT NULL,
                keys INTEGER NOT NULL,
                bytes INTEGER NOT NULL,
                checksum INTEGER NOT NULL,
                row_checksum INTEGER NOT NULL,
                UNIQUE (topic, origin)
              ) STRICT;
              CREATE INDEX tables_by_origin ON tables (origin);
              CREATE TABLE entries (
                table_number INTEGER NOT NULL,
                key BLOB NOT NULL,
                value BLOB NOT NULL,
                checksum INTEGER NOT NULL,
                PRIMARY KEY (table_number, key)
              ) STRICT, WITHOUT ROWID;
              -- Progress describes the columns.
              CREATE TABLE progress (
                id INTEGER PRIMARY KEY CHECK (id = 1),
                cursor INTEGER NOT NULL,
                patterns TEXT NOT NULL,
                history INTEGER NOT NULL,
                row_checksum INTEGER NOT NULL
              ) STRICT;
              """,
              """
              -- The members that have nothing newer than this node's paused table in a topic.
              CREATE TABLE compared (
                topic TEXT NOT NULL,
                member TEXT NOT NULL,
                PRIMARY KEY (topic, member)
              ) STRICT, WITHOUT ROWID;
              -- Table.Notes describes these. They are NULL until a row of version 1 is saved again.
              ALTER TABLE tables ADD COLUMN presence TEXT;
              ALTER TABLE tables ADD COLUMN application TEXT;
              ALTER TABLE tables ADD COLUMN excess TEXT;
              ALTER TABLE tables ADD COLUMN repeat_millis INTEGER;
              CREATE INDEX absent_tables ON tables (presence) WHERE presence != 'STORED';
              -- In the tree of the keys, a large value would be read for each comparison with its key.
              ALTER TABLE entries RENAME TO old_entries;
              CREATE TABLE entries (
                table_number INTEGER NOT NULL,
                key BLOB NOT NULL,
                checksum INTEGER NOT NULL,
                value BLOB NOT NULL,
                UNIQUE (table_number, key)
              ) STRICT;
              INSERT INTO entries SELECT table_number, key, checksum, value FROM old_entries;
              DROP TABLE old_entries;
              """));

  /** So many dropped tables are remembered, and as many refused ones. */
  static final int MAX_ABSENT_TABLES = 8_192;

  private static final String IS_STORED = "coalesce(presence, 'STORED') = 'STORED'";
  private static final String IS_NOT_DROPPED = "presence IS NOT 'DROPPED'";
  private static final String SUM_OF_ROOM = "sum(bytes + " + Room.TABLE_OVERHEAD_BYTES + ")";

  /** A scan holds so many rows, or rows of so many bytes and one more. */
  private static final int PAGE_ROWS = 512;

  private static final int PAGE_BYTES = 256 << 10;

  /**
   * How far the tables follow the topic index.
   *
   * @param cursor the position of the last message that was applied
   * @param patterns the topics that were followed
   * @param history the end of the latest restore or loss of the log that the tables have seen
   */
  record Progress(long cursor, String patterns, long history) {}

  private final Connection on;

  ValueRows(Connection on) {
    this.on = on;
  }

  Optional<Progress> progress() throws SQLException {
    return Sql.first(
        on,
        "SELECT * FROM progress",
        row -> {
          requireIntact(row);
          return new Progress(row.getLong(2), row.getString(3), row.getLong(4));
        });
  }

  void commit(Progress progress) throws SQLException {
    Sql.update(
        on,
        "REPLACE INTO progress VALUES (1, ?, ?, ?, ?)",
        withChecksum(progress.cursor(), progress.patterns(), progress.history()));
    Sql.execute(on, "COMMIT");
  }

  /** Returns a table even if it was dropped, which the lists leave out. */
  Optional<Table> table(TableId id) throws SQLException {
    return select("topic = ? AND origin = ?", id.topic(), id.origin().hex()).stream().findFirst();
  }

  List<Table> tablesOf(PeerId origin) throws SQLException {
    return select(IS_STORED + " AND origin = ? ORDER BY topic", origin.hex());
  }

  /** Returns the next tables, by topic and origin. */
  List<Table> tablesAfter(String topic, String origin, int max) throws SQLException {
    return select(
        IS_NOT_DROPPED + " AND (topic, origin) > (?, ?) ORDER BY topic, origin LIMIT ?",
        topic,
        origin,
        max);
  }

  private List<Table> select(String condition, Object... values) throws SQLException {
    return Sql.list(on, "SELECT * FROM tables WHERE " + condition, ValueRows::tableOf, values);
  }

  private static Table tableOf(ResultSet row) throws SQLException {
    requireIntact(row);
    return new Table(
        new TableId(row.getString(2), new PeerId(row.getString(3))),
        new PeerId(row.getString(4)),
        row.getInt(5),
        row.getLong(6),
        row.getBoolean(7),
        row.getLong(8),
        row.getLong(9),
        row.getBoolean(10),
        new Table.Totals(row.getInt(11), row.getLong(12), row.getLong(13)),
        row.getString(15) == null
            ? Table.Notes.NONE
            : new Table.Notes(
                Table.Presence.valueOf(row.getString(15)),
                row.getString(16),
                row.getString(17),
                row.getLong(18)));
  }

  /** Saves the state of a table. If it has no rows on this node, any that it had are deleted. */
  void save(Table table) throws SQLException {
    Table.Notes notes = table.notes();
    if (notes.presence() != Table.Presence.STORED) {
      // It gets the highest number, so the table that has been absent longest is forgotten first.
      delete(table.id());
      Sql.update(
          on,
          """
          DELETE FROM tables WHERE number IN (
            SELECT number FROM tables WHERE presence != 'STORED' AND presence = ?
            ORDER BY number DESC LIMIT -1 OFFSET ?)
          """,
          notes.presence().name(),
          MAX_ABSENT_TABLES - 1);
    }
    Sql.update(
        on,
        """
        REPLACE INTO tables VALUES ((SELECT number FROM tables WHERE topic = ?1 AND origin = ?2),
          ?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10, ?11, ?12, ?17, ?13, ?14, ?15, ?16)
        """,
        withChecksum(
            table.id().topic(),
            table.id().origin().hex(),
            table.signer().hex(),
            table.generation(),
            table.version(),
            table.isComplete() ? 1 : 0,
            table.confirmedAt(),
            table.snapshotAt(),
            table.isClaimed() ? 1 : 0,
            table.totals().keys(),
            table.totals().bytes(),
            table.totals().checksum(),
            notes.presence().name(),
            notes.application(),
            notes.excess(),
            notes.repeatMillis()));
  }

  /** One wrong bit in a version could otherwise make a node ignore a table for good. */
  private static Object[] withChecksum(Object... columns) {
    return Stream.concat(Stream.of(columns), Stream.of(checksumOf(List.of(columns)))).toArray();
  }

  /** The checksum covers all other columns that have a value, except the first. */
  private static void requireIntact(ResultSet row) throws SQLException {
    int checksum = row.findColumn("row_checksum");
    int last = row.getMetaData().getColumnCount();
    List<String> columns = new ArrayList<>();
    for (int i = 2; i <= last; i++) {
      String text = row.getString(i);
      if (i != checksum && text != null) {
        columns.add(text);
      }
    }
    if (checksumOf(columns) != row.getLong(checksum)) {
      throw damage();
    }
  }

  private static long checksumOf(List<?> columns) {
    CRC32C crc = new CRC32C();
    columns.forEach(column -> crc.update((column + "\n").getBytes(StandardCharsets.UTF_8)));
    return crc.getValue();
  }

  void delete(TableId id) throws SQLException {
    long number = numberOf(id);
    Sql.update(on, "DELETE FROM entries WHERE table_number = ?", number);
    Sql.update(on, "DELETE FROM tables WHERE number = ?", number);
  }

  void dropClaims() throws SQLException {
    // Each row needs a new checksum.
    for (Table table : select("is_claimed")) {
      save(table.withClaim(false));
    }
    Sql.update(on, "DELETE FROM compared");
  }

  /** Makes this node the owner of one of its tables. */
  void claim(Table table) throws SQLException {
    save(table.withClaim(true));
    Sql.update(on, "DELETE FROM compared WHERE topic = ?", table.id().topic());
  }

  /** The members among these that a paused table has yet to be compared with. */
  List<PeerId> uncompared(String topic, List<PeerId> members) throws SQLException {
    String query = "SELECT member FROM compared WHERE topic = ?";
    Set<String> compared = Set.copyOf(Sql.list(on, query, row -> row.getString(1), topic));
    return members.stream().filter(it -> !compared.contains(it.hex())).toList();
  }

  void addCompared(String topic, PeerId member) throws SQLException {
    Sql.update(on, "REPLACE INTO compared VALUES (?, ?)", topic, member.hex());
  }

  /** The room that the tables of an origin take, by application. */
  Map<String, Long> roomByApplication(PeerId origin) throws SQLException {
    Map<String, Long> used = new HashMap<>();
    Sql.each(
        on,
        "SELECT coalesce(application, ''), %s FROM tables WHERE %s AND origin = ? GROUP BY 1"
            .formatted(SUM_OF_ROOM, IS_STORED),
        row -> used.put(row.getString(1), row.getLong(2)),
        origin.hex());
    return used;
  }

  Room.Copies roomOfCopies(PeerId origin, PeerId ownId) throws SQLException {
    String sum = "SELECT " + SUM_OF_ROOM + " FROM tables WHERE " + IS_STORED;
    return new Room.Copies(
        Sql.number(on, sum + " AND origin = ?", origin.hex()),
        Sql.number(on, sum + " AND origin != ?", ownId.hex()));
  }

  /** Returns the rows of a table. It must be saved before they are changed. */
  Entries entries(TableId id) throws SQLException {
    return new Entries(numberOf(id));
  }

  private long numberOf(TableId id) throws SQLException {
    return Sql.number(
        on,
        "SELECT number FROM tables WHERE topic = ? AND origin = ?",
        id.topic(),
        id.origin().hex());
  }

  /** Returns the snapshot of a table, after checking that no row is missing. */
  ByteString snapshot(Table table) throws SQLException {
    TableJson.Writer json = new TableJson.Writer();
    Entries rows = entries(table.id());
    for (Optional<Entry> row = rows.next(); row.isPresent(); row = rows.next()) {
      json.add(row.get());
    }
    rows.requireAllRead(table);
    return json.end();
  }

  private static SQLException damage() {
    return new SQLiteException("a row does not match its checksum", SQLiteErrorCode.SQLITE_CORRUPT);
  }

  /** The keys and values of one table. */
  final class Entries {
    private final long number;
    private final ArrayDeque<Entry> page = new ArrayDeque<>();
    private ByteString scannedThrough = ByteString.EMPTY;
    private long scannedChecksum;

    private Entries(long number) {
      this.number = number;
    }

    Optional<Entry> find(ByteString key) throws SQLException {
      return Sql.first(
          on,
          "SELECT key, value, checksum FROM entries WHERE table_number = ? AND key = ?",
          Entries::entryOf,
          number,
          key.toByteArray());
    }

    /**
     * Returns up to so many rows from a key on. The one that exceeds a scan's bytes is the last.
     */
    KeyRange.Rows range(KeyRange range) throws SQLException {
      return Sql.withStatement(
          on,
          "SELECT key, value, checksum FROM entries WHERE table_number = ? AND key >= ? ORDER BY"
              + " key",
          query -> {
            query.setLong(1, number);
            query.setBytes(2, range.first().toByteArray());
            TableJson.Writer json = new TableJson.Writer();
            try (ResultSet rows = query.executeQuery()) {
              for (int count = 0, bytes = 0; rows.next(); count++) {
                Entry entry = entryOf(rows);
                if (!entry.key().startsWith(range.prefix())) {
                  break;
                }
                if (count == range.limit() || bytes >= PAGE_BYTES) {
                  return new KeyRange.Rows(json.end(), Optional.of(entry.key().toStringUtf8()));
                }
                json.add(entry);
                bytes += TableJson.sizeOf(entry);
              }
            }
            return new KeyRange.Rows(json.end(), Optional.empty());
          });
    }

    /** Returns the next row. Meanwhile only the last one and those before it may be changed. */
    Optional<Entry> next() throws SQLException {
      if (page.isEmpty()) {
        readPage();
      }
      return Optional.ofNullable(page.poll());
    }

    private void readPage() throws SQLException {
      Sql.withStatement(
          on,
          "SELECT key, value, checksum FROM entries WHERE table_number = ? AND key > ? ORDER BY"
              + " key",
          query -> {
            query.setLong(1, number);
            query.setBytes(2, scannedThrough.toByteArray());
            try (ResultSet rows = query.executeQuery()) {
              for (int bytes = 0; bytes < PAGE_BYTES && page.size() < PAGE_ROWS && rows.next(); ) {
                Entry entry = entryOf(rows);
                page.add(entry);
                bytes += entry.value().orElseThrow().size();
                scannedThrough = entry.key();
                scannedChecksum += rows.getLong(3);
              }
            }
            return true;
          });
    }

    /** Checks, after the last row, that the scan has returned exactly those of the table. */
    void requireAllRead(Table table) throws SQLException {
      if (scannedChecksum != table.totals().checksum()) {
        throw damage();
      }
    }

    /** Sets or deletes a key. */
    void apply(Entry entry) throws SQLException {
      byte[] key = entry.key().toByteArray();
      if (entry.value().isEmpty()) {
        Sql.update(on, "DELETE FROM entries WHERE table_number = ? AND key = ?", number, key);
      } else {
        byte[] value = entry.value().get().toByteArray();
        Sql.update(
            on,
            """
            INSERT INTO entries VALUES (?1, ?2, ?3, ?4)
            ON CONFLICT DO UPDATE SET checksum = ?3, value = ?4
            """,
            number,
            key,
            entry.checksum(),
            value);
      }
    }

    private static Entry entryOf(ResultSet row) throws SQLException {
      Entry entry = new Entry(bytesOf(row, 1), Optional.of(bytesOf(row, 2)));
      if (entry.checksum() != row.getLong(3)) {
        throw damage();
      }
      return entry;
    }

    private static ByteString bytesOf(ResultSet row, int column) throws SQLException {
      byte[] bytes = row.getBytes(column);
      return bytes == null ? ByteString.EMPTY : UnsafeByteOperations.unsafeWrap(bytes);
    }
  }
}
