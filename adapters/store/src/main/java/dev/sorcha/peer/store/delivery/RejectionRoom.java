package dev.sorcha.peer.store.delivery;

import dev.sorcha.peer.base.facts.ShareOwner;
import dev.sorcha.peer.base.facts.SharedLimit;
import dev.sorcha.peer.store.sql.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;

/** Decides whether there is room for a new rejection. The one that crosses a limit is the last. */
final class RejectionRoom {
  private static final SharedLimit COUNT = new SharedLimit(RejectionRows.MAX_COUNT, 1_000, 6_000);
  private static final SharedLimit BYTES =
      new SharedLimit(RejectionRows.MAX_BYTES, 16 << 20, 64 << 20);

  private static final String ALL = "TRUE";

  private RejectionRoom() {}

  static boolean admits(Connection on, Rejection rejection, Rejection.Cause cause)
      throws SQLException {
    return switch (cause) {
      case SKIPPED -> count(on, ALL) < COUNT.max() && bytes(on, ALL) < BYTES.max();
      case SET_ASIDE -> fits(on, rejection.subscriber());
      case SET_ASIDE_OR_COUNTED, VERDICT ->
          isWithinOriginShare(on, rejection) && fits(on, rejection.subscriber());
    };
  }

  /** An origin's share is as large as an application's. Transactions have no origin. */
  private static boolean isWithinOriginShare(Connection on, Rejection rejection)
      throws SQLException {
    if (rejection.origin().isEmpty()) {
      return true;
    }
    String condition = "subscriber = ? AND origin = ?";
    String origin = rejection.origin().get().hex();
    return count(on, condition, rejection.subscriber(), origin) < COUNT.share()
        && bytes(on, condition, rejection.subscriber(), origin) < BYTES.share();
  }

  private static boolean fits(Connection on, String subscriber) throws SQLException {
    String owner = "SELECT application FROM subscribers WHERE name = ?";
    var caller =
        new ShareOwner(Sql.first(on, owner, row -> row.getString(1), subscriber).orElse(""), false);
    String rows = "FROM rejections JOIN subscribers ON name = subscriber";
    String sizes =
        "sum(size_bytes) FROM (SELECT DISTINCT application, hash, size_bytes " + rows + ")";
    return isWithin(on, COUNT, caller, count(on, ALL), "count(*) " + rows)
        && isWithin(on, BYTES, caller, bytes(on, ALL), sizes);
  }

  /** Measures the use of each application with an SQL aggregate, if the total makes it matter. */
  private static boolean isWithin(
      Connection on, SharedLimit limit, ShareOwner caller, long total, String aggregate)
      throws SQLException {
    if (total < limit.common()) {
      return true;
    }
    Map<String, Long> used = new HashMap<>();
    Sql.each(
        on,
        "SELECT application, " + aggregate + " GROUP BY application",
        row -> used.put(row.getString(1), row.getLong(2)));
    return limit.admits(caller, used, total);
  }

  private static long count(Connection on, String condition, Object... values) throws SQLException {
    return Sql.number(on, "SELECT count(*) FROM rejections WHERE " + condition, values);
  }

  /** A transaction has one copy, however many rejections name it. */
  private static long bytes(Connection on, String condition, Object... values) throws SQLException {
    String copies = "SELECT DISTINCT hash, size_bytes FROM rejections WHERE " + condition;
    return Sql.number(on, "SELECT total(size_bytes) FROM (" + copies + ")", values);
  }
}
