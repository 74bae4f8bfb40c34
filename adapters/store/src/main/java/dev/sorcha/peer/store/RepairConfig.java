package dev.sorcha.peer.store;

import dev.sorcha.peer.core.model.Check;
import java.time.Duration;

/**
 * The pace at which a store checks and repairs itself.
 *
 * @param scrubBytesPerSecond how fast the scrub reads; 0 turns it off. The default of 2 MiB reads
 *     the log of an ordinary node in about 20 minutes
 * @param scrubPause the pause between two passes of the scrub; default one hour, a guess
 * @param readerWait how long readers wait after the last progress of a repair before they are told
 *     of a gap; default 20 seconds, in which a restarted node links to its peers
 */
public record RepairConfig(long scrubBytesPerSecond, Duration scrubPause, Duration readerWait) {

  /** The defaults. */
  public static final RepairConfig DEFAULT =
      new RepairConfig(2L << 20, Duration.ofHours(1), Duration.ofSeconds(20));

  public RepairConfig {
    Check.atLeast("scrubBytesPerSecond", scrubBytesPerSecond, 0);
    Check.atLeast("scrubPause in ms", scrubPause.toMillis(), 1);
    Check.atLeast("readerWait in ms", readerWait.toMillis(), 0);
  }
}
