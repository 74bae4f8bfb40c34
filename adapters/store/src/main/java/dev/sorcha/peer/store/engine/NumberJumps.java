package dev.sorcha.peer.store.engine;

import dev.sorcha.peer.base.facts.Gap;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.sequence.RestoredHistory;
import dev.sorcha.peer.store.sql.Sql;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;

/**
 * Moves the sequences of transactions and the positions of messages beyond all that another copy of
 * the data folder may have given out. Thread-safe; the jumps block for the disk.
 */
public final class NumberJumps {

  /** Only hundreds of jumps without a usable clock get here. The rest is left for restores. */
  private static final long MAX_NUMBER = 15L << 49;

  private final OpenFiles files;
  private final StoreWriter writer;
  private final SubscriberStore subscribers;
  private final InstantSource wallClock;
  private volatile long through;

  NumberJumps(
      OpenFiles files, StoreWriter writer, SubscriberStore subscribers, InstantSource wallClock) {
    this.files = files;
    this.writer = writer;
    this.subscribers = subscribers;
    this.wallClock = wallClock;
  }

  /**
   * Jumps because the folder is a copy. It may only have been moved, so no reader is told of a gap
   * unless its cursor lies among the skipped numbers. Nothing else may have used the store yet.
   */
  public void afterCopy() throws StoreException, IOException {
    long sequence = files.maxAssignedAtStart;
    long position = subscribers.assignedPositions();
    if (Math.max(sequence, position) < MAX_NUMBER) {
      long to = after(Math.max(sequence, position));
      files.skipped.add(sequence, position, to);
      jump(to, false);
    }
  }

  /** Jumps and records a gap, as a restore does, while the node is running. */
  public void afterRollback() throws StoreException {
    long sequence = Math.max(Math.max(files.maxAssignedAtStart, through), files.deliveries.last());
    jump(after(Math.max(sequence, subscribers.assignedPositions())), true);
  }

  private long after(long assigned) {
    return RestoredHistory.after(assigned, wallClock.instant(), new SecureRandom());
  }

  private void jump(long to, boolean isGap) throws StoreException {
    var saved =
        writer.edit(on -> {
          files.log.skipThrough(to);
          if (isGap) {
            files.gaps.add(files.deliveries.last(), files.log.last(), Gap.Cause.RESTORED);
            files.gaps.write(on);
          }
          return Sql.update(
              on,
              "UPDATE retention SET given_through = ?, positions_through = ?",
              files.log.last(),
              to);
        });
    try {
      var _ = saved.join();
    } catch (CompletionException failed) {
      throw new StoreException(
          files.queueFile, "cannot be written", failed, "check the disk, and start again");
    }
    through = to;
  }

  /** The number to which this run has jumped; 0 if it has not. */
  public long through() {
    return through;
  }

  /** Returns the gap for a cursor of transactions that only another copy can have given out. */
  public Optional<Gap> skippedSequencesAfter(long cursor) {
    return restOf(files.skipped.sequences(), cursor);
  }

  /** The same for a cursor of messages. */
  public Optional<Gap> skippedPositionsAfter(long cursor) {
    return restOf(files.skipped.positions(), cursor);
  }

  private static Optional<Gap> restOf(List<Gap> skipped, long cursor) {
    return skipped.stream().flatMap(it -> it.restAfter(cursor).stream()).findFirst();
  }
}
