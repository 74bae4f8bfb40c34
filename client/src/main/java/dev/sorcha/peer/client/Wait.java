package dev.sorcha.peer.client;

import java.time.Duration;

/** How many nodes must have a submission on disk before its receipt is returned. Immutable. */
public final class Wait {

  private static final int CUSTODY_COPIES = 3;
  private static final Duration MAX_TIMEOUT = Duration.ofSeconds(20);

  private final int copies;
  private final boolean strict;
  private final Duration timeout;
  private final String query;

  private Wait(int copies, boolean strict, Duration timeout) {
    this.strict = strict;
    this.copies = copies;
    this.timeout = timeout;
    this.query = queryOf(copies, strict, timeout);
  }

  /** Waits only for the disk of the node that accepts the submission. */
  public static Wait none() {
    return copies(1);
  }

  /** Waits up to 20 seconds for three nodes, or two if there is no third. One is never enough. */
  public static Wait custody() {
    return new Wait(CUSTODY_COPIES, false, MAX_TIMEOUT);
  }

  /**
   * Waits up to 20 seconds for this many nodes. Fewer are never enough, even if the network is
   * smaller or a node is down or refuses the transaction.
   *
   * @param nodes 1 to 3, including the node that accepts the submission
   */
  public static Wait copies(int nodes) {
    if (nodes < 1 || nodes > CUSTODY_COPIES) {
      throw new IllegalArgumentException(
          "copies: " + nodes + " (expected: 1 to " + CUSTODY_COPIES + ")");
    }
    return new Wait(nodes, true, MAX_TIMEOUT);
  }

  /** Returns a wait that never settles for fewer nodes, like that of {@link #copies}. */
  public Wait strict() {
    return new Wait(copies, true, timeout);
  }

  /** Returns this wait with another timeout: up to 20 seconds, rounded up to whole seconds. */
  public Wait atMost(Duration time) {
    if (time.isNegative() || time.compareTo(MAX_TIMEOUT) > 0) {
      throw new IllegalArgumentException("atMost: " + time + " (expected: 0 to 20 seconds)");
    }
    return new Wait(copies, strict, Duration.ofSeconds(time.plusNanos(999_999_999).toSeconds()));
  }

  /** Returns the number of nodes to wait for, including the one that accepts the submission. */
  public int nodes() {
    return copies;
  }

  /** Returns whether fewer nodes than {@link #nodes} are never enough. */
  public boolean isStrict() {
    return strict;
  }

  /** Returns the query of a request with this wait. */
  String query() {
    return query;
  }

  private static String queryOf(int copies, boolean strict, Duration timeout) {
    if (copies == 1) {
      return "";
    }
    return (strict ? "?wait=strict&copies=" + copies : "?wait=custody")
        + "&seconds="
        + timeout.toSeconds();
  }

  /** Returns the longest wait for other nodes. */
  public Duration timeout() {
    return timeout;
  }
}
