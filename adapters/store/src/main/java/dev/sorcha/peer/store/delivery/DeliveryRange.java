package dev.sorcha.peer.store.delivery;

import java.time.Duration;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The range of the delivery log, for readers that wait for the next delivery. Waiting uses no
 * thread of the store; virtual threads may do it.
 */
public final class DeliveryRange {

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition moved = lock.newCondition();
  private volatile long last;
  private volatile long first = 1;
  private boolean closed;

  /** The newest sequence on disk; 0 before the first. */
  public long last() {
    return last;
  }

  /** The lowest sequence from which on nothing is missing. */
  public long first() {
    return first;
  }

  /**
   * Called when the commit of this sequence has returned, and with the last one found at a start.
   */
  public void advanceTo(long newest) {
    lock.lock();
    try {
      last = Math.max(last, newest);
      moved.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Called when rows up to this sequence were pruned or are about to be. Only one thread calls it.
   */
  public void prunedThrough(long sequence) {
    first = Math.max(first, sequence + 1);
  }

  /**
   * Waits for a delivery after the cursor. Returns false if the time ends or the store closes
   * first.
   */
  public boolean awaitAfter(long cursor, Duration timeout) throws InterruptedException {
    lock.lockInterruptibly();
    try {
      long nanos = timeout.toNanos();
      while (last <= cursor && !closed && nanos > 0) {
        nanos = moved.awaitNanos(nanos);
      }
      return last > cursor;
    } finally {
      lock.unlock();
    }
  }

  /** Wakes all readers. */
  public void close() {
    lock.lock();
    try {
      closed = true;
      moved.signalAll();
    } finally {
      lock.unlock();
    }
  }
}
