package dev.sorcha.peer.api.grpc;

import dev.sorcha.peer.api.service.BodyMemory;
import dev.sorcha.peer.api.service.SharedBudget;
import dev.sorcha.peer.core.boundary.Frame;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends bodies above 1 MiB to subscribers that have not asked for parts. The transport keeps such a
 * body until the subscriber has read it, so it counts towards that application's memory.
 */
final class WholeDeliveries {

  private static final Logger log = LoggerFactory.getLogger(WholeDeliveries.class);

  /** Two transactions of the default maximum size. */
  private static final int MIN_TRANSACTION_BYTES = 20 << 20;

  /** How often a waiting delivery looks for stalled uploads, whose memory it can take. */
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

  private final BodyMemory memory;
  private final SharedBudget transactions;

  /** A body is in memory twice while the transport copies it, so bodies take turns. */
  private final Object copying = new Object();

  /** Returns when the subscriber has read what was written. */
  interface Reading {
    void await() throws InterruptedException;
  }

  private interface Attempt {
    boolean acquire(Duration timeout) throws InterruptedException;
  }

  WholeDeliveries(BodyMemory memory) {
    this.memory = memory;

    this.transactions =
        new SharedBudget(
            Math.max(MIN_TRANSACTION_BYTES, (long) memory.maxBodyBytes() + Frame.MAX_WHOLE),
            BodyMemory.RESERVE_BYTES);
  }

  /** Returns the part of the memory that whole transactions may take. */
  SharedBudget transactions() {
    return transactions;
  }

  /** Like {@link #send}, within {@link #transactions}. */
  void sendTransaction(String application, int bytes, Runnable write, Reading reading)
      throws InterruptedException {
    try (SharedBudget.Lease lease = transactions.lease(application)) {
      await(application, time -> lease.tryAcquire(Math.min(bytes, transactions.share()), time));
      send(application, bytes, write, reading);
    }
  }

  /**
   * Waits for memory, and holds it until the body has been read. Slow subscribers take turns, so
   * the wait lasts as long as the call: its deadline or cancellation interrupts the thread.
   *
   * @param write loads the body and passes it to the transport
   */
  void send(String application, int bytes, Runnable write, Reading reading)
      throws InterruptedException {
    try (SharedBudget.Lease lease = memory.lease(application)) {
      // A body can exceed the limit if the maximum size was lowered after its arrival.
      await(application, time -> memory.tryAcquire(lease, Math.min(bytes, memory.limit()), time));
      synchronized (copying) {
        write.run();
      }
      reading.await();
    }
  }

  private void await(String application, Attempt attempt) throws InterruptedException {
    for (long seconds = 1; !attempt.acquire(RETRY_INTERVAL); seconds++) {
      if (seconds % CallMemory.STALLED_SECONDS == 0) {
        log.warn(
            "a delivery to {} is waiting, because other calls hold the memory for large bodies;"
                + " stop the gRPC subscribers that do not read, or subscribe with in_parts",
            application);
      }
    }
  }
}
