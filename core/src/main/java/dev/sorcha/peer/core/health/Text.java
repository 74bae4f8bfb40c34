package dev.sorcha.peer.core.health;

import java.time.Duration;
import java.time.temporal.ChronoUnit;

/** Formats figures and untrusted text for findings. */
final class Text {

  private static final int MAX_LENGTH = 160;

  private Text() {}

  /** {@code 1 peer}, {@code 2 peers}. */
  static String count(long number, String noun) {
    return number + " " + noun + (number == 1 ? "" : "s");
  }

  /**
   * {@code 40 s}, {@code 12 min}, {@code 3 h}, {@code 2 d}: the largest unit of which there is 1.
   */
  static String span(Duration time) {
    ChronoUnit unit = unitOf(time);
    String symbol =
        switch (unit) {
          case DAYS -> " d";
          case HOURS -> " h";
          case MINUTES -> " min";
          default -> " s";
        };
    return time.toSeconds() / unit.getDuration().toSeconds() + symbol;
  }

  /** Like {@link #span}, for a measurement that may fall just short of a whole unit. */
  static String roundedSpan(Duration time) {
    return span(time.plus(unitOf(time).getDuration().dividedBy(2)));
  }

  private static ChronoUnit unitOf(Duration time) {
    if (time.toDays() > 1) {
      return ChronoUnit.DAYS;
    }
    if (time.toHours() > 1) {
      return ChronoUnit.HOURS;
    }
    return time.toMinutes() > 1 ? ChronoUnit.MINUTES : ChronoUnit.SECONDS;
  }

  /** Sanitises untrusted text: replaces non-printable characters by {@code ?} and truncates it. */
  static String plain(String detail) {
    String text = Wording.of(detail);
    StringBuilder out = new StringBuilder();
    for (int i = 0; i < text.length() && i < MAX_LENGTH; i++) {
      char c = text.charAt(i);
      out.append(c < ' ' || c > '~' ? '?' : c);
    }
    return text.length() > MAX_LENGTH ? out.append("...").toString() : out.toString();
  }
}
