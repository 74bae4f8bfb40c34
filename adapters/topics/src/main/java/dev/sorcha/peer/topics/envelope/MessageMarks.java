package dev.sorcha.peer.topics.envelope;

import dev.sorcha.peer.wire.envelope.v1.Content;

/**
 * What a message says to the services above topics. Storage and ordering ignore it, so no value may
 * make an envelope invalid.
 *
 * @param expiresAt the deadline in Unix milliseconds, or 0 for none
 * @param tableVersion the version of a table of values after this message, or 0 for no table
 * @param tableBase the version to which it is a change, or 0 for a snapshot
 */
public record MessageMarks(long expiresAt, long tableVersion, long tableBase) {

  public static final MessageMarks NONE = new MessageMarks(0, 0, 0);

  /** The largest time or version. It stays exact in JSON. */
  public static final long MAX = (1L << 53) - 1;

  /** The earliest deadline that a caller may give, in 1973. Durations and seconds lie below it. */
  public static final long MIN_DEADLINE = 100_000_000_000L;

  /** The latest one. The year 9999 lies below it, and microseconds above. */
  public static final long MAX_DEADLINE = 999_999_999_999_999L;

  /** A tag and the longest number. */
  private static final int FIELD_BYTES = 11;

  /** The deadline that stands for one out of range. It has always passed. */
  private static final long UNREADABLE = 1;

  /**
   * Returns the marks of a message with a deadline.
   *
   * @throws IllegalArgumentException with a message for the user
   */
  public static MessageMarks expiringAt(long millis) {
    if (millis < MIN_DEADLINE || millis > MAX_DEADLINE) {
      throw new IllegalArgumentException(
          "expiresAt: %d looks like %s (expected: a point in time, in Unix milliseconds)"
              .formatted(
                  millis,
                  millis < MIN_DEADLINE ? "a duration or seconds" : "microseconds or nanoseconds"));
    }
    return new MessageMarks(millis, 0, 0);
  }

  static MessageMarks of(Content content) {
    long deadline = content.getExpiresAt();
    return deadline == 0 && content.getTableVersion() == 0
        ? NONE
        : new MessageMarks(
            deadline < 0 || deadline > MAX ? UNREADABLE : deadline,
            content.getTableVersion(),
            content.getTableBase());
  }

  Content.Builder addTo(Content.Builder content) {
    return content.setExpiresAt(expiresAt).setTableVersion(tableVersion).setTableBase(tableBase);
  }

  /**
   * Whether the message must no longer be acted on. A signed time that lies further ahead than the
   * message's whole lifetime shows that a clock is too wrong for the deadline to mean anything.
   *
   * @param publishedAt the envelope's time
   * @param now the later of the reader's clock and its peers', in Unix milliseconds
   */
  public boolean isExpired(long publishedAt, long now) {
    return expiresAt != 0
        && (now >= expiresAt || (publishedAt > now && publishedAt - now > expiresAt - publishedAt));
  }

  /** An upper bound for the bytes that they take in an envelope. */
  int sizeBytes() {
    return (expiresAt == 0 ? 0 : FIELD_BYTES) + (tableVersion == 0 ? 0 : 2 * FIELD_BYTES);
  }
}
