package dev.sorcha.peer.store.engine;

import dev.sorcha.peer.core.boundary.Input;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Tells the core when the store stops taking new transactions, and when it takes them again. Peers
 * send nothing in between, so a trial write ends that state. A healthy store makes none.
 *
 * <p>Only the store thread uses this class.
 */
final class Writability {

  private static final long MIN_PAUSE_NANOS = Duration.ofSeconds(1).toNanos();

  /** A small trial may succeed where the log fails, and each false recovery costs a download. */
  private static final long MAX_PAUSE_NANOS = Duration.ofMinutes(5).toNanos();

  private final BooleanSupplier isUsable;
  private final BooleanSupplier trialWrite;
  private final Consumer<Input> sink;
  private final LongSupplier nanos;
  private boolean canStore = true;
  private boolean hasAppendFailed;
  private long pauseNanos = MIN_PAUSE_NANOS;
  private long trialAt;

  /**
   * @param isUsable whether the files are open and the disk has room
   * @param trialWrite commits with an fsync, and returns whether that succeeded
   */
  Writability(
      BooleanSupplier isUsable,
      BooleanSupplier trialWrite,
      Consumer<Input> sink,
      LongSupplier nanos) {
    this.isUsable = isUsable;
    this.trialWrite = trialWrite;
    this.sink = sink;
    this.nanos = nanos;
    this.trialAt = nanos.getAsLong();
  }

  boolean canStore() {
    return canStore;
  }

  void onAppendFailed() {
    hasAppendFailed = true;
  }

  void onAppended() {
    hasAppendFailed = false;
    pauseNanos = MIN_PAUSE_NANOS;
    trialAt = nanos.getAsLong();
  }

  /** Runs at the end of each turn of the store. */
  void review() {
    boolean works = isUsable.getAsBoolean();
    if (canStore && works && hasAppendFailed) {
      backOff();
      works = false;
    } else if (!canStore && works) {
      works = nanos.getAsLong() - trialAt >= 0 && passesTrial();
    }
    hasAppendFailed = false;
    if (works != canStore) {
      canStore = works;
      sink.accept(new Input.StorageChanged(works));
    }
  }

  private boolean passesTrial() {
    boolean hasPassed = trialWrite.getAsBoolean();
    if (!hasPassed) {
      backOff();
    }
    return hasPassed;
  }

  private void backOff() {
    trialAt = nanos.getAsLong() + pauseNanos;
    pauseNanos = Math.min(2 * pauseNanos, MAX_PAUSE_NANOS);
  }
}
