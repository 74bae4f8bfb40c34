package dev.sorcha.peer.topics.index;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PriorityTopics;
import dev.sorcha.peer.core.model.TopicPatterns;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.topics.envelope.TopicFilter;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Gatherers;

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
    List<String> patterns = common(priority.patterns(), range.patterns());
    patterns.addAll(common(range.patterns(), priority.patterns()));
    // Each list has at most the limit of a filter, but what they have in common can have more.
    List<IndexEntry> found = new ArrayList<>();
    for (List<String> some :
        patterns.stream().gather(Gatherers.windowFixed(TopicFilter.MAX_PATTERNS)).toList()) {
      found.addAll(file.query(on -> select(on, LeafRows.selectionOf(some), range, through, max)));
    }
    return found.stream()
        .distinct()
        .sorted(Comparator.comparingLong(IndexEntry::last))
        .limit(max)
        .toList();
  }

  /** Returns the patterns that others include. */
  private static List<String> common(List<String> patterns, List<String> others) {
    return new ArrayList<>(
        patterns.stream().filter(it -> TopicPatterns.matches(others, it)).toList());
  }

  private static List<IndexEntry> select(
      IndexConnection on, MessageSelection topics, Range range, long through, int max)
      throws SQLException {
    String clauses =
        "NOT INDEXED WHERE "
            + IndexRows.AT_POSITIONS
            + " AND sequence >= ?2 AND received_at >= ?3 AND origin <> unhex(?4) AND size <= ?5"
            + " ORDER BY last";
    long start =
        Math.max(
            Milestones.beforeSequence(on, range.firstSequence()),
            Milestones.beforeTime(on, range.since()));
    return new SelectedRows(on, topics)
        .find(
            Scopes.Table.ENTRIES,
            Math.max(range.after(), start),
            through,
            max,
            Optional.empty(),
            positions ->
                IndexRows.select(
                    on,
                    clauses,
                    positions.toString(),
                    range.firstSequence(),
                    range.since(),
                    range.receiver().hex(),
                    PriorityTopics.MAX_ENVELOPE_BYTES));
  }
}
