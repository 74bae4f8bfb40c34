package dev.sorcha.peer.api.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.sorcha.peer.topics.ordering.WaitingStrand;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The JSON documents about messages that wait for earlier ones. */
public final class WaitJson {
  private WaitJson() {}

  /**
   * The waiting messages of one origin in one topic.
   *
   * @param lacking the numbers for which the first of them waits
   * @param stalledMillis the node's running time since an awaited message last arrived
   */
  public record WaitRow(
      String topic,
      TopicJson.Signer origin,
      long messages,
      List<TopicJson.Missing> lacking,
      long stalledMillis,
      boolean awaitsArchive) {
    static WaitRow of(WaitingStrand strand) {
      return new WaitRow(
          strand.topic(),
          TopicJson.Signer.of(strand.origin()),
          strand.messages(),
          strand.lacking().stream().map(TopicJson.Missing::of).toList(),
          strand.stalledFor().toMillis(),
          strand.awaitsArchive());
    }
  }

  /**
   * The waits, the longest without progress first.
   *
   * @param truncated whether there are more than these
   * @param through limits a release to what has arrived by now
   */
  public record WaitList(
      String schema, List<WaitRow> waits, boolean truncated, @Nullable Long through) {
    public static WaitList of(List<WaitingStrand> strands, int limit, long through) {
      return new WaitList(
          "topic-waits/v1",
          strands.stream().limit(limit).map(WaitRow::of).toList(),
          strands.size() > limit,
          through);
    }
  }

  /**
   * Selects the waits to end.
   *
   * @param topics names or prefixes, separated by commas
   * @param origin a member's name or ID; by default all origins
   * @param through from the list of waits; by default also what has arrived since
   */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  public record WaitSelection(String topics, @Nullable String origin, @Nullable Long through) {}

  /** The number of messages that no longer wait. */
  public record ReleasedMessages(String schema, long messages) {
    public static ReleasedMessages of(long messages) {
      return new ReleasedMessages("topics-released/v1", messages);
    }
  }
}
