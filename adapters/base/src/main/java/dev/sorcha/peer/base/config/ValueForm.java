package dev.sorcha.peer.base.config;

import java.util.List;

/** Form of a value in a file, which editors check. */
sealed interface ValueForm {

  /** Any text. */
  record Text() implements ValueForm {}

  /** A number, or a text with a unit. */
  record Quantity() implements ValueForm {}

  /** A whole number in a range, both ends included. */
  record Whole(int least, int most) implements ValueForm {}

  /** {@code true} or {@code false}. */
  record Flag() implements ValueForm {}

  /** One of these words. */
  record Word(List<String> words) implements ValueForm {
    public Word {
      words = List.copyOf(words);
    }
  }
}
