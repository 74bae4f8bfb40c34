package dev.sorcha.peer.core.peers;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Finds, among some random peers, one that is much nearer than the others. */
final class Nearest {

  /** Number of random candidates. */
  static final int PROBED = 24;

  /** Least number of measured candidates for a comparison. A guess. */
  private static final int MIN = PROBED / 3;

  /** Candidates measured per call; each costs a handshake. A guess. */
  private static final int MEASURED_AT_ONCE = 3;

  /** A near peer must have at most this share of the latency to beat. */
  private static final double MUCH = 0.8;

  /**
   * Least absolute gain, because smaller differences come from busy processors. A check takes some
   * three round trips, so this is a gain of 7 ms each. A guess.
   */
  private static final Duration MIN_GAIN = Duration.ofMillis(20);

  private final List<PeerRecord> drawn;
  private final List<PeerRecord> measured;

  Nearest(List<PeerRecord> drawn) {
    this.drawn = drawn;
    this.measured =
        drawn.stream()
            .filter(row -> row.distance.isPresent())
            .sorted(Comparator.comparing(row -> row.distance.orElseThrow()))
            .toList();
  }

  /** Candidates to measure, if most have no measurement. */
  List<PeerRecord> unmeasured() {
    return measured.size() > drawn.size() / 2
        ? List.of()
        : drawn.stream().filter(row -> row.distance.isEmpty()).limit(MEASURED_AT_ONCE).toList();
  }

  /**
   * The nearest matching peer.
   *
   * @param than latency to beat; empty: the median
   * @param wanted condition that the peer must meet
   */
  Optional<PeerRecord> find(Optional<Duration> than, Predicate<PeerRecord> wanted) {
    if (measured.size() < MIN) {
      return Optional.empty();
    }
    Duration bound = than.orElseGet(() -> measured.get(measured.size() / 2).distance.orElseThrow());
    return measured.stream()
        .filter(row -> isMuchNearer(row.distance.orElseThrow(), bound))
        .filter(wanted)
        .findFirst();
  }

  private static boolean isMuchNearer(Duration one, Duration other) {
    return one.compareTo(other.minus(MIN_GAIN)) <= 0 && one.toNanos() <= MUCH * other.toNanos();
  }
}
