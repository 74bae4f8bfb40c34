package dev.sorcha.peer.core.model;

import java.util.Locale;
import java.util.Optional;

/**
 * The identity of a peer: SHA-256 of its certificate's public key (SubjectPublicKeyInfo), as 64
 * lower-case hex digits. Claims of a message about its sender never override it.
 */
public record PeerId(String hex) implements Comparable<PeerId> {

  private static final int DIGITS = 64;

  /**
   * @throws IllegalArgumentException unless it is 64 lower-case hex digits
   */
  public PeerId {
    if (!isValid(hex)) {
      throw new IllegalArgumentException(
          "peer id: '"
              + (hex.length() > 80 ? hex.substring(0, 80) + "..." : hex)
              + "' (expected: 64 lower-case hex digits)");
    }
  }

  /** Whether the text has the form of a peer ID, for callers that ignore other texts. */
  public static boolean isValid(String text) {
    if (text.length() != DIGITS) {
      return false;
    }
    // A loop, because a regular expression took a sixth of a simulation's time.
    for (int i = 0; i < DIGITS; i++) {
      char digit = text.charAt(i);
      if ((digit < '0' || digit > '9') && (digit < 'a' || digit > 'f')) {
        return false;
      }
    }
    return true;
  }

  /**
   * Reads a peer ID from a message. Returns empty for other texts, such as {@code node-7}, because
   * the original services name peers freely. Digits may be in upper case.
   */
  public static Optional<PeerId> named(String text) {
    String lower = text.toLowerCase(Locale.ROOT);
    return isValid(lower) ? Optional.of(new PeerId(lower)) : Optional.empty();
  }

  /** The first ten digits, for lines that people read. */
  public String shortHex() {
    return TxId.shorten(hex);
  }

  @Override
  public int compareTo(PeerId other) {
    return hex.compareTo(other.hex);
  }

  @Override
  public String toString() {
    return hex;
  }
}
