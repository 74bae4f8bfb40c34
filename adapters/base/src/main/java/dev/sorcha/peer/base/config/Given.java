package dev.sorcha.peer.base.config;

import java.util.List;

/**
 * An unchecked value of a key.
 *
 * @param texts one value, or the entries of a list
 * @param origin origin of the value: {@code peer.yaml:12} or {@code --port}
 */
record Given(Key<?> key, List<String> texts, String origin) {

  Given {
    texts = List.copyOf(texts);
  }

  /** Returns the value in one line. */
  String joined() {
    return String.join(", ", texts);
  }

  /** Returns the value for a message. */
  String shown() {
    return key.isSecret() ? DisplayText.HIDDEN : DisplayText.text(joined());
  }
}
