package dev.sorcha.peer.base.memory;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.AbstractQueuedLongSynchronizer;

/**
 * A number of bytes that several holders share, each through its own {@link Lease}. The budget only
 * counts. Its users decide what happens at the limit: they refuse, wait, or evict a holder.
 *
 * <p>The budget and its leases are thread-safe.
 */
public final class ByteBudget {

  private final long limit;
  private final Counter counter = new Counter();

  /** Creates a budget of {@code limit} bytes. */
  public ByteBudget(long limit) {
    this.limit = checked(limit);
  }

  /** Returns the limit in bytes. */
  public long limit() {
    return limit;
  }

  /** Returns the bytes of all leases. Only {@link Lease#resize} can take them above the limit. */
  public long held() {
    return counter.held();
  }

  /** Returns an empty lease. */
  public Lease lease() {
    return new Lease();
  }

  private static long checked(long bytes) {
    if (bytes < 0) {
      throw new IllegalArgumentException("bytes: " + bytes + " (expected: at least 0)");
    }
    return bytes;
  }

  /** The bytes of one holder. A lease can be closed more than once, and used again afterwards. */
  public final class Lease implements AutoCloseable {

    private final AtomicLong bytes = new AtomicLong();

    private Lease() {}

    /** Returns the bytes that this lease holds. */
    public long bytes() {
      return bytes.get();
    }

    /** Adds bytes if they fit now, even ahead of waiting threads. Returns whether it did. */
    public boolean tryAcquire(long more) {
      return record(counter.addIfFits(checked(more)), more);
    }

    /**
     * Waits until the bytes fit, and adds them. Threads are served in the order of their arrival,
     * so small requests cannot starve a large one.
     *
     * @return false if the timeout expired first
     */
    public boolean tryAcquire(long more, Duration timeout) throws InterruptedException {
      return record(counter.tryAcquireSharedNanos(checked(more), timeout.toNanos()), more);
    }

    private boolean record(boolean acquired, long more) {
      if (acquired) {
        bytes.addAndGet(more);
      }
      return acquired;
    }

    /** Sets the size whatever the limit: to return bytes, or to count memory that is in use. */
    public void resize(long size) {
      long released = bytes.getAndSet(checked(size)) - size;
      if (released != 0) {
        counter.releaseShared(released);
      }
    }

    /** Returns all bytes to the budget. */
    @Override
    public void close() {
      resize(0);
    }
  }

  /** A fair semaphore with 64 bits, whose state is the number of bytes held. */
  @SuppressWarnings("serial")
  private final class Counter extends AbstractQueuedLongSynchronizer {

    long held() {
      return getState();
    }

    boolean addIfFits(long bytes) {
      for (long held = getState(); bytes <= limit - held; held = getState()) {
        if (compareAndSetState(held, held + bytes)) {
          return true;
        }
      }
      return false;
    }

    @Override
    protected long tryAcquireShared(long bytes) {
      return !hasQueuedPredecessors() && addIfFits(bytes) ? 1 : -1;
    }

    @Override
    protected boolean tryReleaseShared(long bytes) {
      long held = getState();
      while (!compareAndSetState(held, held - bytes)) {
        held = getState();
      }
      return bytes > 0;
    }
  }
}
