package dev.sorcha.peer.store.engine;

import java.time.Duration;
import java.util.OptionalLong;
import java.util.function.LongSupplier;

/** The time of a write that nobody waits for: the next beat of a period. */
final class Deadline {

  /** Turns nearby starting times into unrelated offsets (2^64 divided by the golden ratio). */
  private static final long SPREAD = 0x9E3779B97F4A7C15L;

  private final LongSupplier nanos;
  private final long periodNanos;

  /** All nodes receive a body at the same moment, and must not all flush it together. */
  private final long offsetNanos;

  private OptionalLong at = OptionalLong.empty();

  Deadline(Duration period, LongSupplier nanos) {
    this.nanos = nanos;
    this.periodNanos = period.toNanos();
    // With an offset of 0, a clock that stands at 0 would be on a beat for ever.
    this.offsetNanos = Math.floorMod((nanos.getAsLong() + 1) * SPREAD, periodNanos);
  }

  /** Plans the write for the first beat after a pause, unless it is planned. */
  void plan(Duration pause) {
    if (at.isEmpty()) {
      long after = nanos.getAsLong() + pause.toNanos();
      at = OptionalLong.of(after + Math.floorMod(offsetNanos - after, periodNanos));
    }
  }

  /** Makes the write due at once. */
  void makeDue() {
    at = OptionalLong.of(nanos.getAsLong());
  }

  /** Drops the plan; returns whether there was one. */
  boolean clear() {
    boolean wasPlanned = at.isPresent();
    at = OptionalLong.empty();
    return wasPlanned;
  }

  /** Nanoseconds until the write: 0 if it is due, the largest number if none is planned. */
  long untilNanos() {
    return at.isEmpty() ? Long.MAX_VALUE : Math.max(0, at.getAsLong() - nanos.getAsLong());
  }
}
