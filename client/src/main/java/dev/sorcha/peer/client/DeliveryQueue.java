package dev.sorcha.peer.client;

import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * The deliveries that a consumer has received and not yet handled.
 *
 * <p>An exclusive consumer keeps the order, so a failed delivery holds up those behind it. A shared
 * consumer goes on with the others. It also forgets a delivery when its acknowledgement timeout is
 * over, because the node has then given it to the next free worker.
 */
final class DeliveryQueue {

  /** The reader pauses while this many bytes wait for their first attempt. */
  private static final long MAX_BYTES = 4 << 20;

  /** The limit of forgotten deliveries whose failures are remembered. It is the node's window. */
  private static final int MAX_REMEMBERED = 4_096;

  private final boolean shared;
  private final long ackTimeoutNanos;
  private final Map<Long, Entry> entries = new LinkedHashMap<>();
  private final Map<Long, Failures> remembered = new LinkedHashMap<>();
  private long untriedBytes;
  private Optional<Work> pendingGap = Optional.empty();
  private boolean closed;

  /** The failed attempts at one delivery. Only the handler's thread changes them. */
  static final class Failures {
    int all;
    int counted;
  }

  /** Something for the handler's thread. */
  sealed interface Work {}

  /** A gap that no message follows yet. */
  record PendingGap(Gap gap) implements Work {}

  /** A delivery and its attempts. */
  static final class Entry implements Work {
    final Delivery delivery;
    final Failures failures;
    private long receivedNanos = System.nanoTime();
    private long dueNanos = receivedNanos;
    private boolean tried;
    private volatile boolean dropped;

    /**
     * Whether an operator has moved the subscriber, so that the handler's result does not count.
     */
    boolean isDropped() {
      return dropped;
    }

    private Entry(Delivery delivery, Failures failures) {
      this.delivery = delivery;
      this.failures = failures;
    }
  }

  DeliveryQueue(NodeCalls.Query query) {
    this.shared = query.isShared();
    this.ackTimeoutNanos = query.ackTimeout().toNanos();
  }

  /**
   * Waits until the reader may fetch more deliveries. Returns false on a timeout or once closed.
   */
  synchronized boolean awaitRoom(Duration timeout) throws InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (!closed && (shared ? untriedBytes >= MAX_BYTES : !entries.isEmpty())) {
      long left = deadline - System.nanoTime();
      if (left <= 0) {
        return false;
      }
      TimeUnit.NANOSECONDS.timedWait(this, left);
    }
    return !closed;
  }

  synchronized void add(List<Delivery> deliveries) {
    for (Delivery delivery : deliveries) {
      Entry known = entries.get(delivery.sequence());
      if (known != null && known.delivery.rewoundAt() != delivery.rewoundAt()) {
        // The subscriber was rewound between two streams, so only the new copy can be acknowledged.
        drop(known);
        known = null;
      }
      if (known == null) {
        Failures earlier = remembered.remove(delivery.sequence());
        entries.put(
            delivery.sequence(), new Entry(delivery, earlier == null ? new Failures() : earlier));
        untriedBytes += delivery.bytes().length;
      } else {
        known.receivedNanos = System.nanoTime();
      }
    }
    notifyAll();
  }

  synchronized boolean hasRetry() {
    return entries.values().stream().anyMatch(entry -> entry.delivery.isRetry());
  }

  synchronized void addGap(Gap gap) {
    pendingGap = Optional.of(new PendingGap(gap));
    notifyAll();
  }

  /** Whether a shared delivery has used more than a tenth of its timeout by waiting here. */
  synchronized boolean needsMoreTime(Entry entry) {
    return shared && System.nanoTime() - entry.receivedNanos > ackTimeoutNanos / 10;
  }

  /** Waits for a gap, or the next delivery that is due; empty once the inbox is closed. */
  synchronized Optional<Work> take() throws InterruptedException {
    while (!closed) {
      if (pendingGap.isPresent()) {
        Optional<Work> gap = pendingGap;
        pendingGap = Optional.empty();
        return gap;
      }
      long now = System.nanoTime();
      long waitNanos = Long.MAX_VALUE;
      for (Iterator<Entry> all = entries.values().iterator(); all.hasNext(); ) {
        Entry entry = all.next();
        if (shared && now - entry.receivedNanos > ackTimeoutNanos) {
          all.remove();
          forget(entry);
        } else if (entry.dueNanos - now <= 0) {
          markTried(entry);
          return Optional.of(entry);
        } else {
          waitNanos = Math.min(waitNanos, entry.dueNanos - now);
          if (!shared) {
            break;
          }
        }
      }
      TimeUnit.NANOSECONDS.timedWait(this, waitNanos);
    }
    return Optional.empty();
  }

  private void markTried(Entry entry) {
    if (!entry.tried) {
      entry.tried = true;
      boolean wasFull = untriedBytes >= MAX_BYTES;
      untriedBytes -= entry.delivery.bytes().length;
      if (wasFull) {
        notifyAll();
      }
    }
  }

  private void forget(Entry entry) {
    markTried(entry);
    if (entry.failures.all > 0) {
      remembered.put(entry.delivery.sequence(), entry.failures);
    }
    if (remembered.size() > MAX_REMEMBERED) {
      remembered.remove(remembered.keySet().iterator().next());
    }
  }

  /** Schedules another attempt, unless the node has sent the delivery again meanwhile. */
  synchronized void retryAfter(Entry entry, Duration delay) {
    if (entry.dropped) {
      return;
    }
    entry.dueNanos = System.nanoTime() + delay.toNanos();
    entries.putIfAbsent(entry.delivery.sequence(), entry);
    notifyAll();
  }

  /** Removes a delivery that goes back to the node, and remembers its failures. */
  synchronized void release(Entry entry) {
    entries.remove(entry.delivery.sequence(), entry);
    forget(entry);
  }

  synchronized void remove(Entry entry) {
    entries.remove(entry.delivery.sequence(), entry);
    if (entries.isEmpty()) {
      notifyAll();
    }
  }

  /** Drops a delivery that needs no further attempt. */
  synchronized void drop(Entry entry) {
    entry.dropped = true;
    markTried(entry);
    entries.remove(entry.delivery.sequence(), entry);
    notifyAll();
  }

  /** Runs an action and then drops all deliveries, unless this one has left the queue. */
  synchronized void dropAllIfHeldBy(Entry entry, Runnable first) {
    if (entries.containsValue(entry)) {
      first.run();
      dropAll();
    }
  }

  /** Drops all deliveries, because the node will send others. */
  synchronized void dropAll() {
    List.copyOf(entries.values()).forEach(this::drop);
    remembered.clear();
  }

  synchronized void close() {
    closed = true;
    notifyAll();
  }
}
