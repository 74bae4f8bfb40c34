package dev.sorcha.peer.core.outbox;

import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.SpillGroup;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Finds the entries that hints announce ahead of their turn, in memory or in the spill. */
public final class EarlyEntries {

  /**
   * Taking entries from the middle of the spill splits one of the store's 8,192 ranges, and they
   * may return as a range of their own. This leaves the store some for new entries.
   */
  private static final int MAX_SPLITS = 3_500;

  private final Entries entries;
  private final OutboxSpill spill;
  private final Predicate<TxId> isSaving;

  /** The first and last sequence of each run that was taken from the unsent part of the spill. */
  private final TreeMap<Long, Long> splits = new TreeMap<>();

  EarlyEntries(Entries entries, OutboxSpill spill, Predicate<TxId> isSaving) {
    this.entries = entries;
    this.spill = spill;
    this.isSaving = isSaving;
  }

  /** The lowest sequence in the outbox; {@link Long#MAX_VALUE} if it is empty. */
  public long firstSequence() {
    return entries.after(0, 1).stream()
        .mapToLong(it -> it.sequence)
        .reduce(firstOnDisk(), Math::min);
  }

  private long firstOnDisk() {
    return spill.groups().stream()
        .mapToLong(SpillGroup::firstSequence)
        .reduce(spill.firstUnsent(), Math::min);
  }

  /** False until the ordinary pass has come past some of the entries that were taken early. */
  public boolean hasRoom() {
    splits.headMap(spill.firstUnsent()).clear();
    return splits.size() < MAX_SPLITS;
  }

  /** Continues once a submission is in memory, or is known not to be in the spill. */
  public void load(TxId id, long sequence, Effects out, Consumer<Effects> then) {
    if (sequence > spill.firstUnsent()) {
      Map.Entry<Long, Long> before = splits.floorEntry(sequence);
      long first = before != null && before.getValue() + 1 >= sequence ? before.getKey() : sequence;
      splits.merge(first, sequence, Math::max);
    }
    if (sequence < firstOnDisk() || entries.receipt(id).isPresent()) {
      then.accept(out);
    } else {
      spill.takeOne(id, (_, _, next) -> then.accept(next), out);
    }
  }

  /** Whether an entry in memory, or one that is being accepted, lacks a peer's copy. */
  public boolean awaitsCustody(PeerId peer, TxId id) {
    Entry entry = entries.get(id);
    return entry == null ? isSaving.test(id) : !entry.receipt.hasCustody(peer);
  }
}
