package dev.sorcha.peer.api.service;

import java.time.Duration;

/**
 * The memory that both APIs share for bodies above {@value #SMALL} bytes, whether they arrive or
 * are read, and for imports and sketches. The limits on connections and calls bound smaller bodies.
 */
public final class BodyMemory {

  public static final int SMALL = 16 << 10;

  /** The longest wait for memory, which is shorter than the timeout of an idle connection. */
  public static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** Enough for two transactions of the default maximum size. */
  private static final int MIN_BYTES = 24 << 20;

  /** What is left when one application holds all it may: a body of the default maximum size. */
  public static final int RESERVE_BYTES = 12 << 20;

  private final int maxBodyBytes;
  private final SharedBudget budget;
  private volatile Runnable onPressure = () -> {};

  public BodyMemory(int maxBodyBytes) {
    this.maxBodyBytes = maxBodyBytes;
    this.budget = new SharedBudget(Math.max(MIN_BYTES, 2L * maxBodyBytes), RESERVE_BYTES);
  }

  /** Returns the size of the largest transaction that the node accepts. */
  public int maxBodyBytes() {
    return maxBodyBytes;
  }

  public long used() {
    return budget.held();
  }

  /** Returns the most that one application may hold. */
  public long limit() {
    return budget.share();
  }

  /** Returns an empty lease. */
  public SharedBudget.Lease lease(String application) {
    return budget.lease(application);
  }

  /** Sets the action that evicts stalled holders before a caller waits. */
  public void onPressure(Runnable evict) {
    onPressure = evict;
  }

  /** Adds bytes to a lease. Returns false if the timeout expired first. */
  public boolean tryAcquire(SharedBudget.Lease lease, long bytes, Duration timeout)
      throws InterruptedException {
    if (lease.tryAcquire(bytes)) {
      return true;
    }
    onPressure.run();
    return lease.tryAcquire(bytes, timeout);
  }

  /**
   * Empties a lease, and then waits for a new amount.
   *
   * @throws ApiException with BUSY if there is not enough memory in time
   */
  public void reserve(SharedBudget.Lease lease, long bytes) {
    lease.close();
    try {
      if (!tryAcquire(lease, bytes, TIMEOUT)) {
        throw new ApiException(ErrorCode.BUSY, "no memory for this request at the moment");
      }
    } catch (InterruptedException stopping) {
      throw ApiException.interrupted();
    }
  }
}
