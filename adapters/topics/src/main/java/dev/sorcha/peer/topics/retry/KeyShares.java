package dev.sorcha.peer.topics.retry;

/**
 * Decides whose new keys are refused as the limit comes near. The last sixteenth is closed to an
 * application's busy topics, and the last thirty-second to busy applications, which may use a new
 * topic for each request. Users are counted by a hash, so their number needs no limit.
 */
final class KeyShares {
  private static final int BUCKETS = 4_096;

  /** A user is busy if it has more than this fraction of the limit. */
  private static final int BUSY_PART = 256;

  private final int[] applications = new int[BUCKETS];
  private final int[] strands = new int[BUCKETS];
  private final int max;

  KeyShares(int max) {
    this.max = max;
  }

  void count(RequestKey key, int change) {
    applications[bucket(key.application())] += change;
    strands[bucket(key.strand())] += change;
  }

  boolean admits(RequestKey key, int total) {
    int free = max - total;
    return free > 0
        && (free > max / 16 || strands[bucket(key.strand())] <= max / BUSY_PART)
        && (free > max / 32 || applications[bucket(key.application())] <= max / BUSY_PART);
  }

  /** Priority topics may also use half of the last thirty-second, however busy their users are. */
  boolean admitsWithPriority(RequestKey key, int total) {
    return max - total > max / 64 || admits(key, total);
  }

  private static int bucket(short hash) {
    return Math.floorMod(hash, BUCKETS);
  }
}
