package dev.sorcha.peer.core.reconcile;

import dev.sorcha.peer.core.model.Check;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;

/**
 * Pace and limits of reconciliation.
 *
 * @param on whether this node begins rounds and answers them; default true; false only in control
 *     experiments
 * @param interval between rounds with neighbours in turn, varied by up to a quarter; default 10 s
 * @param quietInterval the interval while all neighbours have the same transactions; default 60 s,
 *     a guess: an idle link costs a sixth
 * @param visitInterval between two audit connections to peers without a link, varied by up to a
 *     quarter; default 30 s; 0 = none
 * @param patience time without progress after which a round is abandoned; default 10 s, a guess
 * @param window limit for IDs in a compared set; default 32,768: hashing and encoding them takes 13
 *     ms, and they cover 5 minutes of 100 transactions a second
 * @param maxSymbols limit for coded symbols per round; default 2,048, which decode about 1,450
 *     differences
 * @param maxServed limit for rounds begun by peers; default 16, of 1 MB each at most
 * @param announces whether the node names transactions that a peer lacks; false for a read-only one
 */
@RecordBuilder
public record ReconcileConfig(
    boolean on,
    Duration interval,
    Duration quietInterval,
    Duration visitInterval,
    Duration patience,
    int window,
    int maxSymbols,
    int maxServed,
    boolean announces)
    implements ReconcileConfigBuilder.With {

  /** The defaults. */
  public static final ReconcileConfig DEFAULT =
      new ReconcileConfig(
          true,
          Duration.ofSeconds(10),
          Duration.ofSeconds(60),
          Duration.ofSeconds(30),
          Duration.ofSeconds(10),
          32_768,
          2_048,
          16,
          true);

  public ReconcileConfig {
    if (interval.compareTo(Duration.ofSeconds(1)) < 0) {
      throw new IllegalArgumentException("interval: " + interval + " (expected: >= 1 s)");
    }
    if (quietInterval.compareTo(interval) < 0) {
      throw new IllegalArgumentException(
          "quietInterval: " + quietInterval + " (expected: >= " + interval + ")");
    }
    Check.atLeast("window", window, 1);
    Check.atLeast("maxSymbols", maxSymbols, 1);
    Check.atLeast("maxServed", maxServed, 1);
  }
}
