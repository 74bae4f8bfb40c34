package dev.sorcha.peer.node.store;

import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.node.facts.Subscriber;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Statements on the table of subscribers, which has at most {@value #MOST} rows. */
final class SubscriberRows {

  /** More than a machine has applications. A guess. */
  static final int MOST = 64;

  private SubscriberRows() {}

  /**
   * Opens the subscriber of this name, and creates it if needed.
   *
   * @param start cursor of a new subscriber; ignored for an existing one
   * @return empty if the table is full
   */
  static Optional<Subscriber> open(Connection on, String name, long start) throws SQLException {
    return Sql.first(
        on,
        "INSERT INTO subscribers (name, acknowledged, created_at, last_seen)"
            + " SELECT ?1, ?2, ?3, ?3 WHERE (SELECT count(*) FROM subscribers) < "
            + MOST
            + " OR EXISTS (SELECT 1 FROM subscribers WHERE name = ?1)"
            + " ON CONFLICT (name) DO UPDATE SET last_seen = excluded.last_seen RETURNING *",
        SubscriberRows::subscriber,
        name,
        start,
        Instant.now());
  }

  /** Moves a cursor forward, never back; returns it, or empty if the subscriber does not exist. */
  static OptionalLong acknowledge(Connection on, String name, long sequence) throws SQLException {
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
  static List<Input.Suspended> suspend(Connection on, long through) throws SQLException {
    Sql.update(
        on,
        "UPDATE subscribers SET gap_through = ?1"
            + " WHERE suspended_at IS NOT NULL AND gap_through < ?1",
        through);
    return Sql.list(
        on,
        "UPDATE subscribers SET suspended_at = ?2, gap_after = coalesce(gap_after,"
            + " acknowledged), gap_since = coalesce(gap_since, ?2), gap_through = ?1"
            + " WHERE suspended_at IS NULL AND acknowledged < ?1"
            + " AND coalesce(gap_through, -1) < ?1 RETURNING name, gap_after",
        row -> new Input.Suspended(row.getString(1), row.getLong(2), through),
        through,
        Instant.now());
  }

  /** Resumes a subscriber after its gap; returns it, or empty if it does not exist. */
  static Optional<Subscriber> resume(Connection on, String name) throws SQLException {
    return Sql.first(
        on,
        "UPDATE subscribers SET suspended_at = NULL, last_seen = ? WHERE name = ? RETURNING *",
        SubscriberRows::subscriber,
        Instant.now(),
        name);
  }

  /** Whether a subscriber has not acknowledged this sequence. */
  static boolean isAnyBehind(Connection on, long sequence) throws SQLException {
    return Sql.number(on, "SELECT count(*) FROM subscribers WHERE acknowledged < ?", sequence) > 0;
  }

  /** Number of suspended subscribers. */
  static int suspended(Connection on) throws SQLException {
    return (int) Sql.number(on, "SELECT count(*) FROM subscribers WHERE suspended_at IS NOT NULL");
  }

  /** The last sequence that no active subscriber needs; the largest number if there is none. */
  static long neededAfter(Connection on) throws SQLException {
    return Sql.number(
        on,
        "SELECT coalesce(min(max(acknowledged, coalesce(gap_through, 0))), "
            + Long.MAX_VALUE
            + ") FROM subscribers WHERE suspended_at IS NULL");
  }

  /** Removes a subscriber; returns whether it existed. */
  static boolean remove(Connection on, String name) throws SQLException {
    return Sql.update(on, "DELETE FROM subscribers WHERE name = ?", name) == 1;
  }

  /** All subscribers, by name. */
  static List<Subscriber> all(Connection on) throws SQLException {
    return Sql.list(on, "SELECT * FROM subscribers ORDER BY name", SubscriberRows::subscriber);
  }

  private static Subscriber subscriber(ResultSet row) throws SQLException {
    return new Subscriber(
        row.getString(1),
        row.getLong(2),
        row.getLong(3),
        row.getLong(4),
        row.getLong(5) != 0,
        row.getLong(7) == 0
            ? Optional.empty()
            : Optional.of(new Subscriber.Gap(row.getLong(6), row.getLong(7), row.getLong(8))));
  }
}
