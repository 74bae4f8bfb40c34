package dev.sorcha.peer.node.lifetime;

import dev.sorcha.peer.base.facts.Gap;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A node that knows of its own removal closes every stream, but a peer that does not know of it can
 * still exchange single calls with it. Neither can read the other's log, so each may infer a gap.
 */
final class CallsAfterRemoval {
  /** The peer waits this long for a stream. */
  private static final Duration STREAM_WAIT = Duration.ofSeconds(15);

  private record Contact(NodeRun run, PeerId removed, long since) {}

  private final World world;
  private final List<Contact> contacts = new ArrayList<>();

  /** The sequence from which each removed node may infer gaps. */
  private final Map<Node, Long> ofRemoved = new HashMap<>();

  /** The sequences that peers have had while such a contact outlasted their wait. */
  private final Set<Map.Entry<Node, Long>> ofPeers = new HashSet<>();

  CallsAfterRemoval(World world) {
    this.world = world;
  }

  void stepped(NodeRun run, List<Effect> effects) {
    for (Contact contact : contacts) {
      if (contact.run() == run
          && world.simulation.since(contact.since()).compareTo(STREAM_WAIT) >= 0) {
        ofPeers.add(Map.entry(run.node, run.store.lastSequence()));
      }
    }
    for (Effect effect : effects) {
      if (effect instanceof Effect.Publish(NodeEvent.PeerUp up) && up.path().equals("unary")) {
        onCalled(run, up.peer());
      } else if (effect instanceof Effect.Publish(NodeEvent.PeerDown down)) {
        contacts.removeIf(it -> it.run() == run && it.removed().equals(down.peer()));
      }
    }
  }

  private void onCalled(NodeRun run, PeerId peer) {
    if (knowsOfItsRemoval(run)) {
      ofRemoved.merge(run.node, run.store.lastSequence(), Math::min);
    } else if (world.running().stream()
        .anyMatch(it -> it.node.id.equals(peer) && knowsOfItsRemoval(it))) {
      contacts.add(new Contact(run, peer, world.simulation.nanos()));
    }
  }

  private static boolean knowsOfItsRemoval(NodeRun run) {
    return run.node.member.filter(Member::holdsItsOwnRemoval).isPresent();
  }

  boolean explains(Node node, Gap gap) {
    return ofRemoved.getOrDefault(node, Long.MAX_VALUE) <= gap.through()
        || ofPeers.contains(Map.entry(node, gap.through()));
  }
}
