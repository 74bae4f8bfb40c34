package dev.sorcha.peer.api.auth;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** A right of an API token. */
public enum Right {
  /** To read transactions, deliveries and the state of the node. */
  READ,
  /** To submit transactions and verdicts. */
  SUBMIT,
  /** To judge transactions before the node stores them. */
  VALIDATE,
  /** To do everything, the other rights included. */
  OPERATE;

  /** Returns the name in files and messages. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Finds a right by its name. */
  public static Optional<Right> of(String word) {
    return Stream.of(values()).filter(right -> right.word().equals(word)).findFirst();
  }
}
