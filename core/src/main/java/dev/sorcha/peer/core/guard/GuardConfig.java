package dev.sorcha.peer.core.guard;

import dev.sorcha.peer.core.model.Check;
import java.time.Duration;

/**
 * Limits of the guard.
 *
 * @param ban duration of a first ban; each further one takes twice as long; default 10 minutes
 * @param longestBan limit for the duration of a ban for violations; default 1 day
 * @param memory time after which a violation is forgotten, and a ban after its end; default 1 day
 * @param maxRecords peers with a record; default 10,000
 */
public record GuardConfig(Duration ban, Duration longestBan, Duration memory, int maxRecords) {

  /** The defaults. */
  public static final GuardConfig DEFAULT =
      new GuardConfig(Duration.ofMinutes(10), Duration.ofDays(1), Duration.ofDays(1), 10_000);

  public GuardConfig {
    Check.positive("ban", ban);
    Check.positive("longestBan", longestBan);
    Check.positive("memory", memory);
    Check.atLeast("maxRecords", maxRecords, 1);
  }
}
