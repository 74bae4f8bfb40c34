package dev.sorcha.peer.store.engine;

import dev.sorcha.peer.base.worker.Turns;
import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.outbox.OutboxConfig;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;

/**
 * Changes that wait for the store thread, in order, limited in number and bytes. Adding one never
 * blocks.
 *
 * <p>Chunks of large bodies wait behind all other changes, and only a few enter each group.
 *
 * <p>Changes without a size have a limit of their own, because they have no answer that could
 * report a failure. A lost Release would keep its body until the next start. Lists of peers have a
 * size and are limited like bodies; the node learns a lost peer again.
 */
final class SaveQueue {

  /** The result of adding a change. */
  enum Verdict {
    TAKEN,
    FULL,
    CLOSED
  }

  /** The maximum number of changes in a group, which is two full batches. */
  private static final int GROUP = 2_048;

  /**
   * The maximum number of bytes in a group, except for a single larger body. Limits the WAL and the
   * wait of the first change.
   */
  private static final long GROUP_BYTES = 8L << 20;

  /**
   * Chunks in a group of their own, and beside other changes: half and a quarter of a MiB, so that
   * nothing waits long behind a large body. A guess.
   */
  private static final int BULK_ALONE = 8;

  private static final int BULK_BESIDE = 4;

  /**
   * Pause after a group with {@link #SEVERAL} bodies or more. Those that arrive meanwhile share one
   * fsync, and further on one message to each peer. With 64 submissions in flight each is answered
   * sooner, for a third less processor time (design/adr/0005).
   */
  private static final Duration GATHERING = Duration.ofMillis(1);

  private static final int SEVERAL = 3;

  /**
   * Longest wait of the outbox's progress, for which no caller waits. It usually follows a
   * submission, and then shares the next one's time slice instead of waking the reader.
   */
  static final Duration LATER = Duration.ofMillis(20);

  /** So many waiting changes are worth an fsync without a pause. */
  private static final int MANY = 256;

  /** Approximate memory of one row of the peer list. */
  private static final long ROW_BYTES = 512;

  private final Turns turns;
  private final int maxBodies;
  private final long maxBytes;

  private final Queue<Change> waiting = new ArrayDeque<>();

  /** Chunks of large bodies, in order. Dependent changes follow only after their answers. */
  private final Queue<Change> bulk = new ArrayDeque<>();

  /** Bytes of all changes that are not written, and those among them of the last group. */
  private volatile long waitingBytes;

  private long takenBytes;

  /** Waiting changes with a size. Releases must not take their room. */
  private int sizedCount;

  /** Numbers of all added and all removed changes, without chunks. */
  private long addedCount;

  private long removedCount;
  private boolean closed;

  /** Bodies in the last group. */
  private long bodies;

  private boolean hasSubmissions;

  /** The latest time for the changes that were added since the reader was last asked for. */
  private enum Need {
    NONE,
    LATER,
    NOW
  }

  private Need need = Need.NONE;

  /** Whether the reader returns within {@link #GATHERING} without a request. */
  private volatile boolean isGathering;

  /**
   * @param turns time slices of the reader
   */
  SaveQueue(Turns turns, int maxBodies, long maxBytes) {
    this.turns = turns;
    this.maxBodies = maxBodies;
    this.maxBytes = maxBytes;
  }

  private synchronized boolean fitsIntoReserve(Change change) {
    return change instanceof Change.Accept accept
        && accept.account().hasPriority()
        && sizedCount < OutboxConfig.plusReserve(maxBodies)
        && waitingBytes + bytes(change) <= OutboxConfig.plusReserve(maxBytes);
  }

  Verdict offer(Change change) {
    synchronized (this) {
      if (closed) {
        return Verdict.CLOSED;
      }
      long bytes = bytes(change);
      boolean fits =
          hasSize(change)
              ? sizedCount < maxBodies && (waitingBytes == 0 || waitingBytes + bytes <= maxBytes)
              : size() < 2L * maxBodies;
      if (!fits && !fitsIntoReserve(change)) {
        return Verdict.FULL;
      }
      if (change instanceof Change.Large.OfChunks) {
        bulk.add(change);
      } else {
        waiting.add(change);
        addedCount++;
      }
      waitingBytes += bytes;
      sizedCount += hasSize(change) ? 1 : 0;
      need = change instanceof Change.Progress && need != Need.NOW ? Need.LATER : Need.NOW;
    }
    return Verdict.TAKEN;
  }

