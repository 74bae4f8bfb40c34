package dev.sorcha.peer.api.service;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * An amount, such as bytes of memory, that no single application can use up. Each may hold up to a
 * share, and all together the share plus a reserve. The budget and its leases are thread-safe.
 */
public final class SharedBudget {

  private final long share;
  private final long total;

  /** Only the applications that hold something. */
  private final Map<String, Long> holders = new HashMap<>();

  /** One lease for each waiting thread, in the order of arrival. */
  private final List<Lease> waiting = new ArrayList<>();

  private long held;

  public SharedBudget(long share, long reserve) {
    this.share = share;
    this.total = share + reserve;
  }

  /** Returns the most that one application may hold. */
  public long share() {
    return share;
  }

  /** Returns what all applications hold. */
  public synchronized long held() {
    return held;
  }

  /** Returns an empty lease for the application with this token name. */
  public Lease lease(String application) {
    return new Lease(application);
  }

  /** What one request holds. It can be closed more than once, and used again afterwards. */
  public final class Lease implements AutoCloseable {

    private final String application;
    private final AtomicLong amount = new AtomicLong();

    private Lease(String application) {
      this.application = application;
    }

    public String application() {
      return application;
    }

    public long amount() {
      return amount.get();
    }

    /** Whether its application may hold that much more, if the others leave room for it. */
    public boolean isWithinShare(long more) {
      synchronized (SharedBudget.this) {
        return holders.getOrDefault(application, 0L) + more <= share;
      }
    }

    /** Adds an amount if it fits now, even ahead of waiting threads. Returns whether it did. */
    public boolean tryAcquire(long more) {
      synchronized (SharedBudget.this) {
        boolean fits = held + more <= total && isWithinShare(more);
        if (fits) {
          add(more);
        }
        return fits;
      }
    }

    /**
     * Waits until an amount fits, and adds it. An application's threads are served in the order of
     * their arrival, and never queue behind those of another.
     *
     * @return false if the timeout expired first
     */
    public boolean tryAcquire(long more, Duration timeout) throws InterruptedException {
      long deadline = System.nanoTime() + timeout.toNanos();
      synchronized (SharedBudget.this) {
        waiting.add(this);
        try {
          while (!isNext() || !tryAcquire(more)) {
            long left = deadline - System.nanoTime();
            if (left <= 0) {
              return false;
            }
            TimeUnit.NANOSECONDS.timedWait(SharedBudget.this, left);
          }
          return true;
        } finally {
          waiting.remove(this);
          SharedBudget.this.notifyAll();
        }
      }
    }

    private boolean isNext() {
      return equals(
          waiting.stream()
              .filter(it -> it.application.equals(application))
              .findFirst()
              .orElseThrow());
    }

    private void add(long change) {
      amount.addAndGet(change);
      held += change;
      holders.merge(application, change, Long::sum);
      holders.remove(application, 0L);
    }

    /** Returns to the budget what it holds above a maximum. */
    public void shrinkTo(long max) {
      // Most calls are small and hold nothing, so they need not take the lock.
      if (amount() > max) {
        synchronized (SharedBudget.this) {
          add(Math.min(0, max - amount()));
          SharedBudget.this.notifyAll();
        }
      }
    }

    @Override
    public void close() {
      shrinkTo(0);
    }
  }
}
