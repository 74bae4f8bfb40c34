package dev.sorcha.peer.client.internal;

import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Reads the header {@code Retry-After} of RFC 9110. */
public final class RetryAfter {

  /** A server's mistake must not stop its client for days. */
  public static final Duration MAX = Duration.ofHours(1);

  /** The current format of HTTP dates, and the two obsolete ones that recipients must accept. */
  private static final List<DateTimeFormatter> DATES =
      List.of(
          DateTimeFormatter.RFC_1123_DATE_TIME,
          inUtc("EEEE, dd-MMM-yy HH:mm:ss 'GMT'"),
          inUtc("EEE MMM ppd HH:mm:ss yyyy"));

  private RetryAfter() {}

  private static DateTimeFormatter inUtc(String pattern) {
    return DateTimeFormatter.ofPattern(pattern, Locale.US).withZone(ZoneOffset.UTC);
  }

  /** Returns the wait, which is zero for a date in the past and for a malformed value. */
  public static Duration parse(String header, Instant now) {
    String value = header.strip();
    if (value.matches("\\d+")) {
      return Duration.ofSeconds(
          new BigInteger(value).min(BigInteger.valueOf(MAX.toSeconds())).longValue());
    }
    return DATES.stream()
        .flatMap(format -> date(value, format).stream())
        .filter(now::isBefore)
        .map(date -> Duration.between(now, date))
        .map(wait -> wait.compareTo(MAX) > 0 ? MAX : wait)
        .min(Comparator.naturalOrder())
        .orElse(Duration.ZERO);
  }

  private static Optional<Instant> date(String value, DateTimeFormatter format) {
    try {
      return Optional.of(format.parse(value, Instant::from));
    } catch (DateTimeParseException otherFormat) {
      return Optional.empty();
    }
  }
}
