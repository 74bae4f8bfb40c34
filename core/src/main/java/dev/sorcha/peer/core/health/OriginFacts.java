package dev.sorcha.peer.core.health;

import java.util.Optional;

/**
 * The origins that stand out among a node's stored messages. Each is given by its name, or the
 * start of its ID.
 *
 * @param retention the origin that takes most of the retention
 * @param strands the origin that takes most of the limit for pairs of origin and topic
 */
public record OriginFacts(Optional<Share> retention, Optional<Share> strands) {
  public static final OriginFacts NONE = new OriginFacts(Optional.empty(), Optional.empty());

  /** The part of a limit that an origin takes, where 1 is all of it. */
  public record Share(String origin, boolean isOtherLeaf, double share) {
    long percent() {
      return Math.round(100 * share);
    }
  }
}
