package dev.sorcha.peer.app.cli.command;

import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeClient;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.command.DeliveryPrinter.Place;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The deliveries that a command has written but not acknowledged, which the node may send again.
 * They share an acknowledgement, because each one costs an fsync.
 */
final class WrittenDeliveries {

  /** Half of the subscriber's window, so that the node goes on sending. */
  private static final int MAX_COUNT = 128;

  /** Limits what a crash repeats if writing is slow. */
  private static final Duration MAX_DELAY = Duration.ofMillis(100);

  private final @Nullable String subscriber;
  private final Set<Place> places = new HashSet<>();

  /** The last of them on the present stream. */
  private @Nullable Place last;

  private int count;
  private long dueNanos;

  /**
   * @param subscriber null if the node keeps no cursor, so that nothing is acknowledged
   */
  WrittenDeliveries(@Nullable String subscriber) {
    this.subscriber = subscriber;
  }

  boolean contains(Place place) {
    return places.contains(place);
  }

  void add(Place place) {
    if (subscriber != null) {
      if (last == null) {
        count = 0;
        dueNanos = System.nanoTime() + MAX_DELAY.toNanos();
      }
      count++;
      places.add(place);
      last = place;
    }
  }

  boolean needsAcknowledgement() {
    return last != null;
  }

  /** Whether the acknowledgement can wait for that of the next delivery, which would cover it. */
  boolean canWaitFor(Place next) {
    return last == null
        || (!last.isRetry()
            && !next.isRetry()
            && last.rewoundAt() == next.rewoundAt()
            && count < MAX_COUNT
            && System.nanoTime() - dueNanos < 0);
  }

  void acknowledge(NodeClient client) throws NodeUnreachable, ApiProblem {
    if (subscriber != null && last != null) {
      long sequence = last.cursor().sequence();
      client.acknowledge(subscriber, sequence, last.rewoundAt());
      places.removeIf(place -> place.cursor().sequence() <= sequence);
      last = null;
    }
  }

  /** A restarted node refuses to acknowledge what it has not sent again. */
  void onNewStream() {
    last = null;
  }

  void onMoved() {
    places.clear();
    last = null;
  }
}
