package dev.sorcha.peer.api.service.subscribers;

import dev.sorcha.peer.base.facts.Gap;
import dev.sorcha.peer.base.facts.Subscriber;
import dev.sorcha.peer.core.health.Facts;
import java.util.Optional;

/**
 * A subscriber with its streams and its backlog.
 *
 * @param behind the number of items that it has not acknowledged
 * @param progress the latest measurement, which is slightly older than the other values
 * @param rejected the number of its rejections that wait for an operator
 * @param retrying the number of those that are being retried
 * @param rejectedWithoutCopy the number of further rejections, which were only counted
 * @param expired the number of messages that had expired before it could handle them
 * @param pendingGap where the node may lack messages after its cursor
 */
public record SubscriberView(
    Subscriber subscriber,
    Streams streams,
    long behind,
    Facts.Backlog progress,
    int rejected,
    int retrying,
    long rejectedWithoutCopy,
    long expired,
    Optional<Gap> pendingGap) {
  /**
   * The streams of a subscriber.
   *
   * @param unacknowledged the number of rows that they hold
   * @param workers the number of streams that share the rows; 0 if they are not shared
   */
  public record Streams(boolean isOpen, int unacknowledged, int workers) {
    static final Streams NONE = new Streams(false, 0, 0);
  }
}
