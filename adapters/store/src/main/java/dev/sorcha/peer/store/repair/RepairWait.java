package dev.sorcha.peer.store.repair;

import dev.sorcha.peer.base.facts.Gap;
import dev.sorcha.peer.base.facts.KnownGaps;
import dev.sorcha.peer.store.delivery.Gaps;
import dev.sorcha.peer.store.log.Damage;
import dev.sorcha.peer.store.log.LogRecord;
import dev.sorcha.peer.store.log.SegmentEntry;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * What readers see of damage: a gap, at which they first wait. The wait begins again with new
 * damage and with each progress of the repair, and ends early if no peer can help. Thread-safe.
 */
public final class RepairWait implements Damage.Listener {

  private final Gaps gaps;
  private final Duration wait;
  private final LongSupplier nanos;
  private final Runnable wakeStore;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private volatile long untilNanos;
  private final AtomicLong changes = new AtomicLong();

  public RepairWait(Gaps gaps, Duration wait, LongSupplier nanos, Runnable wakeStore) {
    this.gaps = gaps;
    this.wait = wait;
    this.nanos = nanos;
    this.wakeStore = wakeStore;
    this.untilNanos = nanos.getAsLong();
  }

  @Override
  public void onDamaged(SegmentEntry entry) {
    untilNanos = nanos.getAsLong() + wait.toNanos();
    if (!entry.is(LogRecord.RETURNED)) {
      gaps.add(entry.position() - 1, entry.position(), Gap.Cause.DAMAGED, wait);
    }
    wakeStore.run();
  }

  @Override
  public void onCleared(long position) {
    gaps.remove(position - 1, position);
    signal();
  }

  /** Many gaps are merged into wider ones, of which single repairs leave remains. */
  @Override
  public void onAllCleared() {
    gaps.remove(0, Long.MAX_VALUE);
  }

  /** The gaps that damage has caused, in this run or an earlier one. */
  List<Gap> recorded() {
    return gaps.known().all().stream()
        .map(KnownGaps.Entry::gap)
        .filter(gap -> gap.cause() == Gap.Cause.DAMAGED)
        .toList();
  }

  /** Lets readers wait for the full time again. Store thread only. */
  void extend() {
    waitFor(wait);
  }

  /** Tells readers of the gaps now. Store thread only. */
  public void end() {
    if (untilNanos - nanos.getAsLong() > 0) {
      waitFor(Duration.ZERO);
      signal();
    }
  }

  /** Releases the threads that wait, because the store closes. */
  public void close() {
    untilNanos = nanos.getAsLong();
    signal();
  }

  private void waitFor(Duration time) {
    untilNanos = nanos.getAsLong() + time.toNanos();
    recorded().forEach(gap -> gaps.add(gap.after(), gap.through(), gap.cause(), time));
  }

  private void signal() {
    lock.lock();
    try {
      changes.incrementAndGet();
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Waits for a repair, but no longer than the configured time; returns whether it took position.
   */
  public boolean await(BooleanSupplier isRepaired) throws InterruptedException {
    long limit = nanos.getAsLong() + wait.toNanos();
    while (true) {
      // The condition takes the lock of the damage, so it must be tested without this one.
      long seen = changes.get();
      if (isRepaired.getAsBoolean()) {
        return true;
      }
      long now = nanos.getAsLong();
      long left = Math.min(untilNanos - now, limit - now);
      lock.lockInterruptibly();
      try {
        if (left <= 0 || (seen == changes.get() && changed.awaitNanos(left) <= 0)) {
          return false;
        }
      } finally {
        lock.unlock();
      }
    }
  }
}
