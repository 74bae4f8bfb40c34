package dev.sorcha.peer.base.config;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the line that makes a YAML file invalid. The parser only names a nearby line, without the
 * cause.
 */
final class TypingMistake {

  private static final Pattern NO_BLANK = Pattern.compile("[ -]*([A-Za-z_-]+):[^ /].*");
  private static final Pattern OTHER_BLANK = Pattern.compile("(^[\\p{Zs}-]*|:)[\\p{Zs}&&[^ ]]");

  private TypingMistake() {}

  /** Returns the number of the first such line and its error. */
  static Optional<String> find(String text) {
    int number = 0;
    for (String line : text.lines().toList()) {
      number++;
      if (OTHER_BLANK.matcher(line).find()) {
        return Optional.of(
            "%d: %s (expected: an ordinary space)"
                .formatted(number, DisplayText.text(line.strip())));
      }
      Matcher key = NO_BLANK.matcher(line);
      if (key.matches() && Keys.isKnown(key.group(1))) {
        return Optional.of(
            "%d: %s (expected: a space after the colon)"
                .formatted(number, DisplayText.text(line.strip())));
      }
    }
    return Optional.empty();
  }
}
