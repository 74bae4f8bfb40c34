package dev.sorcha.peer.sinks;

import dev.sorcha.peer.client.Delivery;
import dev.sorcha.peer.client.Message;
import java.time.Instant;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;

/**
 * The latest run of consecutive messages that this process has written, for each origin and topic.
 *
 * <p>With a rebuilt index, a node repeats messages that were acknowledged, and there can be more of
 * them than {@link Written} holds. A run recognises any number. If an older message is written
 * again all the same, the newer ones must follow it again, or a reader of the destination would end
 * with an old state.
 */
final class WrittenRuns {

  private static final int MAX_RUNS = 10_000;

  private record Key(String origin, String topic) {
    static Key of(Message message) {
      return new Key(message.origin().id(), message.topic());
    }
  }

  private record Run(String epoch, long first, long last, Instant publishedAt) {
    boolean contains(Message message) {
      return epoch.equals(message.epoch()) && first <= message.number() && message.number() <= last;
    }

    boolean precedes(Message message) {
      return epoch.equals(message.epoch())
          ? last < message.number()
          : publishedAt.isBefore(message.publishedAt());
    }
  }

  /** The least recently written one comes first. */
  private final SequencedMap<Key, Run> runs = new LinkedHashMap<>();

  /** The runs that include messages whose write has not been confirmed. */
  private final Set<Key> unconfirmed = new HashSet<>();

  /** Returns whether a delivery must be written, and counts it as written if so. */
  boolean add(Delivery delivery, Written written) {
    Message message =
        delivery
            .message()
            .filter(it -> it.order() == Message.Order.NEXT && !delivery.isRetry())
            .orElse(null);
    if (message == null) {
      return !written.has(delivery);
    }
    Key key = Key.of(message);
    Run run = runs.get(key);
    if (run != null && run.contains(message)) {
      return false;
    }
    if ((run == null || !run.precedes(message)) && written.has(delivery)) {
      return false;
    }
    long first =
        run != null && run.epoch.equals(message.epoch()) && run.last + 1 == message.number()
            ? run.first
            : message.number();
    runs.putLast(key, new Run(message.epoch(), first, message.number(), message.publishedAt()));
    unconfirmed.add(key);
    if (runs.size() > MAX_RUNS) {
      runs.pollFirstEntry();
    }
    return true;
  }

  /** Whether a run has the delivery. */
  boolean has(Delivery delivery) {
    return delivery
        .message()
        .flatMap(it -> Optional.ofNullable(runs.get(Key.of(it))).filter(run -> run.contains(it)))
        .isPresent();
  }

  /** Forgets all runs, so that everything is written again. */
  void clear() {
    runs.clear();
  }

  /** Records that the destination has everything that was added. */
  void confirm() {
    unconfirmed.clear();
  }

  /** Forgets the runs of a failed write, because only the destination knows what has arrived. */
  void discardUnconfirmed() {
    unconfirmed.forEach(runs::remove);
    unconfirmed.clear();
  }
}
