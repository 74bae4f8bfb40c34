package dev.sorcha.peer.base.config;

import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;
import org.apache.commons.text.similarity.DamerauLevenshteinDistance;

/** Compares spellings of keys and suggests corrections. */
final class Names {

  /** Longest compared name; the longest key has less than half of this. */
  private static final int MAX_CHARACTERS = 64;

  /** Counts changed, added, removed and swapped letters. */
  private static final DamerauLevenshteinDistance TYPING_ERRORS = new DamerauLevenshteinDistance();

  private Names() {}

  /** Normalises a name, so that PascalCase, camelCase, kebab-case and snake_case are equal. */
  static String normal(String name) {
    return name.replace("-", "").replace("_", "").toLowerCase(Locale.ROOT);
  }

  /**
   * Whether a name is a known one with at most one typing error in four letters. That is stricter
   * than a suggestion, so that {@code App} is not taken for {@code Api}.
   */
  static boolean resembles(String name, String known) {
    String given = normal(name);
    return given.length() <= MAX_CHARACTERS
        && TYPING_ERRORS.apply(given, normal(known)) <= known.length() / 4;
  }

  /** Returns the nearest candidate with at most two typing errors, or a third of its length. */
  static Optional<String> nearest(String name, Collection<String> candidates) {
    String wanted = normal(name);
    if (wanted.length() > MAX_CHARACTERS) {
      return Optional.empty();
    }
    return candidates.stream()
        .filter(candidate -> {
          String known = normal(candidate);
          return TYPING_ERRORS.apply(wanted, known) <= Math.max(2, known.length() / 3);
        })
        .min(Comparator.comparingInt(candidate -> TYPING_ERRORS.apply(wanted, normal(candidate))));
  }
}
