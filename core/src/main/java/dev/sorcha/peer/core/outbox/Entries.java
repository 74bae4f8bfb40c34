package dev.sorcha.peer.core.outbox;

import dev.sorcha.peer.core.boundary.Holder;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.model.Check;
import dev.sorcha.peer.core.model.NetGroup;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedCollection;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The entries of the outbox that are in memory, and the receipts of those that have left it.
 *
 * <p>Invariants: {@link #bytes} and {@link #copied} are sums over the entries, so acknowledgements
 * of an entry change only here. The durable entries are also indexed by sequence. No transaction
 * has both an entry and a receipt.
 */
final class Entries {

  /** With both windows, this stays below the limit of {@link OutboxRoom} on entries in memory. */
  private static final int MAX_DAMAGED = 80_000;

  private final int maxReceipts;
  private final Applications applications;

  /** In order of their entry into the outbox. */
  private final LinkedHashMap<TxId, Entry> byId = new LinkedHashMap<>();

  /** For pages. An entry that returns to the outbox has an old sequence. */
  private final TreeMap<Long, Entry> bySequence = new TreeMap<>();

  /** Receipts of the newest entries that left the outbox. */
  private final LinkedHashMap<TxId, Holders> receipts = new LinkedHashMap<>();

  /** Entries that no peer has stored, and that wait for a repair or become dead letters. */
  private final Set<TxId> damaged = new LinkedHashSet<>();

  private long bytes;

  private int copied;

  Entries(int maxReceipts, Applications applications) {
    this.applications = applications;
    this.maxReceipts = maxReceipts;
  }

  void add(Entry entry) {
    byId.putLast(entry.id, entry);
    if (entry.isDurable()) {
      bySequence.put(entry.sequence, entry);
    }
    receipts.remove(entry.id);
    bytes += entry.sizeBytes;
    copied += copiedCount(entry);
    applications.add(entry.account, entry.sizeBytes);
  }

  /** The fsync of an entry has returned. Reports show it from now on. */
  void onDurable(Entry entry, long sequence) {
    entry.sequence = sequence;
    bySequence.put(sequence, entry);
  }

  /** Removes an entry, and keeps its receipt if it was accepted. */
  void remove(Entry entry) {
    forget(entry);
    if (entry.isDurable()) {
      receipts.putLast(entry.id, entry.receipt);
    }
    if (receipts.size() > maxReceipts) {
      receipts.pollFirstEntry();
    }
  }

  /** Removes an entry without keeping its receipt. */
  void forget(Entry entry) {
    byId.remove(entry.id);
    damaged.remove(entry.id);
    bySequence.remove(entry.sequence, entry);
    bytes -= entry.sizeBytes;
    copied -= copiedCount(entry);
    applications.remove(entry.account, entry.sizeBytes);
    entry.hasLeft = true;
  }

  /** Counts a peer's copy of an entry. Returns whether that is new. */
  boolean acknowledge(Entry entry, Holder holder) {
    copied -= copiedCount(entry);
    damaged.remove(entry.id);
    boolean isNew = entry.receipt.custody(holder.peer(), holder.group(), holder.since());
    copied += copiedCount(entry);
    return isNew;
  }

  /** Stops counting a peer's copy of an entry. */
  void withdraw(Entry entry, PeerId peer, Function<PeerId, NetGroup> groupOf) {
    copied -= copiedCount(entry);
    entry.unsaved.removeIf(holder -> holder.peer().equals(peer));
    entry.receipt.withdraw(peer, groupOf);
    copied += copiedCount(entry);
  }

  private static int copiedCount(Entry entry) {
    return entry.receipt.custody() > 0 ? 1 : 0;
  }

  void onDamaged(Entry entry) {
    if (copiedCount(entry) == 0 && damaged.size() < MAX_DAMAGED) {
      damaged.add(entry.id);
    }
  }

  int damaged() {
    return damaged.size();
  }

  /** The number of entries that a peer has stored. */
  int copied() {
    return copied;
  }

  @Nullable Entry get(TxId id) {
    return byId.get(id);
  }

  /** The receipt of an entry, or of a transaction that recently left the outbox. */
  Optional<Holders> receipt(TxId id) {
    Entry entry = byId.get(id);
    return Optional.ofNullable(entry == null ? receipts.get(id) : entry.receipt);
  }

  /** The receipt of a transaction that recently left the outbox. */
  @Nullable Holders released(TxId id) {
    return receipts.get(id);
  }

  /** A view of all entries, in the order in which they came into memory. */
  SequencedCollection<Entry> values() {
    return byId.sequencedValues();
  }

  /** An entry from the spill comes into memory late, but has a low sequence. */
  Optional<Entry> oldest() {
    return Stream.concat(
            Stream.ofNullable(byId.firstEntry()).map(Map.Entry::getValue),
            Stream.ofNullable(bySequence.firstEntry()).map(Map.Entry::getValue))
        .min(Comparator.comparing(entry -> entry.receipt.acceptedAt));
  }

  int size() {
    return byId.size();
  }

  long bytes() {
    return bytes;
  }

  /** Up to {@code max} entries after a sequence, in order of sequence. */
  List<Entry> after(long sequence, int max) {
    // A stream would first count the whole tail.
    List<Entry> found = new ArrayList<>();
    Iterator<Entry> tail = bySequence.tailMap(sequence, false).values().iterator();
    while (found.size() < max && tail.hasNext()) {
      found.add(tail.next());
    }
    return found;
  }

  Report.TransactionStatus statusOf(TxId id, boolean held, PeerSnapshot peers) {
    Optional<Entry> entry = Optional.ofNullable(byId.get(id)).filter(Entry::isDurable);
    Optional<Holders> receipt =
        entry.map(it -> it.receipt).or(() -> Optional.ofNullable(receipts.get(id)));
    return new Report.TransactionStatus(
        id,
        held,
        entry
            .map(Entry::stage)
            .or(() -> receipt.map(Entries::stageAfterLeaving))
            .orElse(Report.Stage.NOT_OURS),
        entry.map(it -> it.attempts).orElse(0),
        receipt.map(it -> it.acceptedAt),
        receipt.flatMap(it -> it.releasedAt),
        entry.flatMap(Entry::nextAttempt),
        entry.map(it -> it.reason(peers)).orElse(""),
        peers.reachable(),
        receipt.map(Holders::traces).orElse(List.of()));
  }

  /**
   * An entry that has left without custody became a dead letter, which {@link Outbox} checks first.
   */
  private static Report.Stage stageAfterLeaving(Holders receipt) {
    return receipt.releasedAt.isPresent() ? Report.Stage.IN_CUSTODY : Report.Stage.DISCARDED;
  }

  void checkInvariants() {
    long sumOfBytes = 0;
    int sumOfCopied = 0;
    int durable = 0;
    for (Entry entry : byId.values()) {
      sumOfBytes += entry.sizeBytes;
      sumOfCopied += copiedCount(entry);
      durable += entry.isDurable() ? 1 : 0;
      Check.invariant(!entry.hasLeft, "an entry in memory has not left");
      Check.invariant(!receipts.containsKey(entry.id), "an entry has no receipt besides its own");
    }
    Check.invariant(bytes == sumOfBytes, "bytes is the size of all entries");
    Check.invariant(copied == sumOfCopied, "copied counts the entries that a peer has stored");
    Check.invariant(durable == bySequence.size(), "each durable entry has a sequence of its own");
    Check.invariant(receipts.size() <= maxReceipts, "the receipts keep their limit");
  }
}
