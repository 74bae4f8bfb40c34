package dev.sorcha.peer.api.service.whereabouts;

import java.util.Locale;

/**
 * Whether one node has a transaction.
 *
 * @param reason an explanation, or empty; it may contain a peer's text
 */
public record Place(State state, String reason) {

  /** The possible answers. */
  public enum State {
    HAS,
    LACKS,
    /** The node had it, and has pruned it or found it damaged. */
    PRUNED,
    /** The node's validator has rejected it. */
    INVALID,
    UNKNOWN;

    /** The name in JSON. */
    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }
}
