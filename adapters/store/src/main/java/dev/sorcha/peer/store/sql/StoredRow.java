package dev.sorcha.peer.store.sql;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A row that may be damaged or edited by hand. Invalid values throw an {@link
 * IllegalArgumentException} with the reason.
 *
 * <p>SQLite itself reads any text as the number 0, and accepts text in numeric columns.
 */
public record StoredRow(ResultSet row) {

  /** The last millisecond of the year 9999: a later time means damage. */
  static final Instant LAST_TIME = Instant.ofEpochMilli(253_402_300_799_999L);

  /** Far above anything that this program writes. */
  private static final int MAX_CHARACTERS = 4_096;

  public String text(String column) throws SQLException {
    return optionalText(column)
        .orElseThrow(() -> new IllegalArgumentException(column + ": nothing (expected: text)"));
  }

  public Optional<String> optionalText(String column) throws SQLException {
    @Nullable String text = row.getString(column);
    if (text != null && text.length() > MAX_CHARACTERS) {
      throw new IllegalArgumentException(
          column + ": " + text.length() + " characters (expected: <= " + MAX_CHARACTERS + ")");
    }
    return Optional.ofNullable(text);
  }

  /** NULL counts as 0, the default of the original services' nullable columns. */
  public int integer(String column, int min, int max) throws SQLException {
    @Nullable Object found = row.getObject(column);
    return (int) number(column, found == null ? 0 : found, min, max);
  }

  public boolean flag(String column) throws SQLException {
    return integer(column, 0, 1) == 1;
  }

  /** A time in Unix milliseconds. */
  public Instant time(String column) throws SQLException {
    return Instant.ofEpochMilli(number(column, row.getObject(column), 0, LAST_TIME.toEpochMilli()));
  }

  /** Empty for 0 and NULL. */
  public Optional<Instant> optionalTime(String column) throws SQLException {
    @Nullable Object found = row.getObject(column);
    long millis = found == null ? 0 : number(column, found, 0, LAST_TIME.toEpochMilli());
    return millis == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(millis));
  }

  private static long number(String column, @Nullable Object found, long min, long max) {
    // The driver returns an Integer if the value fits, otherwise a Long.
    if ((found instanceof Integer || found instanceof Long)
        && ((Number) found).longValue() >= min
        && ((Number) found).longValue() <= max) {
      return ((Number) found).longValue();
    }
    throw new IllegalArgumentException(
        column + ": '" + found + "' (expected: " + min + ".." + max + ")");
  }

  /** Limits a time to the range that is read; an instant may not even fit into a long. */
  static long millis(Instant time) {
    return time.isBefore(Instant.EPOCH)
        ? 0
        : (time.isAfter(LAST_TIME) ? LAST_TIME : time).toEpochMilli();
  }
}
