package dev.sorcha.peer.core.outbox;

import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.SpillGroup;
import dev.sorcha.peer.core.boundary.StoredState.OutboxRow;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Decides which entries are in memory and which in the {@link OutboxSpill}.
 *
 * <p>Memory has a window of entries that no peer has stored, and another of entries that need
 * further copies. Entries beyond the windows go to the spill, and so do those that wait for a
 * missing peer. They return in pages, oldest first, when a peer can take them or they have custody.
 *
 * <p>An entry stays in memory while a caller waits for it, and if the spill cannot describe it, as
 * after a failed attempt. {@link OutboxRoom} limits the number of those.
 */
final class Paging {

  /** The time between two searches for a group that peers can take. */
  private static final Duration SEARCH_INTERVAL = Duration.ofSeconds(1);

  private final int window;
  private final int page;
  private final Entries entries;
  private final Lanes lanes;
  private final CustodyQueue queue;
  private final OutboxSpill spill;
  private final PeerSnapshot peers;
  private final Predicate<TxId> isAwaited;

  private final Threshold heldBack;
  private final Threshold waiting;
  private final Threshold surplus;

  private Instant nextSearch = Instant.MIN;
  private boolean isSearchDue;
  private int reachable;
  private boolean hasFailed;

  /**
   * Entries with custody that may still be read before the next search. An eviction gives custody
   * to a whole group at once, and releasing it must not slow down new submissions.
   */
  private int releaseBudget;

  /** Says when a list has grown enough to scan it again, so that scans take linear time. */
  private static final class Threshold {
    private final int step;

    /** The number of entries that the last scan had to leave. */
    private int left;

    Threshold(int step) {
      this.step = Math.max(1, step);
    }

    boolean isReached(int size) {
      left = Math.min(left, size);
      return size - left >= Math.max(step, left / 4);
    }

    void onScanned(int size) {
      left = size;
    }
  }

  /**
   * @param isAwaited whether a transaction is being submitted again, or a caller waits for it
   */
  Paging(
      OutboxConfig config,
      Entries entries,
      Lanes lanes,
      CustodyQueue queue,
      OutboxSpill spill,
      PeerSnapshot peers,
      Predicate<TxId> isAwaited) {
    this.window = config.window();
    this.page = Math.max(1, window / 8);
    this.entries = entries;
    this.lanes = lanes;
    this.queue = queue;
    this.spill = spill;
    this.peers = peers;
    this.isAwaited = isAwaited;
    // Entries that leave the memory before the store's next checkpoint need no row.
    this.heldBack = new Threshold(window / 32);
    this.waiting = new Threshold(window / 16);
    this.surplus = new Threshold(window / 4);
  }

  /** The store could not answer a request. The next page is requested after a pause. */
  void onFailed() {
    hasFailed = true;
  }

  void onBatchEnded(Instant now, Effects out) {
    boolean isNewInterval = !now.isBefore(nextSearch);
    if (isNewInterval) {
      nextSearch = now.plus(SEARCH_INTERVAL);
      isSearchDue = true;
      hasFailed = false;
      releaseBudget = window;
    }
    queue.admitHeldBack();
    deferEntries(isNewInterval, out);
    if (!spill.isEmpty() && !spill.isTakingPage() && !hasFailed) {
      isSearchDue |= reachable != peers.reachable().size();
      reachable = peers.reachable().size();
      takePage(out);
    }
  }

  /** Whether the spill has entries before a sequence. If so, their first page is requested. */
  boolean loadsOlderThan(long sequence, Effects out) {
    Optional<SpillGroup> oldest =
        spill.groups().stream()
            .min(Comparator.comparingLong(SpillGroup::firstSequence))
            .filter(group -> group.firstSequence() < sequence);
    if (oldest.isPresent() && !spill.isTakingPage() && !hasFailed) {
      spill.takePage(oldest.get(), page, out);
    }
    return oldest.isPresent() || spill.firstUnsent() < sequence;
  }

  private void deferEntries(boolean isNewInterval, Effects out) {
    if (heldBack.isReached(lanes.heldBack().size())) {
      defer(lanes.heldBack(), _ -> true, Integer.MAX_VALUE, out);
      heldBack.onScanned(lanes.heldBack().size());
    }
    // Entries that stayed in memory would overtake older ones in the spill when the peer returns.
    boolean followsSpill =
        isNewInterval
            && lanes.waitingCount() > 0
            && spill.groups().stream().anyMatch(group -> !group.holders().isEmpty());
    if (waiting.isReached(lanes.waitingCount()) || followsSpill) {
      defer(
          lanes.waiting(),
          it -> it.receipt.custody() > 0 && !queue.canProceed(it.receipt),
          Integer.MAX_VALUE,
          out);
      waiting.onScanned(lanes.waitingCount());
    }
    // A slow peer takes the oldest entries first, so the newest ones make room.
    int target = window - window / 4;
    if (surplus.isReached(Math.max(0, entries.copied() - target))) {
      defer(
          entries.values().reversed(),
          it -> it.receipt.custody() > 0 && it.phase != Entry.Phase.CONFIRMING,
          entries.copied() - target,
          out);
      surplus.onScanned(entries.copied() - target);
    }
  }

  private void defer(Collection<Entry> candidates, Predicate<Entry> isMeant, int max, Effects out) {
    Set<TxId> requested = new LinkedHashSet<>();
    spill.forEachRequested(requested::add);
    List<Entry> leaving =
        candidates.stream()
            .filter(isMeant.and(Entry::isDeferrable))
            .filter(it -> !isAwaited.test(it.id) && !requested.contains(it.id))
            .limit(max)
            .toList();
    List<OutboxRow> rows = new ArrayList<>(leaving.size());
    for (Entry entry : leaving) {
      rows.add(queue.defer(entry));
    }
    if (!rows.isEmpty()) {
      spill.defer(rows, out);
    }
  }

  private void takePage(Effects out) {
    if (wantsUnsent()) {
      for (SpillGroup group : spill.groups()) {
        if (group.holders().isEmpty()) {
          spill.takePage(group, page, out);
          return;
        }
      }
    }
    if (isSearchDue && entries.copied() <= window / 2) {
      for (SpillGroup group : spill.groups()) {
        if (!group.holders().isEmpty() && takeCopied(group, out)) {
          return;
        }
      }
      isSearchDue = false;
    }
  }

  /** Half a window is more than may be in flight, so the line is busy while a page is read. */
  private boolean wantsUnsent() {
    return spill.firstUnsent() < Long.MAX_VALUE
        && lanes.unsent() <= window / 2
        && queue.unsentInWindow() + page <= window
        && !peers.reachable().isEmpty();
  }

  private boolean takeCopied(SpillGroup group, Effects out) {
    Holders holders = queue.holdersOf(group);
    boolean hasCustody = queue.isHeldByEnough(holders);
    if (hasCustody ? releaseBudget <= 0 : !queue.canProceed(holders)) {
      return false;
    }
    releaseBudget -= hasCustody ? page : 0;
    spill.takePage(group, page, out);
    return true;
  }
}
