package dev.sorcha.peer.client.internal;

/**
 * A request that has failed, with the rules for whether and when to repeat it.
 *
 * @param status the HTTP status, or 0 if there was no response
 * @param code as in {@code docs/reference/api.md}
 * @param retryAfterMillis the pause that the node asks for, or -1
 */
public record FailedAttempt(int status, String code, long retryAfterMillis) {

  public static final FailedAttempt NO_RESPONSE = new FailedAttempt(0, "UNREACHABLE", -1);

  private static final long FIRST_PAUSE_MILLIS = 100;
  private static final long MAX_PAUSE_MILLIS = 5_000;

  /** Whether the same request may succeed later. */
  public boolean isTemporary() {
    return status == 0 || status == 408 || status == 429 || status >= 500;
  }

  /** Drops the pause that the node asks for if it does not fit into a time. A proxy's stays. */
  public FailedAttempt within(long leftMillis) {
    return retryAfterMillis < leftMillis || code.startsWith("HTTP_")
        ? this
        : new FailedAttempt(status, code, -1);
  }

  /** Returns the pause before a further attempt: what the node asks for, or twice the last one. */
  public long pauseMillis(int earlierFailures) {
    return retryAfterMillis > 0
        ? retryAfterMillis
        : Math.min(MAX_PAUSE_MILLIS, FIRST_PAUSE_MILLIS << Math.min(earlierFailures, 10));
  }
}
