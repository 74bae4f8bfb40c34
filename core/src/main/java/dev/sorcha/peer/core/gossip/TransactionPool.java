package dev.sorcha.peer.core.gossip;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.time.Instant;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Recent bodies in memory, so that early requests need no disk access. Bounded in bytes; the oldest
 * leaves first. Bodies that left, or are larger than the whole pool, are read from disk on request.
 *
 * <p>A body that is on the disk leaves after one to two times {@link #SOON}: the garbage collector
 * copies longer-lived ones twice.
 */
final class TransactionPool {

  /** Nearly all requests for a body arrive within this time after its announcement. */
  static final Duration SOON = Duration.ofSeconds(1);

  private final long maxBytes;
  private LinkedHashMap<TxId, Transaction> young = new LinkedHashMap<>();
  private LinkedHashMap<TxId, Transaction> old = new LinkedHashMap<>();
  private long bytes;
  private Instant agedAt = Instant.EPOCH;

  TransactionPool(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  void put(Transaction transaction) {
    if (transaction.size() > maxBytes || contains(transaction.id())) {
      return;
    }
    young.put(transaction.id(), transaction);
    bytes += transaction.size();
    while (bytes > maxBytes) {
      bytes -= (old.isEmpty() ? young : old).pollFirstEntry().getValue().size();
    }
  }

  /** Drops bodies that are on the disk and no longer young. */
  void age(Instant now, Predicate<TxId> onDisk) {
    if (now.isBefore(agedAt.plus(SOON))) {
      return;
    }
    agedAt = now;
    if (young.isEmpty() && old.isEmpty()) {
      return;
    }
    for (Iterator<Transaction> bodies = old.values().iterator(); bodies.hasNext(); ) {
      Transaction body = bodies.next();
      if (onDisk.test(body.id())) {
        bytes -= body.size();
        bodies.remove();
      }
    }
    if (old.isEmpty()) {
      old = young;
    } else {
      old.putAll(young);
    }
    young = new LinkedHashMap<>();
  }

  Optional<Transaction> find(TxId id) {
    Transaction body = young.get(id);
    return Optional.ofNullable(body == null ? old.get(id) : body);
  }

  long bytes() {
    return bytes;
  }

  boolean contains(TxId id) {
    return young.containsKey(id) || old.containsKey(id);
  }

  /** Bodies that are only in memory, newest first. */
  List<Announcement> besides(Predicate<TxId> onDisk) {
    return Stream.of(young, old)
        .flatMap(bodies -> bodies.reversed().values().stream())
        .filter(body -> !onDisk.test(body.id()))
        .map(body -> new Announcement(body.id(), body.size()))
        .toList();
  }
}
