package dev.sorcha.peer.node.lifetime;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** How far a machine's clock is ahead of the true time, and was at each moment of its life. */
final class WallClock {

  private final NavigableMap<Long, Duration> errors = new TreeMap<>(Map.of(-1L, Duration.ZERO));

  private Duration bootError = Duration.ZERO;
  private boolean hasBootedWrong;

  /** Sets a further error, which lasts until the running machine has synchronised its clock. */
  void setBootError(Duration error) {
    bootError = error;
    hasBootedWrong |= !error.isZero();
  }

  boolean hasBootedWrong() {
    return hasBootedWrong;
  }

  Duration bootError() {
    return bootError;
  }

  /** Sets the clock while the node is stopped. */
  void setError(long nanos, Duration error) {
    errors.put(nanos, error);
  }

  Duration error() {
    return errors.lastEntry().getValue().plus(bootError);
  }

  boolean wasEverWrong() {
    return hasBootedWrong || errors.values().stream().anyMatch(it -> !it.isZero());
  }

  /** How much of the time that the clock had lost at a moment it has made up since. */
  Duration correctionSince(long nanos) {
    NavigableMap<Long, Duration> before = errors.headMap(nanos, false);
    Duration then = before.lastEntry().getValue();
    Duration lost = Collections.max(before.values()).minus(then);
    Duration gained = Collections.max(errors.tailMap(before.lastKey(), true).values()).minus(then);
    return lost.compareTo(gained) < 0 ? lost : gained;
  }

  boolean wasSetBack() {
    return !List.copyOf(errors.values()).equals(errors.values().stream().sorted().toList());
  }

  boolean wasAdvancedSince(long nanos) {
    Duration then = errors.headMap(nanos, false).lastEntry().getValue();
    return errors.tailMap(nanos).values().stream().anyMatch(it -> it.compareTo(then) > 0);
  }
}
