package dev.sorcha.peer.sinks;

import java.io.IOException;
import java.time.Duration;

/** A failed write whose meaning the sink knows. Any other exception counts as an outage. */
final class DestinationException extends IOException {

  enum Kind {
    /** The destination would fail for any transaction. */
    OUTAGE,
    /** The destination does not take one of the transactions of this write, or perhaps any. */
    REFUSED,
    /** One of the transactions exceeds a limit, which says nothing about the others. */
    UNFIT,
    /** A transaction failed, or its connection ended, without a reason. It may be a refusal. */
    CLOSED,
    /** The destination wants no more transactions. */
    GONE
  }

  private final Kind kind;
  private final Duration retryAfter;

  /**
   * @param retryAfter the shortest wait before the next attempt
   */
  DestinationException(Kind kind, String message, Duration retryAfter) {
    super(message);
    this.kind = kind;
    this.retryAfter = retryAfter;
  }

  static DestinationException refused(String message) {
    return new DestinationException(Kind.REFUSED, message, Duration.ZERO);
  }

  static DestinationException unfit(String message) {
    return new DestinationException(Kind.UNFIT, message, Duration.ZERO);
  }

  Kind kind() {
    return kind;
  }

  Duration retryAfter() {
    return retryAfter;
  }
}
