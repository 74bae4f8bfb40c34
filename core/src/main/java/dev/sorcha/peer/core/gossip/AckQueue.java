package dev.sorcha.peer.core.gossip;

import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.model.Check;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The acknowledgements of stored copies that wait for one peer. They leave in lists, or at once if
 * a submitter waits for one of them.
 *
 * <p>Invariant: the queue remembers at most {@link Frame#MAX_ANNOUNCED} times of arrival.
 */
final class AckQueue {

  private final PushConfig config;
  private final Runnable onDueSooner;
  private List<TxId> waiting = Collections.emptyList();
  private boolean isUrgent;
  private Instant sentAt = Instant.MIN;

  /** When each body arrived that the peer wants acknowledged. Null while empty, to save memory. */
  private @Nullable LinkedHashMap<TxId, Instant> arrivedAt;

  AckQueue(PushConfig config, Runnable onDueSooner) {
    this.config = config;
    this.onDueSooner = onDueSooner;
  }

  /** A body has arrived, and the peer wants an acknowledgement when it is stored. */
  void onArrived(TxId id, Instant now) {
    if (arrivedAt == null) {
      arrivedAt = new LinkedHashMap<>();
    }
    arrivedAt.putIfAbsent(id, now);
    if (arrivedAt.size() > Frame.MAX_ANNOUNCED) {
      arrivedAt.pollFirstEntry();
    }
  }

  /**
   * @param urgent whether a submitter waits for it, so that all leave with this batch
   */
  void add(TxId id, boolean urgent) {
    isUrgent |= urgent;
    if (urgent || waiting.isEmpty() || waiting.size() + 1 >= config.listMost()) {
      onDueSooner.run();
    }
    waiting = Batches.append(waiting, id);
  }

  void withdraw(TxId id) {
    waiting.remove(id);
    takeArrivedAt(id);
  }

  /** When the next list is due; {@link Instant#MAX} if nothing waits. */
  Instant dueAt(boolean takesPushes, int neighbours) {
    if (waiting.isEmpty()) {
      return Instant.MAX;
    }
    boolean isPressing = isUrgent || !takesPushes || waiting.size() >= config.listMost();
    return isPressing || sentAt.equals(Instant.MIN)
        ? Instant.MIN
        : sentAt.plus(config.custodyGapAmong(neighbours));
  }

  void flush(PeerId to, Instant now, Effects out) {
    sentAt = waiting.isEmpty() ? sentAt : now;
    Batches.send(
        to, waiting, Frame.MAX_ANNOUNCED, ids -> new Frame.Stored(ids, heldMillis(ids, now)), out);
    waiting = Collections.emptyList();
    isUrgent = false;
  }

  /** How long the peer has waited for each acknowledgement; see {@link Frame.Stored}. */
  private List<Integer> heldMillis(List<TxId> ids, Instant now) {
    if (arrivedAt == null) {
      return List.of();
    }
    List<Integer> held = new ArrayList<>(ids.size());
    for (TxId id : ids) {
      held.add(
          takeArrivedAt(id)
              .map(since -> Math.clamp(Duration.between(since, now).toMillis(), 1, 1 << 30))
              .orElse(0));
    }
    return Collections.unmodifiableList(held);
  }

  private Optional<Instant> takeArrivedAt(TxId id) {
    if (arrivedAt == null) {
      return Optional.empty();
    }
    Optional<Instant> since = Optional.ofNullable(arrivedAt.remove(id));
    if (arrivedAt.isEmpty()) {
      arrivedAt = null;
    }
    return since;
  }

  boolean isEmpty() {
    return waiting.isEmpty();
  }

  void checkInvariants() {
    Check.invariant(
        arrivedAt == null || arrivedAt.size() <= Frame.MAX_ANNOUNCED,
        "the times of arrival are within their limit");
  }
}
