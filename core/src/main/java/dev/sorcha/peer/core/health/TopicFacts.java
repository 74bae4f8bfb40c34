package dev.sorcha.peer.core.health;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The state of a node's topics.
 *
 * @param indexProblem why the topic index does not grow; empty if it works
 * @param damage why the index had to be rebuilt since the start; otherwise empty
 * @param stall the longest wait without progress, if it has lasted for a minute
 * @param waitingStrands the pairs of origin and topic that wait, with or without progress
 * @param strandShare how much of the limit for such pairs is used, from 0 to 1
 * @param retryKeyShare the same for idempotency keys
 * @param unrecovered the strands that their leaves could not complete
 */
public record TopicFacts(
    String indexProblem,
    boolean isRebuilding,
    String damage,
    Optional<Stall> stall,
    int waitingStrands,
    double strandShare,
    double retryKeyShare,
    OriginFacts origins,
    List<Unrecovered> unrecovered) {

  /**
   * A strand of which a hub lacks messages.
   *
   * @param origin its name
   * @param isGranted false if that is a leaf which may no longer publish in the topic
   */
  public record Unrecovered(String origin, String topic, boolean isGranted) {}

  /**
   * Messages that wait for earlier ones.
   *
   * @param origin its name, or the start of its ID
   * @param lacking the awaited numbers, such as {@code 7} or {@code 7-9}
   */
  public record Stall(
      String origin,
      String topic,
      long messages,
      List<String> lacking,
      Duration duration,
      boolean awaitsArchive) {}
}
