package dev.sorcha.peer.topics.index;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.Objects;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** The values of one row of a result, counted from 0. */
final class Row {
  private final @Nullable Object[] values;

  Row(ResultSet current, int columns) throws SQLException {
    values = new Object[columns];
    for (int i = 0; i < columns; i++) {
      values[i] = current.getObject(i + 1);
    }
  }

  /** Returns 0 for NULL. */
  long number(int column) {
    return values[column] instanceof Number number ? number.longValue() : 0;
  }

  String text(int column) {
    return (String) Objects.requireNonNull(values[column]);
  }

  /** Returns no bytes for NULL. */
  byte[] bytes(int column) {
    return values[column] instanceof byte[] bytes ? bytes : new byte[0];
  }

  /** Returns this whole row of a table, and throws if it does not match its checksum. */
  Row checked() {
    int last = values.length - 1;
    if (values[last] != null && number(last) != checksum(values, last)) {
      throw new IllegalStateException("a row does not match its checksum");
    }
    return this;
  }

  /** Appends the checksum to the values of a new row. */
  static Object[] withChecksum(Object... values) {
    Object[] all = Arrays.copyOf(values, values.length + 1);
    all[values.length] = checksum(values, values.length);
    return all;
  }

  private static int checksum(@Nullable Object[] values, int count) {
    CRC32C crc = new CRC32C();
    ByteBuffer word = ByteBuffer.allocate(Long.BYTES);
    for (int i = 0; i < count; i++) {
      if (values[i] instanceof Number number) {
        crc.update(word.clear().putLong(0, number.longValue()));
      } else if (values[i] instanceof String text) {
        crc.update(text.getBytes(UTF_8));
      } else if (values[i] instanceof byte[] bytes) {
        crc.update(bytes);
      }
      crc.update(i);
    }
    return (int) crc.getValue();
  }
}
