package dev.sorcha.peer.node.lifetime;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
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

  boolean hasBootedWrong() {
    return bootErrors.values().stream().anyMatch(it -> !it.isZero());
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
    return hasBootedWrong() || errors.values().stream().anyMatch(it -> !it.isZero());
  }

  /** How much of the time that the clock had lost at a moment it has made up since. */
  Duration correctionSince(long nanos) {
    NavigableMap<Long, Duration> before = errors.headMap(nanos, false);
    Duration then = before.lastEntry().getValue();
    Duration lost = Collections.max(before.values()).minus(then);
    Duration gained = Collections.max(errors.tailMap(before.lastKey(), true).values()).minus(then);
    return lost.compareTo(gained) < 0 ? lost : gained;
  }

  /** The most by which restarts between two moments have put the clock ahead of the first. */
  Duration gainBetween(long from, long until) {
    List<Duration> all = between(errors, from, until);
    return Collections.max(all).minus(all.getFirst());
  }

  /** The most by which restarts between two moments have set the clock back. */
  Duration lossBetween(long from, long until) {
    Duration loss = Duration.ZERO;
    List<Duration> all = between(errors, from, until);
    Duration highest = all.getFirst();
    for (Duration error : all) {
      highest = Collections.max(List.of(highest, error));
      loss = Collections.max(List.of(loss, highest.minus(error)));
    }
    return loss;
  }

  /** By how much the clock has changed in either direction since a moment, also while it ran. */
  Duration changeSince(long nanos) {
    return Stream.of(errors, bootErrors)
        .map(it -> between(it, nanos, Long.MAX_VALUE))
        .map(it -> Collections.max(it).minus(Collections.min(it)))
        .reduce(Duration.ZERO, Duration::plus);
  }

  boolean wasAdvancedSince(long nanos) {
    return gainBetween(nanos, Long.MAX_VALUE).isPositive();
  }

  /** The error just before a moment, and those that followed it. */
  private static List<Duration> between(NavigableMap<Long, Duration> all, long from, long until) {
    return List.copyOf(all.subMap(all.lowerKey(from), true, Math.max(from, until), true).values());
  }
}
