package dev.sorcha.peer.store.delivery;

import dev.sorcha.peer.base.facts.Subscriber;
import dev.sorcha.peer.store.sql.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.Map;

/** Statements on the {@link Bookmark}s. A rewind or a change of topics deletes a bookmark. */
public final class BookmarkRows {
  private BookmarkRows() {}

  /** Returns every subscriber of topics with its bookmark, by name. */
  public static Map<Subscriber, Bookmark> all(Connection on) throws SQLException {
    return where(on, "TRUE");
  }

  /** Returns the subscriber of topics that has this name, if any, with its bookmark. */
  public static Map<Subscriber, Bookmark> of(Connection on, String name) throws SQLException {
    return where(on, "name = ?", name);
  }

  private static Map<Subscriber, Bookmark> where(Connection on, String condition, Object... values)
      throws SQLException {
    Map<Subscriber, Bookmark> all = new LinkedHashMap<>();
    Sql.each(
        on,
        "SELECT * FROM subscribers WHERE topics IS NOT NULL AND " + condition + " ORDER BY name",
        row ->
            all.put(
                SubscriberRows.subscriber(row),
                new Bookmark(row.getLong("bookmark_sequence"), row.getLong("bookmark_position"))),
        values);
    return all;
  }

  /**
   * Writes the bookmarks of the subscribers that no operator has changed since they were read. An
   * acknowledgement may have saved a later one meanwhile, which stays.
   *
   * @param movesCursors whether their cursors move forward to the bookmarks' positions
   * @return the number of those subscribers
   */
  public static int write(Connection on, Map<Subscriber, Bookmark> bookmarks, boolean movesCursors)
      throws SQLException {
    int written = 0;
    for (Map.Entry<Subscriber, Bookmark> each : bookmarks.entrySet()) {
      Subscriber subscriber = each.getKey();
      Bookmark bookmark = each.getValue();
      written +=
          Sql.update(
              on,
              """
              UPDATE subscribers
              SET bookmark_sequence = ?, bookmark_position = ?, acknowledged = max(acknowledged, ?)
              WHERE name = ? AND created_at = ? AND rewound_at = ? AND topics = ?
                AND acknowledged >= ? AND (? OR coalesce(bookmark_sequence, 0) <= ?)
              """,
              bookmark.sequence(),
              bookmark.position(),
              movesCursors ? bookmark.position() : 0,
              subscriber.name(),
              subscriber.createdAt(),
              subscriber.rewind().at(),
              subscriber.topics(),
              subscriber.acknowledged(),
              movesCursors,
              bookmark.sequence());
    }
    return written;
  }
}
