package dev.sorcha.peer.base.config;

import java.util.List;

/**
 * One key of the configuration.
 *
 * @param section section in the original services; empty for a key at the root
 * @param name spelling in the original services; {@link Names} accepts others
 * @param type type of the value, or of each entry of a list
 * @param list whether the value is a list
 * @param fallback default value as in a file; empty for none; entries of a list are separated by a
 *     comma and a space
 */
record Key<T>(String section, String name, ValueType<T> type, boolean list, String fallback) {

  /** Returns the default, one text per entry. */
  List<String> fallbacks() {
    if (fallback.isEmpty()) {
      return List.of();
    }
    return list ? List.of(fallback.split(", ")) : List.of(fallback);
  }

  /**
   * Whether an empty text counts as absent. An empty path may come from an unset variable, and
   * would move the node's data.
   */
  boolean takesEmpty() {
    return fallback.isEmpty() && !equals(Keys.PERSISTENCE_PATH);
  }

  /** Whether the value must appear in no message, log or answer. */
  boolean isSecret() {
    return Keys.SECRET.contains(this);
  }

  /** Returns the full name, such as {@code PeerDiscovery.MinHealthyPeers}. */
  String path() {
    return section.isEmpty() ? name : section + "." + name;
  }
}
