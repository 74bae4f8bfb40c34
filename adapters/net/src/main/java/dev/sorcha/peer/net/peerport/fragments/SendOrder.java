package dev.sorcha.peer.net.peerport.fragments;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Holds the waiting messages of a link, and decides which lane has the next turn. Priority gets
 * three quarters of the line while others wait, and ordinary messages three quarters of the rest.
 * Any thread may add a message, but only the writing thread takes turns.
 *
 * <p>Invariants: each lane keeps its order. Bulk never overtakes an ordinary message, which may be
 * its manifest or its page. A barrier and a priority message never overtake each other.
 */
public final class SendOrder<T> {

  /**
   * A message to write.
   *
   * @param number its place in the order of arrival
   */
  public record Waiting<T>(long number, Lane lane, T message) {}

  /** Divides the line between a favoured side and the rest, as deficit round robin does. */
  private static final class Share {
    private static final int WEIGHT = 3;

    /** Lets a few short frames pass together. */
    private static final int BURST_BYTES = 4 << 10;

    private long credit = BURST_BYTES;

    boolean isFavouredNext() {
      return credit > 0;
    }

    void onFavouredSent(long bytes, boolean doOthersWait) {
      credit = doOthersWait ? credit - bytes : BURST_BYTES;
    }

    void onOtherSent(long bytes) {
      credit = Math.min(credit + WEIGHT * bytes, Math.max(BURST_BYTES, WEIGHT * bytes));
    }
  }

  private final Queue<Waiting<T>> priority = new ConcurrentLinkedQueue<>();
  private final Queue<Waiting<T>> ordinary = new ConcurrentLinkedQueue<>();
  private final Queue<Waiting<T>> bulk = new ConcurrentLinkedQueue<>();

  /** The numbers of the ordinary messages that are barriers. */
  private final Queue<Long> barriers = new ConcurrentLinkedQueue<>();

  private final AtomicLong numbers = new AtomicLong();
  private final Share priorityShare = new Share();
  private final Share ordinaryShare = new Share();

  public void add(Lane lane, T message) {
    queueOf(lane).add(new Waiting<>(numbers.incrementAndGet(), lane, message));
  }

  /** The lock keeps the barriers in the same order in both queues. */
  public synchronized void addBarrier(T message) {
    long number = numbers.incrementAndGet();
    barriers.add(number);
    ordinary.add(new Waiting<>(number, Lane.ORDINARY, message));
  }

  /**
   * Returns the message whose turn it is, without removing it.
   *
   * @param hasBulkShare false to let bulk wait until no ordinary message does
   */
  public @Nullable Waiting<T> peek(boolean hasBulkShare) {
    // Each queue is read before the one that it must not overtake, because others may be adding.
    Waiting<T> firstBulk = bulk.peek();
    Waiting<T> other = ordinary.peek();
    Waiting<T> favoured = priority.peek();
    Long barrier = barriers.peek();
    if (other == null
        || (hasBulkShare && !ordinaryShare.isFavouredNext() && isBefore(firstBulk, other))) {
      other = firstBulk;
    }
    if (favoured == null || (barrier != null && barrier < favoured.number())) {
      return other;
    }
    return other == null || isBarrier(other) || priorityShare.isFavouredNext() ? favoured : other;
  }

  private boolean isBefore(@Nullable Waiting<T> one, @Nullable Waiting<T> other) {
    return one != null && (other == null || one.number() < other.number());
  }

  private boolean isBarrier(Waiting<T> first) {
    Long barrier = barriers.peek();
    return barrier != null && barrier == first.number();
  }

  /** Removes the message that {@link #peek} has returned. */
  public void remove(Waiting<T> first) {
    queueOf(first.lane()).remove();
    if (isBarrier(first)) {
      barriers.remove();
    }
  }

  /** A lane has used so many bytes of the line. */
  public void onSent(Lane lane, long bytes) {
    if (lane == Lane.PRIORITY) {
      priorityShare.onFavouredSent(bytes, has(Lane.ORDINARY) || has(Lane.BULK));
      return;
    }
    priorityShare.onOtherSent(bytes);
    if (lane == Lane.ORDINARY) {
      ordinaryShare.onFavouredSent(bytes, isBefore(bulk.peek(), ordinary.peek()));
    } else {
      ordinaryShare.onOtherSent(bytes);
    }
  }

  public boolean has(Lane lane) {
    return !queueOf(lane).isEmpty();
  }

  public boolean isEmpty() {
    return priority.isEmpty() && ordinary.isEmpty() && bulk.isEmpty();
  }

  public void discardAll(Consumer<T> onDiscarded) {
    barriers.clear();
    for (Lane lane : Lane.values()) {
      for (Waiting<T> next = queueOf(lane).poll(); next != null; next = queueOf(lane).poll()) {
        onDiscarded.accept(next.message());
      }
    }
  }

  private Queue<Waiting<T>> queueOf(Lane lane) {
    return switch (lane) {
      case PRIORITY -> priority;
      case ORDINARY -> ordinary;
      case BULK -> bulk;
    };
  }
}
