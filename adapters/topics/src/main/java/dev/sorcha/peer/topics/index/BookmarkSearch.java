package dev.sorcha.peer.topics.index;

import dev.sorcha.peer.base.facts.Subscriber;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.delivery.Bookmark;
import dev.sorcha.peer.topics.index.Scopes.Table;
import java.sql.SQLException;
import java.util.List;

/**
 * Finds a subscriber's next {@link Bookmark}. It reads the entries since the previous one, and
 * passes those of other topics, in slices, only if it has many of its own.
 */
public final class BookmarkSearch {

  /** The number of entries that one search normally passes at most. */
  private static final int SLICE = 65_536;

  /** Limits the steps back through envelopes that overtook each other. */
  private static final int MAX_STEPS = 16;

  /** Up to this number, the entries in the subscriber's topics are read by their positions. */
  private static final int MAX_LISTED = 1_024;

  private static final String IN_LOG = " sequence > ?2 AND sequence <= ?3";

  /**
   * What a search has found.
   *
   * @param hasMore whether another search would get further
   */
  public record Result(Bookmark bookmark, boolean hasMore) {}

  private final IndexConnection on;
  private final Bookmark previous;

  /** Includes strangers, whose envelopes get new positions if their keys are admitted. */
  private final MessageSelection topics;

  /** The positions in those topics after the previous bookmark; one too many if there are more. */
  private final List<Long> listed;

  private BookmarkSearch(IndexConnection on, MessageSelection selection, Bookmark previous)
      throws SQLException {
    this.on = on;
    this.previous = previous;
    this.topics = new MessageSelection(selection.topics(), true);
    this.listed =
        new SelectedRows(on, topics)
            .positions(Table.ENTRIES, previous.position(), Long.MAX_VALUE, MAX_LISTED + 1);
  }

  /**
   * Returns the latest place that can be a bookmark, which may be the previous one.
   *
   * @param indexedThrough the sequence up to which the index has every envelope and gap
   */
  public static Result next(
      IndexFile file,
      TopicIndex index,
      Subscriber reader,
      long cursor,
      Bookmark previous,
      long indexedThrough)
      throws StoreException {
    MessageSelection selection = index.resolved(MessageSelection.parse(reader.topics()));
    return file.query(on -> next(on, selection, cursor, previous, indexedThrough));
  }

  static Result next(
      IndexConnection on,
      MessageSelection selection,
      long cursor,
      Bookmark previous,
      long indexedThrough)
      throws SQLException {
    SelectedRows rows = new SelectedRows(on, selection);
    if (rows.first(Table.PRUNED, cursor, Long.MAX_VALUE) > 0) {
      return new Result(previous, false);
    }
    long unread = rows.first(Table.ENTRIES, cursor, Long.MAX_VALUE);
    return new BookmarkSearch(on, selection, previous)
        .search(cursor, unread == 0 ? Long.MAX_VALUE : unread, indexedThrough);
  }

  private Result search(long cursor, long unread, long indexedThrough) throws SQLException {
    long limit = Math.min(indexedThrough, beforeUnreadGap(cursor));
    String waiting =
        "SELECT min(sequence) FROM waiting WHERE sequence <= ? AND " + topics.condition();
    limit = before(on.number(waiting, limit), limit);
    if (listed.size() <= MAX_LISTED) {
      return new Result(lastBefore(unread, limit), false);
    }
    String slice = "SELECT sequence FROM entries WHERE sequence > ? ORDER BY 1 LIMIT 1 OFFSET ?";
    long sliceEnd = before(on.number(slice, previous.sequence(), SLICE), limit);
    Bookmark found = lastBefore(unread, sliceEnd);
    if (sliceEnd < limit && found.equals(previous)) {
      // An envelope may have waited for more than a slice of others.
      return new Result(lastBefore(unread, limit), false);
    }
    return new Result(found, sliceEnd < limit);
  }

  private long beforeUnreadGap(long cursor) throws SQLException {
    long notice =
        new PrunedRows(on).forgottenThrough() > cursor
            ? cursor + 1
            : on.number("SELECT min(position) FROM notices WHERE position > ?", cursor);
    return notice == 0
        ? Long.MAX_VALUE
        : on.number(
            "SELECT sequence FROM entries WHERE last < ? ORDER BY last DESC LIMIT 1", notice);
  }

  /** Steps back until the log and the positions divide the envelopes in the same way. */
  private Bookmark lastBefore(long unread, long limit) throws SQLException {
    String inLog = entriesInTopics("INDEXED BY entries_by_sequence") + IN_LOG;
    String firstExcluded =
        "SELECT min(sequence)" + inLog + " AND (last >= ?4 OR listing LIKE '?%')";
    String firstLater =
        "SELECT min(last)"
            + entriesInTopics("NOT INDEXED")
            + " last > ?2 AND last < ?3 AND sequence > ?4";
    String positions = listed.toString();
    long sequence = limit;
    long excluded = unread;
    for (int step = 0; step < MAX_STEPS; step++) {
      sequence =
          before(
              on.number(firstExcluded, positions, previous.sequence(), sequence, excluded),
              sequence);
      if (sequence <= previous.sequence()) {
        break;
      }
      long position =
          on.number("SELECT max(last)" + inLog, positions, previous.sequence(), sequence);
      excluded = on.number(firstLater, positions, previous.position(), position, sequence);
      if (excluded == 0) {
        return new Bookmark(sequence, Math.max(position, previous.position()));
      }
    }
    return previous;
  }

  /** Begins a query whose first parameter is {@link #listed}, and whose conditions follow. */
  private String entriesInTopics(String indexIfMany) {
    return listed.size() <= MAX_LISTED
        ? " FROM json_each(?1) CROSS JOIN entries ON last = value WHERE"
        : " FROM entries " + indexIfMany + " WHERE " + topics.condition() + " AND";
  }

  /** Returns the sequence before one that a query has found, or else the limit. */
  private static long before(long found, long limit) {
    return found == 0 ? limit : Math.min(limit, found - 1);
  }
}
