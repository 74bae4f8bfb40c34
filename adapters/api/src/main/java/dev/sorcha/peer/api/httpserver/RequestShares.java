package dev.sorcha.peer.api.httpserver;

import dev.sorcha.peer.api.service.SharedSlots;
import dev.sorcha.peer.api.service.publishing.CopyWait;
import dev.sorcha.peer.base.facts.ShareOwner;
import dev.sorcha.peer.base.facts.SharedLimit;
import java.time.Duration;
import java.util.concurrent.Semaphore;

/**
 * Limits the open requests of each application, because each of them occupies a connection.
 *
 * <p>A request beyond the limit waits for its turn, and keeps its connection meanwhile. Only
 * {@value #MAX_QUEUED} may wait for long, so some connections always become free for others.
 */
final class RequestShares {

  static final SharedLimit LIMIT = new SharedLimit(HttpListener.MAX_REQUESTS, 32, 32);

  static final int MAX_QUEUED = 128;

  /** Outlasts a wait for copies, and ends before the connection counts as idle. */
  private static final Duration QUEUE_TIMEOUT = Duration.ofSeconds(CopyWait.MAX_SECONDS + 5);

  /** Lets a burst of quick requests pass, however large it is. A guess. */
  private static final Duration BURST_TIMEOUT = Duration.ofSeconds(3);

  private final SharedSlots slots = new SharedSlots(LIMIT);
  private final Semaphore queue = new Semaphore(MAX_QUEUED);

  /** Takes a slot if the application has one free. */
  boolean tryEnter(ShareOwner owner) throws InterruptedException {
    return slots.tryAcquire(owner, Duration.ZERO);
  }

  /** Waits for a slot, and returns false if the request must be refused. */
  boolean awaitTurn(ShareOwner owner) throws InterruptedException {
    if (!queue.tryAcquire()) {
      // Behind slow requests, the wait would only hold up the connections that follow.
      return slots.longestWait(owner).compareTo(BURST_TIMEOUT) < 0
          && slots.tryAcquire(owner, BURST_TIMEOUT);
    }
    try {
      return slots.tryAcquire(owner, QUEUE_TIMEOUT);
    } finally {
      queue.release();
    }
  }

  void leave(ShareOwner owner) {
    slots.release(owner);
  }
}
