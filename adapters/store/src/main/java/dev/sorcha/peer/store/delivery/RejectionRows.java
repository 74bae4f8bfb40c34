package dev.sorcha.peer.store.delivery;

import dev.sorcha.peer.base.facts.SubscriberVerdict;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.Delivery;
import dev.sorcha.peer.store.sql.Sql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Statements on rejections and the copies of their transactions. A rejection is deleted with its
 * subscriber, and a copy with the last rejection that names it.
 */
public final class RejectionRows {

  /** The common room of all applications. {@link RejectionRoom} adds the reserves. */
  public static final int MAX_COUNT = 10_000;

  public static final int MAX_BYTES = 128 << 20;

  private RejectionRows() {}

  /**
   * Adds a rejection, or renews the one at its position.
   *
   * @return false if it is new and a limit is reached. Its cause may ask to count it then
   */
  public static boolean add(Connection on, Rejection rejection, Rejection.Cause cause)
      throws SQLException {
    boolean isVerdict = cause == Rejection.Cause.VERDICT;
    if (renew(on, rejection, isVerdict)) {
      return true;
    }
    if (!RejectionRoom.admits(on, rejection, cause)) {
      if (cause.countsExcess()) {
        CountedRejectionRows.add(on, rejection);
      }
      return false;
    }
    insert(on, rejection, isVerdict);
    return true;
  }

  /**
   * Adds the rejections of some messages of one envelope, all or none, and leaves those that exist
   * as they are. They share a copy, so the room is measured only for the first new one.
   *
   * @return false if a limit is reached. The cause may ask to count them then
   */
  public static boolean addAll(Connection on, List<Rejection> messages, Rejection.Cause cause)
      throws SQLException {
    String known = "SELECT count(*) FROM rejections WHERE subscriber = ? AND position = ?";
    List<Rejection> added = new ArrayList<>();
    for (Rejection message : messages) {
      if (Sql.number(on, known, message.subscriber(), message.position()) == 0) {
        added.add(message);
      }
    }
    if (added.isEmpty()) {
      return true;
    }
    boolean hasRoom = RejectionRoom.admits(on, added.getFirst(), cause);
    for (Rejection message : added) {
      if (hasRoom) {
        insert(on, message, false);
      } else if (cause.countsExcess()) {
        CountedRejectionRows.addOnce(on, message);
      }
    }
    return hasRoom;
  }

  private static void insert(Connection on, Rejection rejection, boolean isVerdict)
      throws SQLException {
    Delivery item = rejection.item();
    Sql.update(
        on,
        "INSERT INTO rejections SELECT name, ?, ?, ?, ?, ?, ?, ?, ?, 0, 0, ?, ? FROM subscribers"
            + " WHERE name = ?",
        item.sequence(),
        item.id().toBytes(),
        item.sizeBytes(),
        item.receivedAt().toEpochMilli(),
        item.from().map(PeerId::hex),
        rejection.indexEntry(),
        rejection.reason(),
        rejection.rejectedAt(),
        isVerdict,
        rejection.origin().map(PeerId::hex).orElse(""),
        rejection.subscriber());
  }

  /** A verdict does not take over what was set aside, or the next verdict could withdraw it. */
  private static boolean renew(Connection on, Rejection next, boolean isVerdict)
      throws SQLException {
    String update =
        "UPDATE rejections SET reason = ?, rejected_at = max(?, rejected_at + 1), is_retrying = 0,"
            + " is_verdict = (? AND is_verdict)"
            + " WHERE subscriber = ? AND position = ?";
    return Sql.update(
            on, update, next.reason(), Instant.now(), isVerdict, next.subscriber(), next.position())
        > 0;
  }

  /** Saves consecutive chunks of a transaction, unless its last rejection is gone. */
  public static void addChunks(Connection on, TxId id, int first, List<byte[]> chunks)
      throws SQLException {
    String insert =
        "REPLACE INTO rejected_chunks SELECT ?1, ?2, ?3"
            + " WHERE EXISTS (SELECT 1 FROM rejections WHERE hash = ?1)";
    for (int i = 0; i < chunks.size(); i++) {
      Sql.update(on, insert, id.toBytes(), first + i, chunks.get(i));
    }
  }

  /** The size of a transaction of which all chunks are kept; otherwise 0. */
  public static int copySize(Connection on, TxId id) throws SQLException {
    String size =
        "SELECT size_bytes FROM rejections WHERE hash = ?1 AND size_bytes ="
            + " (SELECT sum(length(bytes)) FROM rejected_chunks WHERE hash = ?1) LIMIT 1";
    return (int) Sql.number(on, size, id.toBytes());
  }

  public static Optional<byte[]> chunk(Connection on, TxId id, int number) throws SQLException {
    String select = "SELECT bytes FROM rejected_chunks WHERE hash = ? AND number = ?";
    return Sql.first(on, select, row -> row.getBytes(1), id.toBytes(), number);
  }

  /** Returns the rejections that an SQL clause selects. */
  public static List<Rejection> select(Connection on, String clauses, Object... values)
      throws SQLException {
    return Sql.list(on, "SELECT * FROM rejections " + clauses, RejectionRows::rejection, values);
  }

  public static List<Long> positions(Connection on, String subscriber) throws SQLException {
    String select = "SELECT position FROM rejections WHERE subscriber = ? ORDER BY position";
    return Sql.list(on, select, row -> row.getLong(1), subscriber);
  }

