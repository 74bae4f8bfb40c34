package dev.sorcha.peer.net.faults;

import java.util.random.RandomGenerator;

/**
 * Models the effect of latency and loss on a TCP connection: data arrives in order, but late.
 *
 * <p>Bytes travel in segments of {@value #SEGMENT_BYTES} bytes. Each segment takes the latency and
 * may be lost, and so may each retransmission.
 *
 * <ul>
 *   <li>The time-out is the round trip and {@value #MIN_TIMEOUT_MILLIS} ms, Linux's {@code
 *       TCP_RTO_MIN}; RFC 6298, 2.4 recommends a second.
 *   <li>It doubles with each retransmission (RFC 6298, 5.5), up to {@value #MAX_TIMEOUT_MILLIS} ms,
 *       Linux's {@code TCP_RTO_MAX}. Later segments wait.
 *   <li>A connection begins with a round trip. A lost first segment is sent again after {@value
 *       #SYN_TIMEOUT_MILLIS} ms (RFC 6298, 2.1).
 * </ul>
 *
 * <p>Left out are lost acknowledgements, bandwidth and congestion windows. Fast retransmission and
 * tail loss probes (RFC 5681, RFC 8985) are left out, too, so busy connections suffer more here
 * than in reality.
 *
 * @param latencyMillis in one direction, 0 to 10,000
 * @param jitterMillis largest deviation from the latency, evenly distributed; at most the latency
 * @param loss share of lost segments, 0 to 0.5
 */
public record TcpModel(double latencyMillis, double jitterMillis, double loss) {

  /** No latency and no loss. */
  public static final TcpModel PERFECT = new TcpModel(0, 0, 0);

  /** Payload of an Ethernet frame after the headers of IPv4 and TCP. */
  static final int SEGMENT_BYTES = 1_460;

  private static final int MIN_TIMEOUT_MILLIS = 200;
  private static final int MAX_TIMEOUT_MILLIS = 120_000;
  private static final int SYN_TIMEOUT_MILLIS = 1_000;

  public TcpModel {
    if (!(latencyMillis >= 0 && latencyMillis <= 10_000)) {
      throw new IllegalArgumentException("latency: " + latencyMillis + " (expected: 0..10000 ms)");
    }
    if (!(jitterMillis >= 0 && jitterMillis <= latencyMillis)) {
      throw new IllegalArgumentException(
          "jitter: " + jitterMillis + " (expected: 0.." + latencyMillis + " ms)");
    }
    if (!(loss >= 0 && loss <= 0.5)) {
      throw new IllegalArgumentException("loss: " + loss * 100 + " (expected: 0..50 %)");
    }
  }

  /** Time of one segment to the other end in nanoseconds, with retransmissions. */
  long transitNanos(RandomGenerator random) {
    double millis = latencyMillis + jitterMillis * (2 * random.nextDouble() - 1);
    for (int repetition = 0; isLost(random); repetition++) {
      millis += timeoutMillis(repetition);
    }
    return nanos(millis);
  }

  /** Time until a lost segment is sent again. */
  long timeoutNanos(int repetition) {
    return nanos(timeoutMillis(repetition));
  }

  /** Time until the lost first segment of a connection is sent again. */
  static long synTimeoutNanos(int repetition) {
    return nanos(doubled(SYN_TIMEOUT_MILLIS, repetition));
  }

  boolean isPerfect() {
    return latencyMillis == 0 && loss == 0;
  }

  long roundTripNanos() {
    return nanos(2 * latencyMillis);
  }

  boolean isLost(RandomGenerator random) {
    return loss > 0 && random.nextDouble() < loss;
  }

  private double timeoutMillis(int repetition) {
    return doubled(MIN_TIMEOUT_MILLIS + 2 * latencyMillis, repetition);
  }

  private static double doubled(double millis, int times) {
    return Math.min(MAX_TIMEOUT_MILLIS, millis * Math.pow(2, Math.min(times, 20)));
  }

  private static long nanos(double millis) {
    return (long) (millis * 1e6);
  }
}
