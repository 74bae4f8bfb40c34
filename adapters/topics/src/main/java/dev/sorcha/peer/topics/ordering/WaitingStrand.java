package dev.sorcha.peer.topics.ordering;

import dev.sorcha.peer.core.health.TopicFacts;
import dev.sorcha.peer.topics.order.NumberRange;
import dev.sorcha.peer.topics.order.Origin;
import java.time.Duration;
import java.util.List;

/**
 * Messages that wait for earlier ones of their origin and topic.
 *
 * @param lacking the first hole; empty if it has just been filled
 * @param stalledFor the node's running time since an awaited message last arrived
 */
public record WaitingStrand(
    Origin origin,
    String topic,
    long messages,
    List<NumberRange> lacking,
    Duration stalledFor,
    boolean awaitsArchive) {

  public TopicFacts.Stall asStall() {
    return new TopicFacts.Stall(
        origin.label(),
        topic,
        messages,
        lacking.stream().map(NumberRange::numbers).toList(),
        stalledFor,
        awaitsArchive);
  }
}