  private static Rejection rejection(ResultSet row) throws SQLException {
    var item =
        new Delivery(
            row.getLong("position"),
            TxId.ofDigest(row.getBytes("hash")),
            row.getInt("size_bytes"),
            Instant.ofEpochMilli(row.getLong("received_at")),
            Optional.ofNullable(row.getString("from_peer")).map(PeerId::new));
    return new Rejection(
        row.getString("subscriber"),
        item,
        Objects.requireNonNullElse(row.getBytes("index_entry"), new byte[0]),
        originOf(row),
        row.getString("reason"),
        row.getLong("rejected_at"),
        row.getBoolean("is_retrying"));
  }

  static Optional<PeerId> originOf(ResultSet row) throws SQLException {
    return Optional.of(row.getString("origin")).filter(id -> !id.isEmpty()).map(PeerId::new);
  }

  /** Counts the rejections of each subscriber that are, or are not, being retried. */
  public static Map<String, Integer> counts(Connection on, boolean isRetrying) throws SQLException {
    String condition = isRetrying ? "is_retrying" : "NOT is_retrying";
    Map<String, Integer> counts = new TreeMap<>();
    Sql.each(
        on,
        "SELECT subscriber, count(*) FROM rejections WHERE " + condition + " GROUP BY subscriber",
        row -> counts.put(row.getString(1), row.getInt(2)));
    return counts;
  }

  /** Marks the rejections at some positions for a retry, or all. Returns their number. */
  public static int retry(Connection on, String subscriber, List<Long> positions)
      throws SQLException {
    return change(on, "UPDATE rejections SET is_retrying = 1", subscriber, positions);
  }

  /**
   * Deletes the rejections at some positions, or all and the counts. Returns the number of the kept
   * ones.
   */
  public static int discard(Connection on, String subscriber, List<Long> positions)
      throws SQLException {
    int count = change(on, "DELETE FROM rejections", subscriber, positions);
    deleteUnusedCopies(on);
    if (positions.isEmpty()) {
      CountedRejectionRows.delete(on, subscriber);
    }
    return count;
  }

  private static int change(Connection on, String change, String subscriber, List<Long> positions)
      throws SQLException {
    String all = change + " WHERE subscriber = ?";
    int count = positions.isEmpty() ? Sql.update(on, all, subscriber) : 0;
    for (long position : new TreeSet<>(positions)) {
      count += Sql.update(on, all + " AND position = ?", subscriber, position);
    }
    return count;
  }

  /** Deletes a rejection whose retry has succeeded; false if it was rejected again meanwhile. */
  public static boolean resolve(Connection on, Rejection retried) throws SQLException {
    String clauses = "subscriber = ? AND position = ? AND rejected_at = ?";
    deleteOldVerdict(on, retried.subscriber(), retried.item().id());
    return delete(
        on,
        retried.item().id(),
        clauses,
        retried.subscriber(),
        retried.position(),
        retried.rejectedAt());
  }

  /** Deletes what verdicts alone have rejected, because the subscriber accepts it after all. */
  public static void withdraw(Connection on, String subscriber, TxId id) throws SQLException {
    String clauses = "subscriber = ? AND hash = ? AND is_verdict";
    var _ = delete(on, id, clauses, subscriber, id.toBytes());
    deleteOldVerdict(on, subscriber, id);
  }

  /**
   * Returns the rejections of a transaction as verdicts, by subscriber. Versions up to 0.5.0 also
   * filled the table {@code verdicts}, whose rows count until their IDs are forgotten.
   */
  public static List<SubscriberVerdict> verdicts(Connection on, TxId id) throws SQLException {
    Map<String, SubscriberVerdict> latest = new TreeMap<>();
    for (String select :
        List.of(
            "SELECT subscriber, accepted, reason, judged_at FROM verdicts WHERE hash = ?",
            "SELECT subscriber, 0, reason, rejected_at FROM rejections"
                + " WHERE hash = ? AND length(index_entry) = 0")) {
      Sql.each(on, select, row -> latest.put(row.getString(1), verdict(row)), id.toBytes());
    }
    return List.copyOf(latest.values());
  }

  private static SubscriberVerdict verdict(ResultSet row) throws SQLException {
    return new SubscriberVerdict(
        row.getString(1), row.getBoolean(2), row.getString(3), row.getLong(4));
  }

  private static void deleteOldVerdict(Connection on, String subscriber, TxId id)
      throws SQLException {
    String delete = "DELETE FROM verdicts WHERE hash = ? AND subscriber = ?";
    Sql.update(on, delete, id.toBytes(), subscriber);
  }

  private static boolean delete(Connection on, TxId id, String clauses, Object... values)
      throws SQLException {
    if (Sql.update(on, "DELETE FROM rejections WHERE " + clauses, values) == 0) {
      return false;
    }
    Sql.update(
        on,
        "DELETE FROM rejected_chunks WHERE hash = ?1"
            + " AND NOT EXISTS (SELECT 1 FROM rejections WHERE hash = ?1)",
        id.toBytes());
    return true;
  }

  static void deleteUnusedCopies(Connection on) throws SQLException {
    Sql.update(on, "DELETE FROM rejected_chunks WHERE hash NOT IN (SELECT hash FROM rejections)");
  }
}
