package dev.sorcha.peer.node.topics.index;

import dev.sorcha.peer.node.facts.Subscriber;
import dev.sorcha.peer.node.store.StoreException;
import dev.sorcha.peer.node.store.delivery.Bookmark;
import java.sql.SQLException;

/** Finds a subscriber's next {@link Bookmark}. It reads the entries since the previous one. */
public final class BookmarkSearch {

  /** The number of entries that one search normally passes at most. */
  private static final int SLICE = 65_536;

  /** Limits the steps back through envelopes that overtook each other. */
  private static final int MAX_STEPS = 16;

  private static final String IN_LOG =
      "FROM entries INDEXED BY entries_by_sequence WHERE sequence > ? AND sequence <= ? AND ";

  /**
   * What a search has found.
   *
   * @param hasMore whether another search would get further
   */
  public record Result(Bookmark bookmark, boolean hasMore) {}

  private final IndexConnection on;
  private final Bookmark previous;

  /** Includes strangers, whose envelopes get new positions if their keys are admitted. */
  private final String inTopics;

  private BookmarkSearch(IndexConnection on, MessageSelection selection, Bookmark previous) {
    this.on = on;
    this.previous = previous;
    this.inTopics = SelectedRows.conditionOf(new MessageSelection(selection.topics(), true));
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
    return file.query(on -> {
      SelectedRows rows = new SelectedRows(on, selection);
      if (rows.first(SelectedRows.Table.PRUNED, cursor, Long.MAX_VALUE) > 0) {
        return new Result(previous, false);
      }
      long unread = rows.first(SelectedRows.Table.ENTRIES, cursor, Long.MAX_VALUE);
      return new BookmarkSearch(on, selection, previous)
          .search(cursor, unread == 0 ? Long.MAX_VALUE : unread, indexedThrough);
    });
  }

  private Result search(long cursor, long unread, long indexedThrough) throws SQLException {
    long limit = Math.min(indexedThrough, beforeUnreadGap(cursor));
    String waiting = "SELECT min(sequence) FROM waiting WHERE sequence <= ? AND " + inTopics;
    limit = before(on.number(waiting, limit), limit);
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
        IndexRows.forgottenThrough(on) > cursor
            ? cursor + 1
            : on.number("SELECT min(position) FROM notices WHERE position > ?", cursor);
    return notice == 0
        ? Long.MAX_VALUE
        : on.number(
            "SELECT sequence FROM entries WHERE last < ? ORDER BY last DESC LIMIT 1", notice);
  }

  /** Steps back until the log and the positions divide the envelopes in the same way. */
  private Bookmark lastBefore(long unread, long limit) throws SQLException {
    String firstExcluded =
        "SELECT min(sequence) " + IN_LOG + inTopics + " AND (last >= ? OR listing LIKE '?%')";
    String firstLater =
        "SELECT min(last) FROM entries NOT INDEXED WHERE last > ? AND last < ? AND sequence > ? AND"
            + " "
            + inTopics;
    long sequence = limit;
    long excluded = unread;
    for (int step = 0; step < MAX_STEPS; step++) {
      sequence =
          before(on.number(firstExcluded, previous.sequence(), sequence, excluded), sequence);
      if (sequence <= previous.sequence()) {
        break;
      }
      long position =
          on.number("SELECT max(last) " + IN_LOG + inTopics, previous.sequence(), sequence);
      excluded = on.number(firstLater, previous.position(), position, sequence);
      if (excluded == 0) {
        return new Bookmark(sequence, Math.max(position, previous.position()));
      }
    }
    return previous;
  }

  /** Returns the sequence before one that a query has found, or else the limit. */
  private static long before(long found, long limit) {
    return found == 0 ? limit : Math.min(limit, found - 1);
  }
}
