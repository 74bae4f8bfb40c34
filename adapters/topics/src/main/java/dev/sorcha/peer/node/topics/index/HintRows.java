package dev.sorcha.peer.node.topics.index;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PriorityTopics;
import dev.sorcha.peer.node.store.StoreException;
import java.sql.SQLException;
import java.util.List;

/** Finds the envelopes of priority topics. It reads no row of another topic. */
public final class HintRows {

  /**
   * The entries that a peer may lack.
   *
   * @param patterns the topics that it may receive; at least one
   * @param receiver its member ID, whose own envelopes are left out
   * @param after a position of the index
   * @param firstSequence the lowest sequence in the log
   * @param since the earliest arrival, in Unix milliseconds
   */
  public record Range(
      List<String> patterns, PeerId receiver, long after, long firstSequence, long since) {}

  private final IndexFile file;
  private final PriorityTopics priority;

  public HintRows(IndexFile file, PriorityTopics priority) {
    this.file = file;
    this.priority = priority;
  }

  /** The first entries of a range, up to a position, that are small enough to have priority. */
  public List<IndexEntry> first(Range range, long through, int max) throws StoreException {
    return file.query(on -> select(on, priority, range, through, max));
  }

  static List<IndexEntry> select(
      IndexConnection on, PriorityTopics priority, Range range, long through, int max)
      throws SQLException {
    String clauses =
        "INDEXED BY entries_by_listing WHERE listing IN (SELECT listing FROM listings WHERE last >"
            + " ?1 AND "
            + SelectedRows.conditionOf(LeafRows.selectionOf(priority.patterns()))
            + " AND "
            + SelectedRows.conditionOf(LeafRows.selectionOf(range.patterns()))
            + ") AND last > ?1 AND last <= ?2 AND sequence >= ?3 AND received_at >= ?4"
            + " AND origin <> unhex(?5) AND size <= ?6 ORDER BY last LIMIT ?7";
    return IndexRows.select(
        on,
        clauses,
        range.after(),
        through,
        range.firstSequence(),
        range.since(),
        range.receiver().hex(),
        PriorityTopics.MAX_ENVELOPE_BYTES,
        max);
  }
}
