package dev.sorcha.peer.node.history;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.engine.TransactionStore;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.TreeMap;

/**
 * Reads the times of arrival of some stored transactions at a start, so that the core knows the age
 * of all of them. It samples most closely where many transactions share a long time, and so finds
 * the pauses between runs.
 */
final class ArrivalSamples {

  private static final int MAX_READS = 128;

  /** The transactions between two samples, by their indexes. */
  private record Interval(int from, int to, double imprecision) {}

  private final TransactionStore store;
  private final List<Announcement> held;
  private final TreeMap<Integer, StoredState.Arrival> samples = new TreeMap<>();
  private final PriorityQueue<Interval> intervals =
      new PriorityQueue<>(Comparator.comparingDouble(Interval::imprecision).reversed());

  private ArrivalSamples(TransactionStore store, List<Announcement> held) {
    this.store = store;
    this.held = held;
  }

  /**
   * Returns samples in the order of the list.
   *
   * @param held the transactions that the core knows, oldest first
   */
  static List<StoredState.Arrival> of(TransactionStore store, List<Announcement> held)
      throws StoreException {
    return held.isEmpty() ? List.of() : new ArrivalSamples(store, held).take();
  }

  private List<StoredState.Arrival> take() throws StoreException {
    read(0);
    read(held.size() - 1);
    plan(0, held.size() - 1);
    for (int reads = 2; reads < MAX_READS && !intervals.isEmpty(); reads++) {
      Interval worst = intervals.remove();
      int middle = (worst.from() + worst.to()) >>> 1;
      read(middle);
      plan(worst.from(), middle);
      plan(middle, worst.to());
    }
    return List.copyOf(samples.values());
  }

  /** A damaged record gives no sample. */
  private void read(int index) throws StoreException {
    TxId id = held.get(index).id();
    store
        .deliveryOf(id)
        .ifPresent(found -> samples.put(index, new StoredState.Arrival(id, found.receivedAt())));
  }

  private void plan(int from, int to) {
    if (to - from < 2) {
      return;
    }
    Map.Entry<Integer, StoredState.Arrival> first = samples.floorEntry(from);
    Map.Entry<Integer, StoredState.Arrival> last = samples.ceilingEntry(to);
    double millis =
        first == null || last == null
            ? Long.MAX_VALUE
            : Duration.between(first.getValue().at(), last.getValue().at()).abs().toMillis();
    if (millis > 0) {
      intervals.add(new Interval(from, to, (to - from) * millis));
    }
  }
}
