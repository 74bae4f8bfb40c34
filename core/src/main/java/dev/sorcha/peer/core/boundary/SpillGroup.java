package dev.sorcha.peer.core.boundary;

import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The entries of the outbox that are only on disk, and that the same peers have acknowledged.
 *
 * @param holders those peers; empty for entries that no peer has stored
 * @param count the number of entries, at least 1
 * @param firstSequence the lowest sequence of an entry
 * @param oldest when that entry was accepted
 * @param usage the part of each named account
 */
public record SpillGroup(
    List<Holder> holders,
    int count,
    long bytes,
    long firstSequence,
    Instant oldest,
    Map<OutboxAccount, OutboxUsage> usage) {

  public SpillGroup {
    holders = List.copyOf(holders);
    usage = Collections.unmodifiableMap(new TreeMap<>(usage));
  }

  /** A group whose applications are unknown. */
  public SpillGroup(
      List<Holder> holders, int count, long bytes, long firstSequence, Instant oldest) {
    this(holders, count, bytes, firstSequence, oldest, Collections.emptySortedMap());
  }

  /** Returns the group of a single entry. */
  public static SpillGroup of(StoredState.OutboxRow row) {
    Map<OutboxAccount, OutboxUsage> usage = new TreeMap<>();
    OutboxUsage.ofEntry(row.sizeBytes()).addTo(usage, row.account());
    return new SpillGroup(
        row.holders(), 1, row.sizeBytes(), row.sequence(), row.acceptedAt(), usage);
  }

  public SpillGroup withUsage(Map<OutboxAccount, OutboxUsage> known) {
    return new SpillGroup(holders, count, bytes, firstSequence, oldest, known);
  }

  /** Returns this group with later entries added. */
  public SpillGroup plus(SpillGroup later) {
    Map<OutboxAccount, OutboxUsage> sums = new TreeMap<>(usage);
    later.usage.forEach((account, used) -> used.addTo(sums, account));
    return new SpillGroup(
        holders, count + later.count, bytes + later.bytes, firstSequence, oldest, sums);
  }
}
