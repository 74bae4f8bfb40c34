package dev.sorcha.peer.core.refill;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.Predicate;

/**
 * The transactions whose stored bytes are damaged, until a request for them can begin. The store
 * knows all of them and asks again, so this queue may drop any.
 */
public final class RepairQueue {

  /** Two of the store's batches. */
  private static final int MAX_WAITING = 2_048;

  /**
   * The store repeats a request within a minute. One that it does not repeat is pruned, and would
   * come back as a new transaction.
   */
  private static final Duration EXPIRY = Duration.ofMinutes(2);

  private record Wanted(Announcement what, Instant asked) {}

  /** Each kind has its own limit of requests, and must not wait for the other. */
  private final SequencedMap<TxId, Wanted> small = new LinkedHashMap<>();

  private final SequencedMap<TxId, Wanted> large = new LinkedHashMap<>();

  /** The store wants the bytes of these transactions. */
  public void onWanted(List<Announcement> entries, Instant now) {
    for (Announcement what : entries) {
      SequencedMap<TxId, Wanted> queue = what.sizeBytes() > Frame.MAX_WHOLE ? large : small;
      if (queue.size() < MAX_WAITING || queue.containsKey(what.id())) {
        queue.put(what.id(), new Wanted(what, now));
      }
    }
  }

  /** The store has the bytes again. */
  public void onRepaired(TxId id) {
    small.remove(id);
    large.remove(id);
  }

  /** Whether no transaction waits. */
  public boolean isEmpty() {
    return small.isEmpty() && large.isEmpty();
  }

  /**
   * Begins requests in order.
   *
   * @param beginSmall begins a request, or returns false if there is no room for another
   * @param beginLarge likewise, for bodies that travel in chunks
   */
  public void drain(
      Instant now, Predicate<Announcement> beginSmall, Predicate<Announcement> beginLarge) {
    drain(small, now, beginSmall);
    drain(large, now, beginLarge);
  }

  private static void drain(
      SequencedMap<TxId, Wanted> queue, Instant now, Predicate<Announcement> begin) {
    while (!queue.isEmpty()) {
      Wanted next = queue.firstEntry().getValue();
      if (next.asked().plus(EXPIRY).isAfter(now) && !begin.test(next.what())) {
        return;
      }
      queue.pollFirstEntry();
    }
  }
}
