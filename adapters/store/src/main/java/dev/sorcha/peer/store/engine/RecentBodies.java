package dev.sorcha.peer.store.engine;

import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.Delivery;
import dev.sorcha.peer.store.delivery.DeliveryRange;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The newest deliveries with their small bodies, in memory. Applications that keep up read them
 * from here, without the reader thread or the disk. The oldest leave first.
 *
 * <p>Thread-safe.
 */
final class RecentBodies {

  /** Each entry takes some 150 bytes besides its body. */
  static final int MAX = 4_096;

  private final DeliveryRange deliveries;
  private final long maxBytes;

  /** In ascending order, from {@link #oldest}. */
  private final Recent[] ring = new Recent[MAX];

  private final Map<TxId, Recent> byId = new HashMap<>();
  private int oldest;
  private int size;
  private long bytes;

  /** The ring has every delivery after this sequence. */
  private long completeAfter = Long.MAX_VALUE;

  private record Recent(Delivery delivery, @Nullable Transaction body) {
    static final Recent NONE =
        new Recent(new Delivery(0, new TxId(0, 0, 0, 0), 0, Instant.EPOCH, Optional.empty()), null);

    int bytes() {
      return body == null ? 0 : body.size();
    }
  }

  RecentBodies(DeliveryRange deliveries, long maxBytes) {
    this.maxBytes = maxBytes;
    this.deliveries = deliveries;
  }

  /**
   * Adds the deliveries of a commit.
   *
   * @param bodies one for each of them; null for a large one
   */
  synchronized void add(List<Delivery> committed, List<@Nullable Transaction> bodies) {
    for (int i = 0; i < committed.size(); i++) {
      Recent recent = new Recent(committed.get(i), bodies.get(i));
      completeAfter = Math.min(completeAfter, recent.delivery().sequence() - 1);
      if (size == MAX) {
        removeOldest();
      }
      ring[(oldest + size++) % MAX] = recent;
      byId.put(recent.delivery().id(), recent);
      bytes += recent.bytes();
      while (bytes > maxBytes) {
        removeOldest();
      }
    }
  }

  private void removeOldest() {
    Recent removed = ring[oldest];
    ring[oldest] = Recent.NONE;
    oldest = (oldest + 1) % MAX;
    size--;
    byId.remove(removed.delivery().id(), removed);
    bytes -= removed.bytes();
    completeAfter = removed.delivery().sequence();
  }

  /** Finds a body; empty also if bodies of its age may have been pruned. */
  synchronized Optional<Transaction> find(TxId id) {
    Recent recent = byId.get(id);
    return recent != null && recent.delivery().sequence() >= deliveries.first()
        ? Optional.ofNullable(recent.body())
        : Optional.empty();
  }

  /** Returns the next deliveries, or nothing if only the log can tell which they are. */
  synchronized Optional<List<Delivery>> after(long cursor, int max) {
    if (cursor < completeAfter || cursor + 1 < deliveries.first()) {
      return Optional.empty();
    }
    int low = 0;
    for (int high = size; low < high; ) {
      int middle = (low + high) >>> 1;
      if (at(middle).sequence() <= cursor) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    List<Delivery> next = new ArrayList<>(Math.min(max, size - low));
    for (int i = low; i < size && next.size() < max && at(i).sequence() <= deliveries.last(); i++) {
      next.add(at(i));
    }
    return Optional.of(next);
  }

  private Delivery at(int index) {
    return ring[(oldest + index) % MAX].delivery();
  }
}
