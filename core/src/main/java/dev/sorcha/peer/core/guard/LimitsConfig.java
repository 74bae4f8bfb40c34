package dev.sorcha.peer.core.guard;

import dev.sorcha.peer.core.model.Check;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;

/**
 * Limits for each peer, over all its connections. The first three figures are those of the original
 * services.
 *
 * @param window period of all figures; default one minute
 * @param requests unary gRPC and REST calls; default 1,000
 * @param bytes bytes received; default 100,000,000
 * @param transactions bodies without a request; default 100
 * @param knownFactor multiple of {@code transactions} for a peer in good standing; default 64
 * @param links links that the peer opens; default 60, a guess: one a second
 * @param dials dials that the peer asks for; default 60, a guess
 * @param registrations registrations; default 60, a guess
 * @param flushes flushes at once for bodies whose submitter waits; default 2,000, and {@code
 *     knownFactor} times as many for a peer in good standing: more than one submitter after the
 *     other can cause. A guess
 * @param maxPeers peers that are counted one by one; default 10,000. Further ones share the limits
 *     of one peer
 */
@RecordBuilder
public record LimitsConfig(
    Duration window,
    int requests,
    long bytes,
    int transactions,
    int knownFactor,
    int links,
    int dials,
    int registrations,
    int flushes,
    int maxPeers)
    implements LimitsConfigBuilder.With {

  /**
   * Least value of {@code bytes} in a minute: the slowest honest peer sends 64 KiB a second, and
   * requests that take longer are given up.
   */
  public static final long MIN_BYTES = 4 << 20;

  /** The defaults. */
  public static final LimitsConfig DEFAULT =
      new LimitsConfig(
          Duration.ofMinutes(1), 1_000, 100_000_000, 100, 64, 60, 60, 60, 2_000, 10_000);

  public LimitsConfig {
    Check.positive("window", window);
    Check.atLeast("requests", requests, 1);
    Check.atLeast("bytes", bytes, 1);
    Check.atLeast("transactions", transactions, 0);
    Check.atLeast("knownFactor", knownFactor, 1);
    Check.atLeast("links", links, 1);
    Check.atLeast("dials", dials, 1);
    Check.atLeast("registrations", registrations, 1);
    Check.atLeast("flushes", flushes, 0);
    Check.atLeast("maxPeers", maxPeers, 1);
  }
}
