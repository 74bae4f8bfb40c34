package dev.sorcha.peer.sim.world;

import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.gossip.GossipConfig;
import dev.sorcha.peer.core.guard.LimitsConfig;
import dev.sorcha.peer.core.link.LinkConfig;
import dev.sorcha.peer.core.peers.MembershipConfig;
import dev.sorcha.peer.core.reconcile.ReconcileConfig;
import java.util.Optional;

/**
 * A bug planted in the world around the nodes. Tests use it to show that the simulator detects
 * failures.
 */
public interface Sabotage {

  /** No bug. */
  Sabotage NONE = new Sabotage() {};

  /** The frame that arrives at this node in place of the given one; empty loses it silently. */
  default Optional<Frame> onWire(int to, Frame frame) {
    return Optional.of(frame);
  }

  /** The bytes that a node's disk stores in place of this body. */
  default byte[] onDisk(int node, byte[] body) {
    return body;
  }

  /** Changes the default gossip configuration. */
  default GossipConfig configured(GossipConfig defaults) {
    return defaults;
  }

  /** Changes the membership configuration of the scenario. */
  default MembershipConfig configured(MembershipConfig asTheScenarioSays) {
    return asTheScenarioSays;
  }

  /** Changes the default link configuration. */
  default LinkConfig configured(LinkConfig defaults) {
    return defaults;
  }

  /** Changes the default configuration of reconciliation. */
  default ReconcileConfig configured(ReconcileConfig defaults) {
    return defaults;
  }

  /** Changes the default limits for each peer. */
  default LimitsConfig configured(LimitsConfig defaults) {
    return defaults;
  }

  /**
   * Whether all nodes are in one private network, where every address is its own net group. An
   * attacker with many addresses may fill a whole table there.
   */
  default boolean hidesNetGroups() {
    return false;
  }

  /** Whether the store of a node fails to report this commit. */
  default boolean isUntold(int node) {
    return false;
  }
}
