package dev.sorcha.peer.core.link;

import dev.sorcha.peer.core.model.Check;
import dev.sorcha.peer.core.model.Transport;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;

/**
 * Limits of the fallback chain.
 *
 * @param preferred the best transport to dial; default the stream (the original's
 *     PreferredProtocol)
 * @param climbInterval pause before better transports are tried again; default 10 min, with a fifth
 *     more or less
 * @param retryDelay pause before an unanswered registration or notification is repeated; default 5
 *     s (the original's RetryDelaySeconds), doubling, with a fifth more or less
 * @param maxRetries limit of these repetitions; default 3 (the original's)
 * @param breakerThreshold consecutive failures that open the breaker; default 5 (the original's)
 * @param breakerReset time for which the breaker stays open; default 5 min (the original's)
 */
@RecordBuilder
public record LadderConfig(
    Transport preferred,
    Duration climbInterval,
    Duration retryDelay,
    int maxRetries,
    int breakerThreshold,
    Duration breakerReset)
    implements LadderConfigBuilder.With {

  /** The defaults. */
  public static final LadderConfig DEFAULT =
      new LadderConfig(
          Transport.GRPC_STREAM,
          Duration.ofMinutes(10),
          Duration.ofSeconds(5),
          3,
          5,
          Duration.ofMinutes(5));

  public LadderConfig {
    Check.positive("climbInterval", climbInterval);
    if (retryDelay.isNegative() || breakerReset.isNegative()) {
      throw new IllegalArgumentException(
          "retryDelay, breakerReset: " + retryDelay + ", " + breakerReset + " (expected: >= 0)");
    }
    Check.atLeast("maxRetries", maxRetries, 0);
    Check.atLeast("breakerThreshold", breakerThreshold, 1);
  }
}
