package dev.sorcha.peer.base.config;

import dev.sorcha.peer.core.model.Roles;
import java.util.List;
import java.util.Optional;

/** Interprets the words of the key {@code Roles}. */
final class RoleWords {

  /** Fetches transactions, but does not relay them. */
  static final String READ_ONLY = "ReadOnly";

  /** Relays transactions, like every node that is not read-only. */
  static final String FULL = "Full";

  /** Accepts registrations of peers. */
  static final String BOOTSTRAP = "Bootstrap";

  private RoleWords() {}

  /** Returns the expected combination; empty if the words are compatible. */
  static Optional<String> contradiction(List<String> words) {
    if (words.isEmpty()) {
      return Optional.of("at least one of ReadOnly, Full and Bootstrap");
    }
    return words.contains(READ_ONLY) && words.contains(FULL)
        ? Optional.of("ReadOnly or Full: a full node relays transactions, a read-only one does not")
        : Optional.empty();
  }

  /**
   * @param words compatible words
   */
  static Roles of(List<String> words) {
    return new Roles(!words.contains(READ_ONLY), words.contains(BOOTSTRAP));
  }
}
