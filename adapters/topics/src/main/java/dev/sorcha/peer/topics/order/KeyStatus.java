package dev.sorcha.peer.topics.order;

import java.util.Locale;

/** What a node knew of a signing key when a message arrived. */
public enum KeyStatus {
  /** It was admitted to publish. */
  VALID,
  /**
   * It had been retired, but the message was signed before that, and arrived before this node had
   * caught up with its neighbours.
   */
  FORMER,
  /** It had been replaced, removed or revoked. */
  RETIRED,
  /** No admission to publish was known. */
  UNKNOWN;

  /** Whether the key had been retired, whenever it signed. */
  public boolean isRetired() {
    return this == FORMER || this == RETIRED;
  }

  /** The name in the APIs. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
