package dev.sorcha.peer.node.cli;

import dev.sorcha.peer.node.config.EditDistance;
import java.util.List;

/** Suggests commands and options for a mistyped word. */
final class Suggestions {

  private Suggestions() {}

  /** Returns the words that differ from the typed one by few errors. */
  static List<String> near(String typed, List<String> words) {
    String word = typed.split(" ", 2)[0];
    int max = Math.max(1, word.length() / 3);
    return words.stream()
        .filter(known ->
            EditDistance.between(word, known) <= max
                || (word.length() > 2 && known.startsWith(word)))
        .toList();
  }
}
