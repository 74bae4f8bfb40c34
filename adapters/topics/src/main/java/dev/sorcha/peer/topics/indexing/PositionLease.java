package dev.sorcha.peer.topics.indexing;

import dev.sorcha.peer.store.engine.SubscriberStore;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The positions that the index may give out. The store records their end before they are used, so
 * an index that is lost, or has lost its end in a crash, continues beyond every cursor.
 */
public final class PositionLease {

  private static final long AHEAD = 1_000_000;

  private final SubscriberStore store;
  private final Runnable onChanged;
  private volatile long through;
  private CompletableFuture<?> saving = CompletableFuture.completedFuture(true);

  /** Whether the recorded end may lie beyond the last position. */
  private boolean isTaken;

  private OptionalLong retryAt = OptionalLong.empty();

  public PositionLease(SubscriberStore store, Runnable onChanged) {
    this.store = store;
    this.onChanged = onChanged;
  }

  /** Whether positions up to this one may be used. It extends the lease in good time. */
  boolean covers(long position, long nanos) {
    boolean mayAsk =
        saving.isDone()
            && (!saving.isCompletedExceptionally() || nanos - retryAt.orElse(nanos) >= 0);
    if (mayAsk && position + AHEAD / 2 > through) {
      long end = position + AHEAD;
      isTaken = true;
      retryAt = OptionalLong.of(nanos + TimeUnit.SECONDS.toNanos(1));
      saving = store.setAssignedPositions(end).thenRun(() -> through = end);
      var _ = saving.thenRun(onChanged);
    }
    return position <= through;
  }

  /** Gives the unused positions back, and returns whether that has ended. */
  boolean release(long last) {
    if (isTaken) {
      isTaken = false;
      saving = store.setAssignedPositions(last);
      var _ = saving.whenComplete((_, _) -> onChanged.run());
    }
    return saving.isDone();
  }
}
