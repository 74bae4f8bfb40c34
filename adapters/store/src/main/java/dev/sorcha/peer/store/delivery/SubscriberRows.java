package dev.sorcha.peer.store.delivery;

import dev.sorcha.peer.base.facts.Gap;
import dev.sorcha.peer.base.facts.ShareOwner;
import dev.sorcha.peer.base.facts.SharedLimit;
import dev.sorcha.peer.base.facts.Subscriber;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.store.sql.Sql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Statements on the table of subscribers, whose rows {@link #LIMIT} shares out. */
public final class SubscriberRows {

  /** The most subscribers of one application. A guess. */
  public static final int MAX = 64;

  public static final SharedLimit LIMIT = new SharedLimit(MAX, 8, 8);

  private static final String NO_BOOKMARK = "bookmark_sequence = NULL, bookmark_position = NULL";

  private SubscriberRows() {}

  /**
   * Opens the subscriber of this name, and creates it if needed. A new one belongs to the caller,
   * and counts towards its shares. One that an early release left without an owner goes to the
   * first application that reads the same and is no operator.
   *
   * @param start cursor of a new subscriber; ignored for an existing one
   * @param prunedAtStart the end of the pruned range in which a new subscriber starts, or 0. It is
   *     stored as a {@code gap_through} without a {@code gap_since}, which a suspension replaces
   * @param topics what a new subscriber reads; empty for transactions
   * @return empty if it is new and the caller has no room
   */
  public static Optional<Subscriber> open(
      Connection on, ShareOwner caller, String name, long start, long prunedAtStart, String topics)
      throws SQLException {
    boolean isNew = Sql.number(on, "SELECT count(*) FROM subscribers WHERE name = ?", name) == 0;
    if (isNew && !LIMIT.admits(caller, countsByApplication(on))) {
      return Optional.empty();
    }
    return Sql.first(
        on,
        "INSERT INTO subscribers (name, acknowledged, created_at, last_seen, gap_through, topics,"
            + " application) VALUES (?1, ?2, ?3, ?3, nullif(?4, 0), nullif(?5, ''), ?6) ON CONFLICT"
            + " (name) DO UPDATE SET last_seen = excluded.last_seen, application = iif(application"
            + " = '' AND NOT ?7 AND topics IS excluded.topics, ?6, application) RETURNING *",
        SubscriberRows::subscriber,
        name,
        start,
        Instant.now(),
        prunedAtStart,
        topics,
        caller.name(),
        caller.isOperator() ? 1 : 0);
  }

  /** Returns the application that a subscriber belongs to, if it exists and has one. */
  public static Optional<String> ownerOf(Connection on, String name) throws SQLException {
    return Sql.first(
        on,
        "SELECT application FROM subscribers WHERE name = ? AND application <> ''",
        row -> row.getString(1),
        name);
  }

  private static Map<String, Long> countsByApplication(Connection on) throws SQLException {
    Map<String, Long> counts = new HashMap<>();
    Sql.each(
        on,
        "SELECT application, count(*) FROM subscribers GROUP BY application",
        row -> counts.put(row.getString(1), row.getLong(2)));
    return counts;
  }

  /** Moves a cursor forward, never back; returns it, or empty if the subscriber does not exist. */
  public static OptionalLong acknowledge(Connection on, String name, long sequence)
      throws SQLException {
    // A subscriber that has read beyond its gap has missed nothing.
    String move =
        "UPDATE subscribers SET acknowledged = max(acknowledged, ?1), last_seen = ?2,"
            + " suspended_at = CASE WHEN gap_through <= ?1 THEN NULL ELSE suspended_at END"
            + " WHERE name = ?3 RETURNING acknowledged";
    return Sql.first(
            on, move, row -> OptionalLong.of(row.getLong(1)), sequence, Instant.now(), name)
        .orElse(OptionalLong.empty());
  }

  /**
   * Suspends subscribers that have not acknowledged all rows up to this sequence, which are being
   * deleted. Existing gaps grow.
   *
   * @return the newly suspended subscribers
   */
  public static List<Input.Suspended> suspend(Connection on, long through) throws SQLException {
    String grow =
        "gap_after = min(coalesce(gap_after, acknowledged), acknowledged),"
            + " gap_through = max(coalesce(gap_through, 0), ?1), gap_recorded = NULL";
    String isAffected =
        "topics IS NULL AND acknowledged < ?1"
            + " AND (coalesce(gap_through, -1) < ?1 OR gap_recorded IS NOT NULL)";
    Sql.update(
        on,
        "UPDATE subscribers SET " + grow + " WHERE suspended_at IS NOT NULL AND " + isAffected,
        through);
    return Sql.list(
        on,
        "UPDATE subscribers SET suspended_at = ?2, gap_since = coalesce(gap_since, ?2), "
            + grow
            + " WHERE suspended_at IS NULL AND "
            + isAffected
            + " RETURNING name, gap_after",
        row -> new Input.Suspended(row.getString(1), row.getLong(2), through),
        through,
        Instant.now());
  }

  /**
   * Suspends a subscriber whose stream has reached a gap. An earlier gap that it has not yet passed
   * grows.
   *
   * @return empty if the subscriber does not exist, or knows of the gap already
   */
  public static Optional<Input.Suspended> suspendAt(Connection on, String name, Gap gap)
      throws SQLException {
    return Sql.first(
        on,
        "UPDATE subscribers SET suspended_at = ?4, gap_through = ?3,"
            + " gap_after = coalesce(CASE WHEN gap_through > acknowledged THEN gap_after END, ?2),"
            + " gap_since = coalesce(CASE WHEN gap_through > acknowledged THEN gap_since END, ?4),"
            + " gap_recorded = CASE WHEN gap_through > acknowledged AND gap_since IS NOT NULL"
            + " THEN gap_recorded ELSE ?5 END"
            + " WHERE name = ?1 AND max(acknowledged, coalesce(gap_through, 0)) < ?3"
            + " RETURNING gap_after",
        row -> new Input.Suspended(name, row.getLong(1), gap.through()),
        name,
        gap.after(),
        gap.through(),
        Instant.now(),
        Optional.of(1).filter(_ -> gap.cause() != Gap.Cause.PRUNED));
  }

  /** Whether a subscriber's gap comes from damage or a loss, and not from pruning. */
  public static boolean hasRecordedGap(Connection on, String name) throws SQLException {
    String query = "SELECT 1 FROM subscribers WHERE name = ? AND gap_recorded";
    return Sql.first(on, query, _ -> true, name).isPresent();
  }

  /** Saves the cursor of a shared subscriber with its individual acknowledgements. */
  public static OptionalLong acknowledge(
      Connection on, String name, long sequence, Subscriber.Handled handled) throws SQLException {
    Optional<String> text =
        Optional.of(handled).filter(it -> it.through() > sequence).map(SubscriberRows::format);
    Sql.update(on, "UPDATE subscribers SET handled = ? WHERE name = ?", text, name);
    return acknowledge(on, name, sequence);
  }

  /** Writes the last sequence, then the distance from each number to the next lower exception. */
  private static String format(Subscriber.Handled handled) {
    StringBuilder text = new StringBuilder().append(handled.through());
    long previous = handled.through();
    for (long sequence : handled.except().reversed()) {
      text.append(',').append(previous - sequence);
      previous = sequence;
    }
    return text.toString();
  }

  private static Subscriber.Handled parse(@Nullable String text) {
    if (text == null) {
      return Subscriber.Handled.NONE;
    }
    try {
      long[] numbers = Arrays.stream(text.split(",", -1)).mapToLong(Long::parseLong).toArray();
      List<Long> except = new ArrayList<>();
      long sequence = numbers[0];
      for (int i = 1; i < numbers.length; i++) {
        sequence -= numbers[i];
        except.add(sequence);
      }
      return new Subscriber.Handled(numbers[0], except.reversed());
    } catch (NumberFormatException damaged) {
      // The workers get these transactions again.
      return Subscriber.Handled.NONE;
    }
  }

  /**
   * Starts a subscriber again at a cursor, as if it were new.
   *
   * @param prunedAtStart as for {@link #open}
   * @param newest the newest sequence, up to which it may have been sent items before
   */
  public static Optional<Subscriber> move(
      Connection on, String name, long cursor, long prunedAtStart, long newest)
      throws SQLException {
    return Sql.first(
        on,
        "UPDATE subscribers SET acknowledged = ?, handled = NULL, suspended_at = NULL, gap_after ="
            + " NULL, gap_through = nullif(?, 0), gap_since = NULL, gap_recorded = NULL, rewound_at"
            + " = max(?, rewound_at + 1), rewound_through = ?, "
            + NO_BOOKMARK
            + " WHERE name = ? RETURNING *",
        SubscriberRows::subscriber,
        cursor,
        prunedAtStart,
        Instant.now(),
        newest,
        name);
  }

  /**
   * Changes what a subscriber of messages reads, and returns whether there is one.
   *
   * @param pruned the position up to which it accepts that messages were pruned, or 0
   */
  public static boolean changeTopics(Connection on, String name, String topics, long pruned)
      throws SQLException {
    String change =
        "UPDATE subscribers SET topics = ?, gap_through = nullif(max(coalesce(gap_through, 0), ?),"
            + " 0), "
            + NO_BOOKMARK
            + " WHERE name = ? AND topics IS NOT NULL";
    return Sql.update(on, change, topics, pruned, name) == 1;
  }

  /** Moves all cursors back to the oldest transaction, because they cannot be trusted. */
  static void rewind(Connection on) throws SQLException {
    Sql.execute(
        on,
        "UPDATE retention SET given_through = 0; UPDATE subscribers SET handled = NULL,"
            + " acknowledged = CASE WHEN topics IS NULL"
            + " THEN min(acknowledged, (SELECT pruned_through FROM retention)) ELSE 0 END, "
            + NO_BOOKMARK);
  }

  /** Resumes a subscriber after its gap; returns it, or empty if it does not exist. */
  public static Optional<Subscriber> resume(Connection on, String name) throws SQLException {
    return Sql.first(
        on,
        "UPDATE subscribers SET suspended_at = NULL, last_seen = ? WHERE name = ? RETURNING *",
        SubscriberRows::subscriber,
        Instant.now(),
        name);
  }

  /** Whether a subscriber has not acknowledged this sequence. */
  public static boolean isAnyBehind(Connection on, long sequence) throws SQLException {
    return Sql.number(
            on,
            "SELECT count(*) FROM subscribers WHERE topics IS NULL AND acknowledged < ?",
            sequence)
        > 0;
  }

  /** Number of suspended subscribers. */
  public static int suspended(Connection on) throws SQLException {
    return (int) Sql.number(on, "SELECT count(*) FROM subscribers WHERE suspended_at IS NOT NULL");
  }

  /**
   * The last sequence that no subscriber needs; the largest number if there is none. One that was
   * suspended by pruning still needs what follows its gap.
   */
  public static long neededAfter(Connection on) throws SQLException {
    return Sql.number(
        on,
        "SELECT coalesce(min(CASE WHEN gap_recorded THEN acknowledged"
            + " ELSE max(acknowledged, coalesce(gap_through, 0)) END), "
            + Long.MAX_VALUE
            + ") FROM subscribers WHERE topics IS NULL");
  }

  /** Removes a subscriber; returns whether it existed. */
  public static boolean remove(Connection on, String name) throws SQLException {
    boolean existed = Sql.update(on, "DELETE FROM subscribers WHERE name = ?", name) == 1;
    RejectionRows.deleteUnusedCopies(on);
    return existed;
  }

  /** All subscribers, by name. */
  public static List<Subscriber> all(Connection on) throws SQLException {
    return Sql.list(on, "SELECT * FROM subscribers ORDER BY name", SubscriberRows::subscriber);
  }

  static Subscriber subscriber(ResultSet row) throws SQLException {
    boolean hasMissed = row.getString("gap_after") != null || row.getString("gap_since") != null;
    return new Subscriber(
        row.getString(1),
        row.getLong(2),
        row.getLong(3),
        row.getLong(4),
        row.getLong(5) != 0,
        row.getLong(7) == 0 || !hasMissed
            ? Optional.empty()
            : Optional.of(new Subscriber.Gap(row.getLong(6), row.getLong(7), row.getLong(8))),
        parse(row.getString("handled")),
        hasMissed ? 0 : row.getLong(7),
        Objects.requireNonNullElse(row.getString("topics"), ""),
        new Subscriber.Rewind(row.getLong("rewound_at"), row.getLong("rewound_through")));
  }
}