  /** Makes the reader come for the changes that were added. */
  void wakeReader() {
    Need added;
    synchronized (this) {
      added = need;
      need = Need.NONE;
    }
    if (added == Need.NOW && !isGathering) {
      turns.wake();
    } else if (added == Need.LATER) {
      turns.wakeWithin(LATER);
    }
  }

  /** Removes the next group, in order; empty if nothing waits. */
  synchronized List<Change> take() {
    List<Change> group = new ArrayList<>();
    long bytes = move(waiting, group, GROUP, GROUP_BYTES);
    removedCount += group.size();
    bodies = 0;
    hasSubmissions = false;
    for (Change change : group) {
      bodies += change instanceof Change.OfBody ? 1 : 0;
      hasSubmissions |= change instanceof Change.Accept;
    }
    int chunks = group.isEmpty() ? BULK_ALONE : BULK_BESIDE;
    bytes += move(bulk, group, group.size() + chunks, Long.MAX_VALUE);
    takenBytes += bytes;
    for (Change change : group) {
      sizedCount -= hasSize(change) ? 1 : 0;
    }
    return group;
  }

  /** The removed changes are written or refused. Until then they count against the limit. */
  synchronized void onWritten() {
    waitingBytes -= takenBytes;
    takenBytes = 0;
  }

  /** Moves changes until the group has {@code max} of them. Returns their size in bytes. */
  private static long move(Queue<Change> from, List<Change> group, int max, long maxBytes) {
    long bytes = 0;
    for (Change next = from.peek();
        next != null && group.size() < max && (group.isEmpty() || bytes + bytes(next) <= maxBytes);
        next = from.peek()) {
      group.add(from.remove());
      bytes += bytes(next);
    }
    return bytes;
  }

  /**
   * Ends a group.
   *
   * @return how long the reader waits for the next one; zero if that begins with the next change
   */
  Duration gather() {
    // Set before the reader checks for waiting changes: one that it misses then wakes it.
    isGathering = bodies >= SEVERAL && size() < MANY;
    return isGathering ? GATHERING : Duration.ZERO;
  }

  /** Whether the last group had a submission, so that the reader returns within {@link #LATER}. */
  synchronized boolean expectsProgress() {
    return hasSubmissions;
  }

  /** Number of changes added so far, without chunks. */
  synchronized long addedCount() {
    return addedCount;
  }

  /** Number of changes removed so far, without chunks. */
  synchronized long removedCount() {
    return removedCount;
  }

  /** Refuses new changes; waiting ones can still be removed. */
  void close() {
    synchronized (this) {
      closed = true;
    }
    turns.wake();
  }

  /** Whether the queue is closed and empty. */
  synchronized boolean isDrained() {
    return closed && waiting.isEmpty() && bulk.isEmpty();
  }

  /** Takes no lock: the peer port asks for each large message. */
  long bytes() {
    return waitingBytes;
  }

  synchronized int size() {
    return waiting.size() + bulk.size();
  }

  private static boolean hasSize(Change change) {
    return change instanceof Change.OfBody || change instanceof Change.Peers;
  }

  private static long bytes(Change change) {
    return switch (change) {
      case Change.Accept(var transaction, _, _) -> transaction.size();
      case Change.Keep(var transaction, var from, _, _, _) -> transaction.size();
      case Change.Large.Stage(var id, var index, var chunk) -> chunk.size();
      case Change.Peers(var gone, var put) -> ROW_BYTES * (put.size() + gone.size());
      case Change.Reputations(var gone, var put) -> ROW_BYTES * (put.size() + gone.size());
      case Change.Large _,
          Change.OfOutbox _,
          Change.OfSpill _,
          Change.OfPeers _,
          Change.NewRepairSource _,
          Change.NoRepairSource _ ->
          0;
    };
  }
}
