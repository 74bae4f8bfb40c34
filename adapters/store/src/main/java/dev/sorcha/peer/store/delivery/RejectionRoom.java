package dev.sorcha.peer.store.delivery;

import dev.sorcha.peer.base.facts.ShareOwner;
import dev.sorcha.peer.base.facts.SharedLimit;
import dev.sorcha.peer.store.sql.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalInt;

/** Decides whether there is room for a new rejection. The one that crosses a limit is the last. */
final class RejectionRoom {
  /** The limits on the rejections that meet an SQL condition. */
  private record Room(String condition, SharedLimit count, SharedLimit bytes) {}

  /** The values of the column {@code is_deliberate}. Only a failure needs an operator. */
  private static final int FAILURE = 0;

  private static final int DELIBERATE = 1;

  /** A verdict without a stated cause, for which the room of deliberate ones was full. */
  private static final int OVERFLOW = 2;

  private static final Room ALL =
      new Room(
          "is_deliberate <> " + OVERFLOW,
          new SharedLimit(RejectionRows.MAX_COUNT, 1_000, 6_000),
          new SharedLimit(RejectionRows.MAX_BYTES, 16 << 20, 64 << 20));

  /** Verdicts cannot be refused and may come without end, so they must leave room for others. */
  private static final Room VERDICTS =
      new Room("is_deliberate = " + DELIBERATE, half(ALL.count()), half(ALL.bytes()));

  private RejectionRoom() {}

  private static SharedLimit half(SharedLimit limit) {
    return new SharedLimit(limit.common() / 2, limit.share() / 2, 0);
  }

  /** Returns the value of {@code is_deliberate} for a new rejection; empty if there is no room. */
  static OptionalInt place(Connection on, Rejection rejection, Rejection.Cause cause)
      throws SQLException {
    if (admits(on, rejection, cause)) {
      return OptionalInt.of(cause.isFailure() ? FAILURE : DELIBERATE);
    }
    return cause == Rejection.Cause.UNSTATED && mayOverflow(on, rejection.subscriber())
        ? OptionalInt.of(OVERFLOW)
        : OptionalInt.empty();
  }

  private static boolean admits(Connection on, Rejection rejection, Rejection.Cause cause)
      throws SQLException {
    String subscriber = rejection.subscriber();
    return switch (cause) {
      case SKIPPED ->
          count(on, ALL.condition()) < ALL.count().max()
              && bytes(on, ALL.condition()) < ALL.bytes().max();
      case SET_ASIDE -> fits(on, ALL, subscriber);
      case SET_ASIDE_OR_COUNTED -> isWithinOriginShare(on, rejection) && fits(on, ALL, subscriber);
      case GAVE_UP -> mayGiveUp(on, subscriber) && fits(on, ALL, subscriber);
      case DELIBERATE, UNSTATED -> fits(on, VERDICTS, subscriber) && fits(on, ALL, subscriber);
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
    return count(on, condition, rejection.subscriber(), origin) < ALL.count().share()
        && bytes(on, condition, rejection.subscriber(), origin) < ALL.bytes().share();
  }

  /** An operator is asked to clear failures, so each subscriber has its own limit on them. */
  private static boolean mayGiveUp(Connection on, String subscriber) throws SQLException {
    return isBelow(on, VERDICTS, "NOT is_deliberate AND subscriber = ?", subscriber);
  }

  /**
   * Clients that state no cause rely on half of the common room for each subscriber. The overflow
   * counts against no other room, because validators can fill it too.
   */
  private static boolean mayOverflow(Connection on, String subscriber) throws SQLException {
    return isBelow(on, VERDICTS, "subscriber = ?", subscriber) && isBelow(on, ALL, "TRUE");
  }

  /** Whether the rejections that meet a condition take less than the common part of a room. */
  private static boolean isBelow(Connection on, Room room, String condition, Object... values)
      throws SQLException {
    return count(on, condition, values) < room.count().common()
        && bytes(on, condition, values) < room.bytes().common();
  }

  private static boolean fits(Connection on, Room room, String subscriber) throws SQLException {
    String owner = "SELECT application FROM subscribers WHERE name = ?";
    var caller =
        new ShareOwner(Sql.first(on, owner, row -> row.getString(1), subscriber).orElse(""), false);
    String rows = "FROM rejections JOIN subscribers ON name = subscriber WHERE " + room.condition();
    String sizes =
        "sum(size_bytes) FROM (SELECT DISTINCT application, hash, size_bytes " + rows + ")";
    return isWithin(on, room.count(), caller, count(on, room.condition()), "count(*) " + rows)
        && isWithin(on, room.bytes(), caller, bytes(on, room.condition()), sizes);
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
