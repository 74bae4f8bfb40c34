package dev.sorcha.peer.core.health;

import java.util.List;
import java.util.Optional;

/**
 * The origins that stand out among a node's stored messages. Each is given by its name, or the
 * start of its ID.
 *
 * @param retention the origin that takes most of the retention
 * @param streams the origin that takes most of the limit for pairs of origin and topic
 * @param excluded what {@code key:valid} leaves out, the largest number first
 */
public record OriginFacts(
    Optional<Share> retention, Optional<Share> streams, List<Excluded> excluded) {
  public static final OriginFacts NONE =
      new OriginFacts(Optional.empty(), Optional.empty(), List.of());

  /** The part of a limit that an origin takes, where 1 is all of it. */
  public record Share(String origin, boolean isOtherLeaf, double share) {
    long percent() {
      return Math.round(100 * share);
    }
  }

  /** The stored messages of an origin whose key was not valid when they arrived. */
  public record Excluded(String origin, long messages) {}
}
