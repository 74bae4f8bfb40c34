package dev.sorcha.peer.api.service.publishing;

import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.BodyMemory;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.api.service.SharedBudget;
import dev.sorcha.peer.core.boundary.Frame;

/**
 * One API's share of {@link BodyMemory}, for bodies of up to 1 MiB that applications send and read.
 * When it is used up, further callers wait, and the node does not read from them.
 */
public final class BodyQuota {

  /** Half of an application's memory, so that one API cannot block the other. */
  public static final int MAX_BYTES = 12 << 20;

  private static final int RESERVE_BYTES = 4 << 20;

  private static final Reservation NOTHING = () -> {};

  private final SharedBudget budget = new SharedBudget(MAX_BYTES, RESERVE_BYTES);
  private final BodyMemory memory;

  BodyQuota(BodyMemory memory) {
    this.memory = memory;
  }

  /** Reserved memory. Any thread may release it, also more than once. */
  public interface Reservation extends AutoCloseable {
    @Override
    void close();
  }

  public long used() {
    return budget.held();
  }

  /**
   * Waits for the memory of a body. A small body needs none.
   *
   * @param expectedBytes the size of the body, or 0 or less if it is unknown
   * @throws ApiException with BUSY if there is not enough memory in time
   */
  public Reservation reserve(String application, long expectedBytes) {
    long bytes = expectedBytes <= 0 ? Frame.MAX_WHOLE : Math.min(expectedBytes, Frame.MAX_WHOLE);
    if (bytes <= BodyMemory.SMALL) {
      return NOTHING;
    }
    SharedBudget.Lease own = budget.lease(application);
    SharedBudget.Lease shared = memory.lease(application);
    try {
      if (own.tryAcquire(bytes, BodyMemory.TIMEOUT)
          && memory.tryAcquire(shared, bytes, BodyMemory.TIMEOUT)) {
        return () -> {
          shared.close();
          own.close();
        };
      }
    } catch (InterruptedException stopping) {
      throw ApiException.interrupted();
    } finally {
      if (shared.amount() == 0) {
        own.close();
      }
    }
    throw new ApiException(ErrorCode.BUSY, "no memory for a further body at the moment");
  }
}
