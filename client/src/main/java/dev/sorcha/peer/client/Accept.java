package dev.sorcha.peer.client;

import java.util.Locale;

/** What a reader can accept, although the node keeps it from readers by default. */
public enum Accept {
  /** Messages whose deadline has passed. */
  EXPIRED,
  /** Messages that come after newer ones. A reader with its own cursor always gets them. */
  LATE,
  /** Messages whose key had been replaced or removed when they reached the node. */
  RETIRED,
  /** A loss of a subscriber's unread items, at which it would otherwise be suspended. */
  LOSS;

  /** Returns the name in the APIs. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
