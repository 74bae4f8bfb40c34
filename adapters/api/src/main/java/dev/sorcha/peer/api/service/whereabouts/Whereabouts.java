package dev.sorcha.peer.api.service.whereabouts;

import dev.sorcha.peer.base.facts.Trail;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.model.PeerId;
import java.util.List;
import java.util.Optional;

/**
 * Where a transaction is now.
 *
 * @param peers the linked peers, the leaves that may receive its topic, and other known peers
 * @param topic the topic of an envelope that is stored here
 * @param otherLeaves the number of linked leaves that were not asked
 * @param answers what the peers have answered
 * @param trail what this node remembers of it
 */
public record Whereabouts(
    Place here,
    List<Peer> peers,
    Optional<String> topic,
    int otherLeaves,
    Report.Traced answers,
    Trail trail,
    List<String> partitionSigns) {

  /** One other node. */
  public record Peer(PeerId id, boolean isLeaf, boolean isLinked, Place place) {}
}
