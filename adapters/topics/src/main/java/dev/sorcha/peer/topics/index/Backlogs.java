package dev.sorcha.peer.topics.index;

import dev.sorcha.peer.topics.index.Scopes.Table;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the backlog of each reader up to date as entries come and go, so that a reader that keeps
 * up costs no statement. The caller holds the connection.
 */
final class Backlogs {

  /** A reader beyond this number is counted anew. */
  private static final int MAX_READERS = 4_096;

  /** The postings that one step adds up, which takes about a millisecond. */
  static final int SLICE = 2_048;

  private static final long END = Long.MAX_VALUE;

  /** Invariant: {@link #messages} covers exactly the selected entries after {@link #from}. */
  private static final class Tally {
    final MessageSelection selection;
    long from = END;
    long messages;
    long total;
    long prunedThrough;

    /** No selected entry ends after this position. */
    long newest;

    /** Whether the first count has reached its cursor. */
    boolean isCounted;

    /** The first entry after {@link #from}, if it is known. */
    @Nullable IndexEntry next;

    Tally(MessageSelection selection, SelectedRows rows) throws SQLException {
      this.selection = selection;
      this.prunedThrough = rows.last(Table.PRUNED, 0, END);
      this.newest = rows.last(Table.ENTRIES, 0, END);
    }

    /** A cursor that has jumped far ahead is reached from the end, like a new one. */
    void stepTowards(long cursor, SelectedRows rows, int slice) throws SQLException {
      next = null;
      if (cursor >= newest) {
        messages = 0;
        from = cursor;
      } else if (cursor < from) {
        long start = rows.sliceStart(cursor, from, slice);
        long earlier = rows.messages(start, from);
        messages += earlier;
        total += isCounted ? 0 : earlier;
        from = start;
      } else if (rows.sliceStart(from, cursor, slice) == from) {
        messages -= rows.messages(from, cursor);
        from = cursor;
      } else {
        messages = 0;
        from = newest;
      }
    }
  }

  /** The least recently used first. */
  private final LinkedHashMap<String, Tally> tallies = new LinkedHashMap<>();

  /** Counts one slice, and returns the backlog once that has reached the cursor. */
  Optional<TopicBacklog> step(
      IndexConnection on, String reader, MessageSelection selection, long cursor, int slice)
      throws SQLException {
    SelectedRows rows = new SelectedRows(on, selection);
    Tally tally = tallies.get(reader);
    if (tally == null || !tally.selection.equals(selection)) {
      tally = new Tally(selection, rows);
    }
    tallies.putLast(reader, tally);
    if (tallies.size() > MAX_READERS) {
      tallies.pollFirstEntry();
    }
    if (tally.from != cursor) {
      tally.stepTowards(cursor, rows, slice);
    }
    if (tally.from != cursor) {
      return Optional.empty();
    }
    tally.isCounted = true;
    if (tally.next == null && tally.messages > 0) {
      List<IndexEntry> first = rows.entries(cursor, END, 1);
      tally.next = first.isEmpty() ? null : first.getFirst();
    }
    long prunedThrough = tally.prunedThrough > cursor ? tally.prunedThrough : 0;
    return Optional.of(
        tally.next == null
            ? new TopicBacklog(0, tally.total, END, prunedThrough, END)
            : new TopicBacklog(
                tally.messages - Math.max(0, cursor - tally.next.first() + 1),
                tally.total,
                tally.next.needsFrom(),
                prunedThrough,
                tally.next.sequence()));
  }

  void onAdded(IndexEntry entry) {
    for (Tally tally : tallies.values()) {
      if (tally.selection.matches(entry)) {
        tally.total += entry.count();
        tally.newest = entry.last();
        if (entry.last() > tally.from) {
          tally.next = tally.messages == 0 ? entry : tally.next;
          tally.messages += entry.count();
        }
      }
    }
  }

  void onDeleted(IndexEntry entry, boolean isPruned) {
    for (Tally tally : tallies.values()) {
      if (tally.selection.matches(entry)) {
        tally.prunedThrough = Math.max(tally.prunedThrough, isPruned ? entry.last() : 0);
        if (entry.last() > tally.from) {
          tally.messages -= entry.count();
          tally.next = null;
        }
      }
    }
  }

  void clear() {
    tallies.clear();
  }
}
