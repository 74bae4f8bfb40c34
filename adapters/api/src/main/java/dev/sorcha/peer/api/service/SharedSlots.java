package dev.sorcha.peer.api.service;

import dev.sorcha.peer.base.facts.ShareOwner;
import dev.sorcha.peer.base.facts.SharedLimit;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Slots for concurrent work under a {@link SharedLimit}. An application's threads get them in the
 * order of their arrival, and never queue behind those of another. Thread-safe.
 */
public final class SharedSlots {

  private final SharedLimit limit;
  private final ReentrantLock lock = new ReentrantLock();

  /** Only the applications that hold a slot. */
  private final Map<String, Long> used = new HashMap<>();

  /** Only the applications that wait, with an entry for each of their threads. */
  private final Map<ShareOwner, Deque<Waiting>> queues = new LinkedHashMap<>();

  private final class Waiting {
    private final long sinceNanos = System.nanoTime();
    private final Condition served = lock.newCondition();
    private boolean hasSlot;
  }

  public SharedSlots(SharedLimit limit) {
    this.limit = limit;
  }

  /** Waits for a slot, which the caller must {@link #release}. Returns false after the timeout. */
  public boolean tryAcquire(ShareOwner owner, Duration timeout) throws InterruptedException {
    lock.lock();
    try {
      // A free slot goes to a waiting thread at once, so this overtakes none.
      return take(owner) || (timeout.isPositive() && await(owner, timeout.toNanos()));
    } finally {
      lock.unlock();
    }
  }

  private boolean take(ShareOwner owner) {
    boolean isFree = limit.admits(owner, used);
    if (isFree) {
      used.merge(owner.name(), 1L, Long::sum);
    }
    return isFree;
  }

  private boolean await(ShareOwner owner, long nanos) throws InterruptedException {
    Waiting waiting = new Waiting();
    Deque<Waiting> queue = queues.computeIfAbsent(owner, _ -> new ArrayDeque<>());
    queue.addLast(waiting);
    try {
      for (long left = nanos; !waiting.hasSlot && left > 0; ) {
        left = waiting.served.awaitNanos(left);
      }
      return waiting.hasSlot;
    } catch (InterruptedException stopping) {
      if (waiting.hasSlot) {
        release(owner);
      }
      throw stopping;
    } finally {
      if (!waiting.hasSlot && queue.remove(waiting) && queue.isEmpty()) {
        queues.remove(owner);
      }
    }
  }

  /** Returns a slot. Any thread may call this. */
  public void release(ShareOwner owner) {
    lock.lock();
    try {
      used.computeIfPresent(owner.name(), (_, count) -> count == 1 ? null : count - 1);
      queues.forEach(this::serve);
      queues.values().removeIf(Deque::isEmpty);
    } finally {
      lock.unlock();
    }
  }

  private void serve(ShareOwner owner, Deque<Waiting> queue) {
    while (!queue.isEmpty() && take(owner)) {
      Waiting first = queue.removeFirst();
      first.hasSlot = true;
      first.served.signal();
    }
  }

  /** Returns for how long the first thread of an application has waited, or zero if none waits. */
  public Duration longestWait(ShareOwner owner) {
    lock.lock();
    try {
      Deque<Waiting> queue = queues.get(owner);
      return Duration.ofNanos(queue == null ? 0 : System.nanoTime() - queue.getFirst().sinceNanos);
    } finally {
      lock.unlock();
    }
  }
}
