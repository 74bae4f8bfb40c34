package dev.sorcha.peer.core.gossip;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.model.Check;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The transactions that this node has, from verification on: on their way to the disk, seen, or
 * only in memory because the disk refused them.
 *
 * <p>Only verified and committed transactions are seen. Bodies on their way to the disk are bounded
 * by {@link GossipConfig#inFlightTotal} and by the credit of the peers that push them. A validating
 * node gives no peer a body of others before its commit, because it may be invalid.
 */
public final class Holdings {

  private final SeenSet seen;
  private final TransactionPool pool;
  private final boolean validates;

  /** Verified and being saved: these may be served and announced, but do not count as known. */
  private final LinkedHashMap<TxId, Saving> saving = new LinkedHashMap<>();

  private long savingBytes;

  /**
   * A body on its way to the disk.
   *
   * @param pushedBy the peer whose credit the body uses until it is saved
   * @param isUnjudged whether the validator may still reject it
   */
  private record Saving(Transaction transaction, Optional<Neighbour> pushedBy, boolean isUnjudged) {

    Announcement announcement() {
      return new Announcement(transaction.id(), transaction.size());
    }

    void settle() {
      pushedBy.ifPresent(
          neighbour -> neighbour.window().release(Frame.Push.cost(transaction.size())));
    }
  }

  Holdings(GossipConfig config) {

    this.validates = config.validates();
    this.seen = new SeenSet(config.seenCapacity());
    this.pool = new TransactionPool(config.poolBytes());
  }

  /** The IDs that were saved, in order of arrival. */
  SeenSet seen() {
    return seen;
  }

  // Arrival.

  /** Notes that a transaction is on the disk, perhaps again after it was pruned. */
  void onHeld(Announcement what) {
    if (!seen.add(what.id(), (int) what.sizeBytes())) {
      seen.back(what.id(), (int) what.sizeBytes());
    }
  }

  /** Keeps a body in memory, because peers may request it soon. */
  void onOffered(Transaction transaction) {
    pool.put(transaction);
  }

  /** Drops bodies from memory that are on the disk and no longer young. */
  void onTime(Instant now) {
    pool.age(now, seen::contains);
  }

  /**
   * Saves a verified body.
   *
   * @param urgent whether a submitter waits for its fsync
   */
  void save(
      Transaction transaction,
      PeerId from,
      Optional<Neighbour> pushedBy,
      boolean urgent,
      Effects out) {
    if (saving.put(transaction.id(), new Saving(transaction, pushedBy, validates)) == null) {
      savingBytes += transaction.size();
    }
    out.save(new Change.Keep(transaction, from, urgent, purposeOf(transaction.id())));
  }

  /** A seen transaction is fetched only for a peer that wants custody of it. */
  public Change.Purpose purposeOf(TxId id) {
    return seen.contains(id) ? Change.Purpose.COPY : Change.Purpose.DELIVERY;
  }

  /**
   * Saves a body from a file. It is saved again while a peer's copy is on its way to the disk, and
   * also if it is known: its bytes may have been pruned.
   */
  public void onImported(Transaction transaction, PeerId from, boolean urgent, Effects out) {
    if (saving.putIfAbsent(transaction.id(), new Saving(transaction, Optional.empty(), validates))
        == null) {
      savingBytes += transaction.size();
    }
    out.save(new Change.Keep(transaction, from, urgent, Change.Purpose.COPY));
  }

  /** Notes an own submission that peers may get while its fsync runs. */
  public void onOwnAppended(Transaction transaction) {
    saving.put(transaction.id(), new Saving(transaction, Optional.empty(), false));
    savingBytes += transaction.size();
  }

  /** Notes a commit. Returns whether the body was being saved. */
  boolean onKept(TxId id) {
    Saving saved = saving.remove(id);
    if (saved != null) {
      saved.settle();
      savingBytes -= saved.transaction().size();
      onHeld(saved.announcement());
    }
    return saved != null;
  }

  /**
   * Notes a failed save; a body that peers may get stays in memory. Returns whether the body was
   * being saved.
   */
  boolean onSaveFailed(TxId id) {
    Saving failed = saving.remove(id);
    if (failed != null) {
      failed.settle();
      savingBytes -= failed.transaction().size();
      if (!failed.isUnjudged()) {
        pool.put(failed.transaction());
      }
    }
    return failed != null;
  }

  // Questions about what is here.

  /** Whether the transaction is seen, or its verified bytes are in memory. */
  public boolean has(TxId id) {
    return seen.contains(id) || saving.containsKey(id) || pool.contains(id);
  }

  /** Size of the bodies in the pool. */
  long bytesInMemory() {
    return pool.bytes();
  }

  /** Whether the transaction was saved. Its bytes may have been pruned since. */
  public boolean isSeen(TxId id) {
    return seen.contains(id);
  }

  /** Number of bodies on their way to the disk. */
  int saving() {
    return saving.size();
  }

  /** Size of the bodies on their way to the disk. */
  long savingBytes() {
    return savingBytes;
  }

  public boolean isSaving(TxId id) {
    return saving.containsKey(id);
  }

  /**
   * A body that could not be saved but is still in memory, so that it need not be fetched again.
   */
  Optional<Transaction> unsaved(TxId id) {
    return saving.containsKey(id) ? Optional.empty() : pool.find(id);
  }

  Optional<Transaction> inMemory(TxId id) {
    return pool.find(id).or(() -> beingSaved(id));
  }

  /** Returns a body from a peer that is on its way to the disk, unless it may be invalid. */
  public Optional<Transaction> beingSaved(TxId id) {
    return Optional.ofNullable(saving.get(id))
        .filter(it -> !it.isUnjudged())
        .map(Saving::transaction);
  }

  /**
   * The transactions that peers may get: those being saved, those the disk refused, and the newest
   * on disk.
   *
   * @param max limit for those on disk
   */
  Stream<Announcement> recent(int max) {
    return Stream.of(
            saving.values().stream()
                .filter(it -> !it.isUnjudged())
                .map(Saving::announcement)
                .toList(),
            pool.besides(seen::contains),
            seen.newest(max))
        .flatMap(List::stream)
        .distinct();
  }

  /** Whether this node validates, and has not stored the transaction. No peer may hear of it. */
  public boolean withholds(TxId id) {
    return validates && seen.sizeOf(id) == 0;
  }

  /** Whether peers get the transaction as one body: a large one is served in chunks. */
  boolean servesWhole(TxId id) {
    return isSeen(id) && !seen.isLargerThan(id, Frame.MAX_WHOLE);
  }

  /** The cost of a peer's pushed bodies that are on their way to the disk. */
  long savingCostOf(Neighbour pusher) {
    return saving.values().stream()
        .filter(it -> it.pushedBy().equals(Optional.of(pusher)))
        .mapToLong(it -> Frame.Push.cost(it.transaction().size()))
        .sum();
  }

  void checkInvariants() {
    Check.invariant(
        savingBytes == saving.values().stream().mapToLong(it -> it.transaction().size()).sum(),
        "the bytes on their way to the disk are counted");
  }
}
