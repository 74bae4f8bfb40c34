package dev.sorcha.peer.node.lifetime;

import java.time.Duration;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** How far a machine's clock is ahead of the true time, and was at each moment of its life. */
final class WallClock {

  private final NavigableMap<Long, Duration> errors = new TreeMap<>(Map.of(-1L, Duration.ZERO));

  private final NavigableMap<Long, Duration> bootErrors = new TreeMap<>(errors);

  /** Sets a further error, which lasts until the running machine has synchronised its clock. */
  void setBootError(long nanos, Duration error) {
    bootErrors.put(nanos, error);
  }

  Duration bootError() {
    return bootErrors.lastEntry().getValue();
  }

  /** Sets the clock while the node is stopped. */
  void setError(long nanos, Duration error) {
    errors.put(nanos, error);
  }

  Duration error() {
    return errors.lastEntry().getValue().plus(bootError());
  }

  Duration errorAt(long nanos) {
    return errors.floorEntry(nanos).getValue().plus(bootErrors.floorEntry(nanos).getValue());
  }

  boolean wasEverWrong() {
    return Stream.of(errors, bootErrors)
        .flatMap(it -> it.values().stream())
        .anyMatch(it -> !it.isZero());
  }

  /** Whether the clock has been set since a moment. */
  boolean hasChangedSince(long nanos) {
    return Stream.of(errors, bootErrors)
        .anyMatch(it -> Set.copyOf(it.tailMap(it.lowerKey(nanos)).values()).size() > 1);
  }
}
