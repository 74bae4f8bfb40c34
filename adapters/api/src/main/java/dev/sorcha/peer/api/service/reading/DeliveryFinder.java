package dev.sorcha.peer.api.service.reading;

import dev.sorcha.peer.api.service.Backend;
import dev.sorcha.peer.api.service.HashPrefix;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.Delivery;
import dev.sorcha.peer.store.delivery.Rejection;
import dev.sorcha.peer.store.engine.DeliverySearch;
import dev.sorcha.peer.store.engine.TransactionStore;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Finds delivered transactions by time, by count and by the beginning of their hash. */
public final class DeliveryFinder {

  /** The limit for the results of a search by prefix. */
  public static final int MAX_MATCHES = 10;

  private final TransactionStore store;

  DeliveryFinder(TransactionStore store) {
    this.store = store;
  }

  /** The cursor before the first stored transaction that was received at a time or later. */
  public long cursorAt(long millis) {
    return Backend.read(() -> store.search().cursorAt(Instant.ofEpochMilli(millis)));
  }

  /** The cursor before the newest stored transactions. */
  public long cursorBeforeLast(int count) {
    return Backend.read(() -> store.search().cursorBeforeLast(count));
  }

  /**
   * Finds the known and the rejected transactions with a prefix, oldest first.
   *
   * @throws ApiException with NOT_FOUND if the time is over before anything is found
   */
  public List<Delivered> find(HashPrefix prefix) {
    Map<TxId, Delivery> found = new HashMap<>();
    for (Rejection rejection :
        Backend.read(() -> store.rejections().startingWith(prefix.digits(), MAX_MATCHES))) {
      if (rejection.indexEntry().length == 0) {
        found.put(rejection.item().id(), rejection.item());
      }
    }
    for (TxId id : prefix.whole().map(Set::of).orElseGet(() -> scan(prefix, found.isEmpty()))) {
      Backend.read(() -> store.deliveryOf(id)).ifPresent(row -> found.put(id, row));
    }
    return found.values().stream()
        .sorted(Comparator.comparingLong(Delivery::sequence))
        .limit(MAX_MATCHES)
        .map(row -> Delivered.of(row, Optional.empty()))
        .toList();
  }

  private Set<TxId> scan(HashPrefix prefix, boolean mustFind) {
    long deadline = System.nanoTime() + HashPrefix.SEARCH_TIMEOUT.toNanos();
    Set<TxId> ids = new HashSet<>();
    long through = store.lastSequence();
    while (through > 0 && ids.size() < MAX_MATCHES && System.nanoTime() - deadline < 0) {
      long from = through;
      DeliverySearch.Matches step =
          Backend.read(() -> store.search().scanBack(from, prefix::matches));
      ids.addAll(step.ids());
      through = step.unscannedThrough();
    }
    if (through > 0 && ids.isEmpty() && mustFind) {
      throw prefix.timedOut();
    }
    return ids;
  }
}
