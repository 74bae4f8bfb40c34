package dev.sorcha.peer.core.boundary;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The time of something that may never have happened, or whose date is unknown. {@link #NONE} is
 * earlier than every time, also on a machine whose clock says 1970.
 */
public record OptionalInstant(Optional<Instant> time) implements Comparable<OptionalInstant> {

  public static final OptionalInstant NONE = new OptionalInstant(Optional.empty());

  public static OptionalInstant of(Instant time) {
    return new OptionalInstant(Optional.of(time));
  }

  /** Reads a date of a file, which has the epoch in place of none. */
  public static OptionalInstant ofStored(Instant time) {
    return time.equals(Instant.EPOCH) ? NONE : of(time);
  }

  /** Returns none for a computed date that no correct clock can have given. */
  public static OptionalInstant ifAfterEpoch(Instant time) {
    return time.isAfter(Instant.EPOCH) ? of(time) : NONE;
  }

  /** The same for this date. */
  public OptionalInstant ifAfterEpoch() {
    return isAfter(Instant.EPOCH) ? this : NONE;
  }

  public OptionalInstant minus(Duration duration) {
    return new OptionalInstant(time.map(it -> it.minus(duration)));
  }

  /** The date for a file or a frame, neither of which has a value for none. */
  public Instant orEpoch() {
    return time.orElse(Instant.EPOCH);
  }

  public boolean isPresent() {
    return time.isPresent();
  }

  public boolean isAfter(Instant other) {
    return time.isPresent() && time.get().isAfter(other);
  }

  public boolean isAfter(OptionalInstant other) {
    return compareTo(other) > 0;
  }

  public boolean isBefore(Instant other) {
    return time.isEmpty() || time.get().isBefore(other);
  }

  public OptionalInstant later(OptionalInstant other) {
    return isAfter(other) ? this : other;
  }

  public OptionalInstant earlier(OptionalInstant other) {
    return isAfter(other) ? other : this;
  }

  public Instant atLeast(Instant earliest) {
    return time.filter(earliest::isBefore).orElse(earliest);
  }

  public OptionalInstant atMost(Instant latest) {
    return earlier(of(latest));
  }

  @Override
  public int compareTo(OptionalInstant other) {
    return isPresent() && other.isPresent()
        ? time.orElseThrow().compareTo(other.time.orElseThrow())
        : Boolean.compare(isPresent(), other.isPresent());
  }
}
