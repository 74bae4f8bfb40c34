package dev.sorcha.peer.node.lifetime;

import dev.sorcha.peer.core.boundary.Frame;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks that a hub has every message that a linked leaf has published and still stores. The two
 * compare numbers, so neither the age of a message nor a wrong clock excuses its loss, as they may
 * between members. A hub also has what a leaf has received from a lost member, or from the hub
 * itself before a restore.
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
      Tracked tracked = envelope.tracked;
      for (Node hub : world.hubs()) {
        if (!hub.history.hasStanding(tracked) && !predates(envelope, hub)) {
          world.nodes.stream()
              .filter(leaf -> leaf.isLeaf && world.holdings.holds(leaf, tracked))
              .filter(leaf -> world.network.areLinked(leaf, hub, Scenario.READER_WAIT))
              .filter(leaf -> mustSupply(leaf, hub, envelope))
              .forEach(leaf ->
                  world.transcript.violated(
                      Promise.LEAVES_SUPPLY_THEIR_HUBS,
                      "%s lacks %s, which %s has; its copies are %s",
                      hub,
                      envelope,
                      leaf,
                      world.holdings.copies(tracked)));
        }
      }
    }
  }

  private boolean mustSupply(Node leaf, Node hub, SignedEnvelope envelope) {
    Node origin = envelope.origin();
    Tracked tracked = envelope.tracked;
    long now = world.simulation.nanos();
    if (origin.isLeaf) {
      return origin == leaf
          && !tracked.deadLetterAt.contains(leaf)
          && leaf.rights.mayPublishSince(now, tracked);
    }
    // Only a real member list tells a hub who is missing.
    return hub.member.isPresent()
        && (origin == hub || !world.nodes.contains(origin))
        && tracked.transaction.size() <= Frame.MAX_WHOLE
        && leaf.rights.isUnbrokenSince(envelope.signedAt, tracked)
        && world.messaging.indexOf(leaf).hasStanding(envelope)
        && !world.lossCauses.maySeemTooOld(hub, tracked, now);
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
    transcript.reachedIf(
        !node.isLeaf
            && !origin.isLeaf
            && world.holdings.copies(envelope.tracked).stream().anyMatch(it -> it.node.isLeaf)
            && world.nodes.stream()
                .noneMatch(
                    it -> it != node && !it.isLeaf && world.holdings.holds(it, envelope.tracked))
            && node.history.givenAt.getOrDefault(envelope.tracked.id(), -1L)
                <= node.history.restoredAt,
        Situation.LEAF_SUPPLIES_A_MESSAGE_OF_A_MEMBER);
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
