package dev.sorcha.peer.app.cli;

import java.util.List;
import org.apache.commons.text.similarity.DamerauLevenshteinDistance;

/** Suggests commands and options for a mistyped word. */
final class Suggestions {

  /** Counts changed, added, removed and swapped letters. */
  private static final DamerauLevenshteinDistance TYPING_ERRORS = new DamerauLevenshteinDistance();

  private Suggestions() {}

  /** Returns the words that differ from the typed one by few errors. */
  static List<String> near(String typed, List<String> words) {
    String word = typed.split(" ", 2)[0];
    int max = Math.max(1, word.length() / 3);
    return words.stream()
        .filter(known ->
            TYPING_ERRORS.apply(word, known) <= max
                || (word.length() > 2 && known.startsWith(word)))
        .toList();
  }
}
