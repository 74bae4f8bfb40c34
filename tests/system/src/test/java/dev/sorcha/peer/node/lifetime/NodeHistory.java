package dev.sorcha.peer.node.lifetime;

import dev.sorcha.peer.core.model.TxId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Everything that one node has ever delivered, and what faults have done to it since. */
final class NodeHistory {
  final long joinedAt;
  final NavigableMap<Long, Entry> bySequence = new TreeMap<>();

  /** The latest delivery of each transaction. */
  final Map<TxId, Entry> latest = new HashMap<>();

  /** When each transaction was last stored, or was present when the core asked for it. */
  final Map<TxId, Long> savedAt = new HashMap<>();

  /** When a fault last destroyed or damaged this node's copy of each transaction. */
  final Map<TxId, Long> destroyedAt = new HashMap<>();

  /** The destroyed records whose items a power cut has then taken from the table of contents. */
  final Set<TxId> unlisted = new HashSet<>();

  /** When an application or an operator last gave each transaction to this node. */
  final Map<TxId, Long> givenAt = new HashMap<>();

  /** Why each repeated transaction was last delivered again. */
  final Map<Tracked, Cause> repeats = new HashMap<>();

  /** How often a restore or a damaged database may have moved cursors back. */
  int rollbacks;

  /** Whether the node has ever returned to a backup or a snapshot. */
  boolean wasRestored;

  /** When it last did; negative if it never has. */
  long restoredAt = -1;

  /** When that backup was made. */
  long restoredTo = -1;

  /** When a fault last hit the mark without which its folder may be an old copy. */
  long markDamagedAt = -1;

  /** Whether a fault has damaged the database or a mark since the last start. */
  boolean isDatabaseDamaged;

  /** Whether the last process was killed, and so may not have recorded its latest releases. */
  boolean wasKilled;

  /** One delivery. */
  static final class Entry {
    final long sequence;
    final Tracked tracked;

    /** The virtual time of the delivery, in nanoseconds. */
    final long storedAt;

    /** Whether the node had delivered the transaction before, and no fault had undone that. */
    boolean isRepeat;

    /** Whether a power cut or a restore has taken it out of the log. */
    boolean isUndone;

    /** The delivery of the same transaction before this one. */
    private @Nullable Entry earlier;

    Entry(long sequence, Tracked tracked, long storedAt) {
      this.storedAt = storedAt;
      this.sequence = sequence;
      this.tracked = tracked;
    }
  }

  NodeHistory(long joinedAt) {
    this.joinedAt = joinedAt;
  }

  long lastSequence() {
    return bySequence.isEmpty() ? 0 : bySequence.lastKey();
  }

  void add(long sequence, Tracked tracked, long nanos) {
    Entry entry = new Entry(sequence, tracked, nanos);
    entry.isRepeat = hasStanding(tracked);
    bySequence.put(sequence, entry);
    entry.earlier = latest.put(tracked.id(), entry);
  }

  void onDatabaseDamaged() {
    rollbacks++;
    isDatabaseDamaged = true;
  }

  /** Forgets the deliveries after a sequence, which the node will use again. */
  void truncateAfter(long sequence) {
    bySequence.tailMap(sequence, false).clear();
    latest.clear();
    bySequence.values().forEach(entry -> latest.put(entry.tracked.id(), entry));
  }

  boolean isFirstDelivery(long sequence) {
    Entry entry = bySequence.get(sequence);
    return entry != null && !entry.isRepeat;
  }

  boolean hasStanding(Tracked tracked) {
    Entry entry = latest.get(tracked.id());
    while (entry != null && entry.isUndone) {
      entry = entry.earlier;
    }
    return entry != null;
  }

  /** The deliveries that should be in the log unless they were pruned. */
  List<Entry> standing() {
    return bySequence.values().stream().filter(it -> !it.isUndone).toList();
  }

  /** When it was last restored or lost its mark, which it cannot tell apart; negative if never. */
  long seemedRestoredAt() {
    return Math.max(restoredAt, markDamagedAt);
  }
}
