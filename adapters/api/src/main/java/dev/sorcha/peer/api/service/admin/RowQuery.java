package dev.sorcha.peer.api.service.admin;

import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.ErrorCode;

/**
 * Page of a list in the order of sequence.
 *
 * @param after last sequence of the previous page
 * @param limit limit of rows, 1 to {@value #MAX}
 */
public record RowQuery(long after, int limit) {

  /** Most rows in one answer. */
  public static final int MAX = 200;

  /**
   * Parses a caller's parameters; an empty text means absent.
   *
   * @throws ApiException with BAD_PARAMETER or BAD_CURSOR
   */
  public static RowQuery of(String after, String limit) {
    long rows = number("limit", limit, MAX);
    return of(number("after", after, 0), rows == 0 ? -1 : rows);
  }

  /**
   * Checks the values of a caller.
   *
   * @param limit limit of rows; 0 for {@value #MAX}
   */
  public static RowQuery of(long after, long limit) {
    if (after < 0) {
      throw new ApiException(
          ErrorCode.BAD_CURSOR, "after: " + after + " (expected: a whole number from 0)");
    }
    long rows = limit == 0 ? MAX : limit;
    if (rows < 1 || rows > MAX) {
      throw new ApiException(
          ErrorCode.BAD_PARAMETER, "limit: " + Math.max(0, limit) + " (expected: 1.." + MAX + ")");
    }
    return new RowQuery(after, (int) rows);
  }

  private static long number(String name, String text, long absent) {
    try {
      return text.isEmpty() ? absent : Long.parseLong(text);
    } catch (NumberFormatException noNumber) {
      String shown = text.length() > 80 ? text.substring(0, 80) + "..." : text;
      throw new ApiException(
          name.equals("after") ? ErrorCode.BAD_CURSOR : ErrorCode.BAD_PARAMETER,
          name + ": " + shown + " (expected: a whole number)");
    }
  }
}
