package dev.sorcha.peer.store;

import dev.sorcha.peer.core.model.Check;
import java.time.Duration;

/**
 * How much to keep of one kind of transactions: own ones, or those of peers. The oldest beyond any
 * of the limits are pruned, unless something waits for them.
 *
 * @param age age limit, in running time of this node
 * @param bytes limit for the bytes of the bodies
 * @param count limit for their number
 */
public record RetentionLimits(Duration age, long bytes, long count) {

  /** Keeps everything. A store that has this for both kinds never prunes. */
  public static final RetentionLimits ALL =
      new RetentionLimits(Duration.ofDays(36_500), Long.MAX_VALUE, Long.MAX_VALUE);

  public RetentionLimits {
    Check.positive("age", age);
    Check.atLeast("bytes", bytes, 1);
    Check.atLeast("count", count, 1);
  }
}
