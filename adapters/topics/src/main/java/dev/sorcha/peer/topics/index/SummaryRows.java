package dev.sorcha.peer.topics.index;

import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.topics.envelope.TopicFilter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/** Lists topics by key range, so that those outside a filter or a page cost nothing. */
final class SummaryRows {
  private static final Comparator<TopicSummary> MOST_RECENT =
      Comparator.comparing((TopicSummary it) -> MessageSelection.isOfStrangers(it.listing()))
          .thenComparing(TopicSummary::lastAt, Comparator.reverseOrder());

  /** The topics between two texts, including both. */
  private record Range(String first, String last, boolean isTrusted) {
    String from() {
      return MessageSelection.listing(first, isTrusted);
    }

    String through() {
      return MessageSelection.listing(last, isTrusted);
    }

    /** A space sorts before every character of a topic. */
    Range after(String topic) {
      return topic.compareTo(first) < 0 ? this : new Range(topic + " ", last, isTrusted);
    }
  }

  /** The rows that one slice of a long list reads. */
  private static final int SLICE = 1_024;

  private final IndexFile file;
  private final List<Range> ranges;
  private final int maxRows;

  SummaryRows(IndexFile file, List<TopicFilter> filters, int maxRows) {
    this.file = file;
    this.ranges =
        filters.stream()
            .flatMap(filter -> filter.patterns().stream())
            .distinct()
            .flatMap(pattern -> rangesOf(pattern).stream())
            .toList();
    this.maxRows = maxRows;
  }

  /** The mark of strangers sorts between digits and letters, and the tilde after both. */
  private static List<Range> rangesOf(String pattern) {
    if (pattern.equals("*")) {
      return List.of(
          new Range("", "9~", true), new Range("A", "~", true), new Range("", "~", false));
    }
    String first = pattern.replace("*", "");
    String last = pattern.replace('*', '~');
    return List.of(new Range(first, last, true), new Range(first, last, false));
  }

  /**
   * Returns the topics after a name. A page ends early with the topic that reaches the row limit.
   */
  TopicSummaries page(String after, int maxTopics) throws StoreException {
    List<TopicSummary> rows = new ArrayList<>();
    int listed = 0;
    for (String topic : namesAfter(after, maxTopics + 1)) {
      if (listed++ == maxTopics || rows.size() >= maxRows) {
        return new TopicSummaries(rows, true);
      }
      rows.addAll(
          newest(List.of(new Range(topic, topic, true), new Range(topic, topic, false))).rows());
    }
    return new TopicSummaries(rows, false);
  }

  private SortedSet<String> namesAfter(String after, int max) throws StoreException {
    // DISTINCT would read the row of each origin.
    String query =
        """
        WITH RECURSIVE names (name) AS (
          SELECT min(listing) FROM summaries WHERE listing BETWEEN ?1 AND ?2
          UNION ALL
          SELECT (SELECT min(listing) FROM summaries WHERE listing > name AND listing <= ?2)
          FROM names WHERE name IS NOT NULL LIMIT ?3)
        SELECT name FROM names WHERE name IS NOT NULL
        """;
    SortedSet<String> names = new TreeSet<>();
    for (Range range : ranges) {
      for (Row row :
          file.query(on -> on.rows(query, range.after(after).from(), range.through(), max))) {
        names.add(MessageSelection.topicOf(row.text(0)));
        if (names.size() > max) {
          names.removeLast();
        }
      }
    }
    return names;
  }

  /** Returns all rows, or the most recent ones at the limit. This reads every selected row. */
  TopicSummaries mostRecent() throws StoreException {
    return newest(ranges);
  }

  private TopicSummaries newest(List<Range> within) throws StoreException {
    SortedSet<TopicSummary> rows =
        new TreeSet<>(
            MOST_RECENT
                .thenComparing(TopicSummary::listing)
                .thenComparing(it -> it.origin().hex()));
    boolean isTruncated = false;
    for (Range range : within) {
      for (List<TopicSummary> slice = sliceAfter(range.from(), "", range); !slice.isEmpty(); ) {
        rows.addAll(slice);
        while (rows.size() > maxRows) {
          rows.removeLast();
          isTruncated = true;
        }
        TopicSummary last = slice.getLast();
        slice =
            slice.size() < SLICE
                ? List.of()
                : sliceAfter(last.listing(), last.origin().hex(), range);
      }
    }
    return new TopicSummaries(List.copyOf(rows), isTruncated);
  }

  private List<TopicSummary> sliceAfter(String listing, String origin, Range range)
      throws StoreException {
    String query =
        "SELECT * FROM summaries WHERE (listing, origin) > (?, ?) AND listing <= ?"
            + " ORDER BY listing, origin LIMIT ?";
    return file.query(on -> on.rows(query, listing, origin, range.through(), SLICE)).stream()
        .map(TopicSummary::of)
        .toList();
  }
}
