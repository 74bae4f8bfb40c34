package dev.sorcha.peer.store.delivery;

import dev.sorcha.peer.store.disk.DiskFiles;
import dev.sorcha.peer.store.sql.Schema;
import dev.sorcha.peer.store.sql.Sql;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/**
 * The rows that decide what readers get, at one moment: subscribers, gaps and the marks of
 * retention. SQLite has no checksums, so the table {@code seal} holds one for these rows. Triggers
 * clear it whenever a statement changes them, so an edit by hand or by a migration is no damage.
 * Whoever changes them outside a sealed commit must therefore check them first.
 *
 * @param lineage a random number that tells this database from one that replaced it
 * @param generation the number of sealed commits; 0 in a new database
 * @param tables the rows of each table, as values by column without the NULLs
 */
public record CursorTables(
    long lineage, long generation, Map<String, List<Map<String, Object>>> tables) {

  private static final List<String> NAMES = List.of("retention", "subscribers", "gaps");

  /** Belongs to the rows of the outbox, which are not among these tables. */
  private static final String EXCLUDED = "queued_through";

  /** Columns whose older value only makes the node deliver transactions again. */
  private static final Set<String> PROGRESS =
      Set.of(
          "acknowledged",
          "bookmark_sequence",
          "bookmark_position",
          "last_seen",
          "gap_through",
          "handled",
          "given_through",
          "released_through");

  /** The first version of the database with the table {@code seal}. */
  private static final int SEALED_VERSION = 10;

  /** Far more than the largest number of subscribers and gaps takes. */
  private static final int MAX_FILE_BYTES = 8 << 20;

  static CursorTables read(Connection on) throws SQLException {
    Map<String, List<Map<String, Object>>> tables = new TreeMap<>();
    for (String table : NAMES) {
      String select = "SELECT * FROM " + table + " NOT INDEXED ORDER BY 1, rowid";
      tables.put(table, Sql.list(on, select, CursorTables::values));
    }
    return Sql.first(
            on,
            "SELECT lineage, generation FROM seal",
            row -> new CursorTables(row.getLong(1), row.getLong(2), tables))
        .orElseThrow(() -> new SQLException("the table seal is empty"));
  }

  private static Map<String, Object> values(ResultSet row) throws SQLException {
    Map<String, Object> values = new TreeMap<>();
    ResultSetMetaData columns = row.getMetaData();
    for (int i = 1; i <= columns.getColumnCount(); i++) {
      Object value = row.getObject(i);
      if (value != null) {
        values.put(columns.getColumnName(i), value);
      }
    }
    values.remove(EXCLUDED);
    return values;
  }

  /** Whether the database's version has a checksum for these rows. */
  public static boolean hasSeal(Connection on) throws SQLException {
    return Sql.number(on, "PRAGMA user_version") >= SEALED_VERSION;
  }

  /** Writes a checksum that no rows have, so that known damage outlasts a change to them. */
  public static void markDamaged(Connection on) throws SQLException {
    Sql.update(
        on, "UPDATE seal SET checksum = -1, version = ?", Sql.number(on, "PRAGMA user_version"));
  }

  /** Whether the rows differ from their checksum. Rows without a valid checksum count as intact. */
  public static boolean isDamaged(Connection on) throws SQLException {
    Optional<Long> sealed =
        Sql.first(
            on,
            "SELECT checksum FROM seal, pragma_user_version"
                + " WHERE checksum IS NOT NULL AND version = user_version",
            row -> row.getLong(1));
    return sealed.isPresent() && sealed.get() != read(on).checksum();
  }

  /** Begins the next generation and writes its checksum, in the open transaction. */
  static CursorTables seal(Connection on) throws SQLException {
    CursorTables now = read(on);
    CursorTables next = new CursorTables(now.lineage, now.generation + 1, now.tables);
    Sql.update(
        on,
        "UPDATE seal SET generation = ?, checksum = ?, version = ?",
        next.generation,
        next.checksum(),
        Schema.QUEUE.version());
    return next;
  }

  private long checksum() {
    return crc(lineage + " " + generation + " " + tables);
  }

  /** Returns the CRC-32C of a text. */
  public static long crc(String text) {
    CRC32C crc = new CRC32C();
    crc.update(text.getBytes(StandardCharsets.UTF_8));
    return crc.getValue();
  }

  private List<Map<String, Object>> rows(String table) {
    return tables.getOrDefault(table, List.of());
  }

  /** Returns the names of the subscribers. */
  List<String> subscribers() {
    return rows("subscribers").stream().map(row -> String.valueOf(row.get("name"))).toList();
  }

  /** Returns the last sequence that the log had assigned. */
  long maxAssigned() {
    return rows("retention").getFirst().get("given_through") instanceof Number maxAssigned
        ? maxAssigned.longValue()
        : 0;
  }

  /**
   * Whether these rows differ from older ones at most in how far readers and the log have come. A
   * rewind is no progress.
   */
  boolean differsOnlyInProgress(CursorTables other) {
    return lineage == other.lineage
        && withoutProgress().equals(other.withoutProgress())
        && IntStream.range(0, subscribers().size()).allMatch(i -> cursor(i) >= other.cursor(i));
  }

  /** How far the log, a cursor or the count of commits has moved since older rows, at most. */
  long distanceFrom(CursorTables older) {
    if (!differsOnlyInProgress(older)) {
      return Long.MAX_VALUE;
    }
    return IntStream.range(0, subscribers().size())
        .mapToLong(i -> cursor(i) - older.cursor(i))
        .reduce(
            Math.max(generation - older.generation, maxAssigned() - older.maxAssigned()),
            Math::max);
  }

  private long cursor(int subscriber) {
    return rows("subscribers").get(subscriber).get("acknowledged") instanceof Number cursor
        ? cursor.longValue()
        : 0;
  }

  private String withoutProgress() {
    return NAMES.stream()
        .flatMap(table -> rows(table).stream())
        .flatMap(row -> row.entrySet().stream())
        .filter(value -> !PROGRESS.contains(value.getKey()))
        .toList()
        .toString();
  }

  /** Replaces the rows of the database by these, in the open transaction. */
  void restore(Connection on) throws SQLException {
    for (String name : Sql.list(on, "SELECT name FROM subscribers", row -> row.getString(1))) {
      if (!subscribers().contains(name)) {
        SubscriberRows.remove(on, name);
      }
    }
    // An update keeps the subscriber's rejections, which a deletion would take with it.
    String replace =
        columns(on, "subscribers").stream()
            .map(column -> column + " = excluded." + column)
            .collect(Collectors.joining(", ", " ON CONFLICT (name) DO UPDATE SET ", ""));
    insert(on, "subscribers", replace);
    Sql.execute(on, "DELETE FROM gaps");
    insert(on, "gaps", "");
    Map<String, Object> marks = rows("retention").getFirst();
    for (String column : columns(on, "retention")) {
      if (marks.containsKey(column)) {
        Sql.update(on, "UPDATE retention SET " + column + " = ?", marks.get(column));
      }
    }
  }

  /** Adds the subscribers that the database lacks, in the open transaction. */
  void addSubscribers(Connection on) throws SQLException {
    insert(on, "subscribers", " ON CONFLICT (name) DO NOTHING");
  }

  private void insert(Connection on, String table, String onConflict) throws SQLException {
    for (Map<String, Object> row : rows(table)) {
      List<String> columns = new ArrayList<>(columns(on, table));
      columns.retainAll(row.keySet());
      String values = "?" + ", ?".repeat(columns.size() - 1);
      Sql.update(
          on,
          "INSERT INTO %s (%s) VALUES (%s)%s"
              .formatted(table, String.join(", ", columns), values, onConflict),
          columns.stream().map(column -> Objects.requireNonNull(row.get(column))).toArray());
    }
  }

  private static List<String> columns(Connection on, String table) throws SQLException {
    return Sql.list(on, "SELECT name FROM pragma_table_info(?)", row -> row.getString(1), table);
  }

  /** Replaces a file by a line with a checksum and a line of JSON, and flushes it. */
  void writeTo(Path file) throws IOException {
    String json = JsonMapper.shared().writeValueAsString(this);
    Path draft = DiskFiles.beside(file, ".new");
    Files.deleteIfExists(draft);
    Files.writeString(DiskFiles.create(draft), crc(json) + "\n" + json, StandardOpenOption.WRITE);
    DiskFiles.force(draft);
    DiskFiles.rename(draft, file);
  }

  /** Reads a file of {@link #writeTo}; empty if it is missing, unreadable or damaged. */
  public static Optional<CursorTables> readFrom(Path file) {
    try {
      if (Files.size(file) > MAX_FILE_BYTES) {
        return Optional.empty();
      }
      String[] lines = Files.readString(file).split("\n", 2);
      return lines.length == 2 && lines[0].equals(Long.toString(crc(lines[1])))
          ? Optional.of(JsonMapper.shared().readValue(lines[1], CursorTables.class))
          : Optional.empty();
    } catch (IOException | JacksonException unusable) {
      return Optional.empty();
    }
  }
}
