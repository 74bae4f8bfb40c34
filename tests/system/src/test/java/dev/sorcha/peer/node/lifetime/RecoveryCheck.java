package dev.sorcha.peer.node.lifetime;

import java.util.ArrayList;
import java.util.List;

/**
 * Checks that a hub has every message that a linked leaf has published and still stores. The two
 * compare numbers, so neither the age of a message nor a wrong clock excuses its loss, as they may
 * between members.
 */
final class RecoveryCheck {
  private record LowDisk(Node node, long from, long until) {}

  private final World world;
  private final List<LowDisk> lowDisks = new ArrayList<>();

  RecoveryCheck(World world) {
    this.world = world;
  }

  /** Must be called once the life has settled. */
  void audit() {
    for (SignedEnvelope envelope : world.messaging.signed()) {
      Node leaf = envelope.origin();
      Tracked tracked = envelope.tracked;
      if (leaf.isLeaf
          && world.holdings.holds(leaf, tracked)
          && !tracked.deadLetterAt.contains(leaf)
          && leaf.rights.mayPublishSince(world.simulation.nanos(), tracked)) {
        world.hubs().stream()
            .filter(hub -> world.network.areLinked(leaf, hub, Scenario.READER_WAIT))
            .filter(hub -> !hub.history.hasStanding(tracked) && !predates(envelope, hub))
            .forEach(hub ->
                world.transcript.violated(
                    Promise.LEAVES_SUPPLY_THEIR_HUBS,
                    "%s lacks %s; its copies are %s",
                    hub,
                    envelope,
                    world.holdings.copies(tracked)));
      }
    }
  }

  /** {@link Audit} judges what is older than the hub, or than both its index and its IDs. */
  private boolean predates(SignedEnvelope envelope, Node hub) {
    return envelope.signedAt < hub.history.joinedAt
        || (world.messaging.indexOf(hub).holes.predatesTheIndex(envelope)
            && world.messaging.indexOf(hub).holes.isTooOldToAskFor(envelope));
  }

  void onLongLowDiskEnded(Node node, long since) {
    lowDisks.add(new LowDisk(node, since, world.simulation.nanos()));
  }

  private boolean wasLongLowAt(Node node, long nanos) {
    return lowDisks.stream()
        .anyMatch(it -> it.node() == node && it.from() < nanos && nanos < it.until());
  }

  /** Notes which of the {@link BadDays} an envelope has come through on its way to a node. */
  void onStored(Node node, SignedEnvelope envelope) {
    Transcript transcript = world.transcript;
    Node origin = envelope.origin();
    if (node == origin) {
      return;
    }
    transcript.reachedIf(
        node.isLeaf && wasLongLowAt(node, envelope.signedAt),
        Situation.LEAF_CATCHES_UP_AFTER_A_LOW_DISK);
    if (node.isLeaf || !origin.isLeaf) {
      return;
    }
    transcript.reachedIf(
        wasLongLowAt(node, envelope.signedAt), Situation.HUB_CATCHES_UP_AFTER_A_LOW_DISK);
    List<Holdings.Copy> earlier =
        world.holdings.copies(envelope.tracked).stream()
            .filter(it -> !it.node.isLeaf && !(it.node == node && it.isHeld()))
            .toList();
    if (envelope.tracked.pending.isEmpty() && earlier.stream().noneMatch(Holdings.Copy::isHeld)) {
      for (Holdings.Copy lost : earlier) {
        transcript.reachedIf(
            !world.nodes.contains(lost.node), Situation.LEAF_SUPPLIES_WHAT_A_LOST_HUB_HAD);
        transcript.reachedIf(
            lost.node.history.restoredAt > lost.storedAt,
            Situation.LEAF_SUPPLIES_WHAT_A_RESTORED_HUB_HAD);
      }
    }
  }
}
