package dev.sorcha.peer.core.health;

import dev.sorcha.peer.core.model.PrintableText;
import java.time.Duration;

/** Formats figures and untrusted text for findings. */
final class Text {

  private static final int MAX_LENGTH = 240;

  private record Unit(String symbol, long seconds) {}

  private Text() {}

  /** {@code 1 peer}, {@code 2 peers}. */
  static String count(long number, String noun) {
    return number + " " + noun + (number == 1 ? "" : "s");
  }

  /**
   * {@code 40 s}, {@code 12 min}, {@code 3 h}, {@code 2 d}: the largest unit of which there is 1.
   */
  static String span(Duration time) {
    Unit unit = unitOf(time);
    return time.toSeconds() / unit.seconds() + " " + unit.symbol();
  }

  /** Like {@link #span}, for a measurement that may fall just short of a whole unit. */
  static String roundedSpan(Duration time) {
    return span(time.plus(Duration.ofSeconds(unitOf(time).seconds()).dividedBy(2)));
  }

  private static Unit unitOf(Duration time) {
    if (time.toDays() > 1) {
      return new Unit("d", 86_400);
    }
    if (time.toHours() > 1) {
      return new Unit("h", 3_600);
    }
    return time.toMinutes() > 1 ? new Unit("min", 60) : new Unit("s", 1);
  }

  /** Sanitises untrusted text: replaces non-printable characters by {@code ?} and truncates it. */
  static String plain(String detail) {
    String text = Wording.of(detail);
    boolean isCut = text.codePointCount(0, text.length()) > MAX_LENGTH;
    return PrintableText.of(text, MAX_LENGTH) + (isCut ? "..." : "");
  }
}
