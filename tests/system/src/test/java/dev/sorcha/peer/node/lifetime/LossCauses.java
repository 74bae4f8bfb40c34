package dev.sorcha.peer.node.lifetime;

import dev.sorcha.peer.node.lifetime.Holdings.Copy;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * Decides whether a node may lack a transaction. It may not if it ever had time to fetch it from a
 * neighbour, whatever gaps it has reported.
 */
final class LossCauses {
  private final World world;

  /** A node could fetch a copy from this time on. */
  private record Chance(Copy copy, long from) {}

  LossCauses(World world) {
    this.world = world;
  }

  /** Why a node of a settled network lacks a transaction; empty if it must have it. */
  Optional<Cause> of(Node node, Tracked tracked) {
    if (world.holdings.copies(tracked).stream().allMatch(LossCauses::isDeadLetterOfALeaf)
        && !tracked.deadLetterAt.isEmpty()) {
      return Optional.of(Cause.DEAD_LETTER);
    }
    List<Optional<Cause>> obstacles = chances(node, tracked).map(it -> obstacle(node, it)).toList();
    if (!obstacles.isEmpty()) {
      return obstacles.contains(Optional.<Cause>empty()) ? Optional.empty() : obstacles.getFirst();
    }
    List<Copy> copies =
        world.holdings.copies(tracked).stream().filter(it -> maySupply(it, node)).toList();
    if (copies.stream().anyMatch(Copy::isHeld)) {
      return Optional.of(Cause.NO_LINK_TO_A_HOLDER);
    }
    return Optional.of(
        copies.stream().anyMatch(Copy::isPruned)
            ? Cause.PRUNED_BEFORE_FETCHING
            : Cause.DESTROYED_BEFORE_FETCHING);
  }

  /** A member's dead letter stays in its log, where its neighbours find it. A leaf's does not. */
  private static boolean isDeadLetterOfALeaf(Copy copy) {
    return copy.node.isLeaf && copy.tracked.deadLetterAt.contains(copy.node);
  }

  /** A leaf passes on only its own messages. */
  private boolean maySupply(Copy copy, Node to) {
    return copy.node != to
        && !isDeadLetterOfALeaf(copy)
        && !(to.isLeaf && hasReturned(copy))
        && (!copy.node.isLeaf || copy.node.history.givenAt.containsKey(copy.tracked.id()));
  }

  /**
   * Bytes that return while the log still has their pruned record keep its sequence. The topic
   * index does not deliver them again, either to applications or to leaves.
   */
  boolean hasReturned(Copy copy) {
    return world.holdings.copies(copy.node, copy.tracked).stream()
        .anyMatch(first ->
            first.isPruned()
                && first.position < copy.position
                && first.endedAt <= copy.storedAt
                && copy.storedAt <= first.forgottenAt);
  }

  private Stream<Chance> chances(Node node, Tracked tracked) {
    long lackingSince =
        world.holdings.copies(node, tracked).stream()
            .mapToLong(it -> it.endedAt)
            .filter(at -> at != Holdings.NEVER)
            .reduce(node.history.restoredAt, Math::max);
    return world.holdings.copies(tracked).stream()
        .filter(it -> maySupply(it, node))
        .flatMap(it -> chance(node, it, lackingSince).stream());
  }

  private Optional<Chance> chance(Node node, Copy copy, long lackingSince) {
    boolean isAtHand =
        copy.isHeld() && world.network.areLinked(node, copy.node, Scenario.READER_WAIT);
    // Between a leaf and a hub, a message can wait for an earlier one until it is pruned.
    if (!isAtHand && (node.isLeaf || copy.node.isLeaf)) {
      return Optional.empty();
    }
    OptionalLong first =
        world.contacts.firstExchange(
            node, copy.node, Math.max(lackingSince, copy.storedAt), copy.endedAt);
    return isAtHand || first.isPresent()
        ? Optional.of(new Chance(copy, first.orElse(world.simulation.nanos())))
        : Optional.empty();
  }

  private Optional<Cause> obstacle(Node node, Chance chance) {
    Copy copy = chance.copy();
    if (copy.node.isLeaf && !copy.node.rights.mayPublishSince(now(), copy.tracked)) {
      return Optional.of(Cause.RIGHT_TO_PUBLISH_WITHDRAWN);
    }
    if (copy.node.isLeaf
        && world
            .messaging
            .envelopeOf(copy.tracked.id())
            .filter(world.messaging.indexOf(node).holes::isLeftToMembers)
            .isPresent()) {
      return Optional.of(Cause.PASSED_BEFORE_A_NEW_HUB);
    }
    if (node.isLeaf
        && world
            .messaging
            .envelopeOf(copy.tracked.id())
            .filter(world.messaging.indexOf(copy.node).holes::awaitsALostOrigin)
            .isPresent()) {
      return Optional.of(Cause.AWAITS_A_LOST_ORIGIN);
    }
    return Optional.of(Cause.PASSED_OVER)
        .filter(_ -> mayPassOver(node, copy, chance.from() + Contacts.EXCHANGE_NANOS));
  }

  /** Whether a node that reads a copy's place by some time may leave it there. */
  private boolean mayPassOver(Node node, Copy copy, long until) {
    return maySeemTooOld(node, copy.tracked, until) || isRestoredOrRepaired(copy);
  }

  /** Such a copy can lie behind the cursors of those who have read its log. */
  boolean isRestoredOrRepaired(Copy copy) {
    return world.transcript.tolerates(Leniency.PASSING_OVER)
        && (copy.node.history.wasRestored
            || world.holdings.copies(copy.node, copy.tracked).size() > 1);
  }

  /** Whether a node has stored half its memory since a transaction, or a clock was wrong. */
  boolean maySeemTooOld(Node node, Tracked tracked, long until) {
    List<Copy> copies = world.holdings.copies(tracked);
    if (!world.transcript.tolerates(Leniency.PASSING_OVER) || copies.isEmpty()) {
      return false;
    }
    // The authority's clock dates the grants of a leaf.
    Stream<Node> clocks =
        node.isLeaf
            ? world.everyNode.stream()
            : Stream.concat(Stream.of(node), copies.stream().map(it -> it.node));
    long stored =
        world.holdings.copies(node).stream()
            .filter(it -> copies.getFirst().storedAt <= it.storedAt && it.storedAt <= until)
            .count();
    return (!node.isArchive && 2 * stored >= world.scenario.idsOf(node))
        || clocks.anyMatch(it -> it.clock.wasEverWrong());
  }

  private long now() {
    return world.simulation.nanos();
  }

  /** What the record says about a transaction that a node lacks. */
  String describe(Node node, Tracked tracked) {
    return "its copies are %s, and %s could fetch it from %s"
        .formatted(
            world.holdings.copies(tracked),
            node,
            chances(node, tracked)
                .map(it -> "%s at %.1f s".formatted(it.copy().node, it.from() / 1e9))
                .toList());
  }
}
