package dev.sorcha.peer.telemetry.metrics;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Figures of the node's environment at one moment.
 *
 * @param certificateUntil expiry of the node's certificate
 * @param apiCertificateUntil expiry of the certificate of the APIs; empty if they use no TLS
 * @param clockAhead lead of this machine's clock over the median of its peers
 * @param refusedConnections connections to the peer port refused at a limit since the start
 */
public record EnvironmentFigures(
    Instant certificateUntil,
    Optional<Instant> apiCertificateUntil,
    Optional<Duration> clockAhead,
    long refusedConnections) {

  /** Figures before the first measurement. */
  public static final EnvironmentFigures UNKNOWN =
      new EnvironmentFigures(Instant.EPOCH, Optional.empty(), Optional.empty(), 0);
}
