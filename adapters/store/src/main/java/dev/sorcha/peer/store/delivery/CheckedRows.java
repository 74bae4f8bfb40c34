package dev.sorcha.peer.store.delivery;

import dev.sorcha.peer.store.sql.Sql;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/** Reads and writes tables of opaque content with the columns id, checksum and content. */
public final class CheckedRows {
  private CheckedRows() {}

  /** Replaces rows. An empty value deletes its row. */
  public static <K> void write(Connection on, String table, Map<K, byte[]> rows)
      throws SQLException {
    if (rows.isEmpty()) {
      return;
    }
    Sql.updateEach(
        on,
        "DELETE FROM " + table + " WHERE id = ?",
        rows.entrySet().stream().filter(it -> it.getValue().length == 0).toList(),
        it -> List.of(it.getKey()));
    Sql.updateEach(
        on,
        "REPLACE INTO " + table + " (id, checksum, content) VALUES (?, ?, ?)",
        rows.entrySet().stream().filter(it -> it.getValue().length > 0).toList(),
        it -> List.of(it.getKey(), checksum(it.getKey(), it.getValue()), it.getValue()));
  }

  /** Returns empty for a missing or damaged row. */
  static Optional<byte[]> read(Connection on, String table, Object id) throws SQLException {
    Sql.Row<Optional<byte[]>> ifIntact =
        row -> {
          long expected = row.getLong(1);
          return Optional.ofNullable(row.getBytes(2)).filter(it -> checksum(id, it) == expected);
        };
    return Sql.first(on, "SELECT checksum, content FROM " + table + " WHERE id = ?", ifIntact, id)
        .flatMap(it -> it);
  }

  /** Returns the intact rows of a small table whose IDs are text. */
  public static Map<String, byte[]> readAll(Connection on, String table) throws SQLException {
    Map<String, byte[]> rows = new TreeMap<>();
    for (String id :
        Sql.list(on, "SELECT id FROM " + table, row -> String.valueOf(row.getString(1)))) {
      read(on, table, id).ifPresent(content -> rows.put(id, content));
    }
    return rows;
  }

  private static long checksum(Object id, byte[] content) {
    CRC32C crc = new CRC32C();
    crc.update(id.toString().getBytes(StandardCharsets.UTF_8));
    crc.update(content);
    return crc.getValue();
  }
}
