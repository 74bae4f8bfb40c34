package dev.sorcha.peer.node.lifetime;

import dev.sorcha.peer.node.lifetime.Holdings.Copy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * Decides whether a node may lack a transaction. It may not if it ever had time to fetch it from a
 * neighbour, whatever gaps it has reported.
 */
final class LossCauses {
  /** A node asks for nothing older than this share of the IDs that it remembers. */
  private static final double RECOGNISED = 0.9;

  /** It searches for a recorded loss until it has stored this many times those IDs. */
  private static final double SEARCHED = 1.75;

  private static final long FIRST_READ_NANOS = Duration.ofSeconds(15).toNanos();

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
    // A new node reads one log after another, and the first may already fill its memory.
    long readBy =
        chance.from() + (copy.tracked.acceptedAt < node.history.joinedAt ? FIRST_READ_NANOS : 0);
    long soughtFrom =
        Math.min(readBy, world.gapCauses.firstMissed(node, copy).orElse(Holdings.NEVER));
    if (isOlderThanMemory(node, copy.tracked, soughtFrom)
        || (soughtFrom == readBy && followsAFullMemoryOfNewerOnes(node, copy))
        || hasStoredSince(node, copy.tracked, chance.from() + Contacts.EXCHANGE_NANOS, SEARCHED)) {
      return Optional.of(Cause.OLDER_THAN_MEMORY);
    }
    if (isRestoredBehindTheCursor(node, copy)) {
      return Optional.of(Cause.RESTORED_BEHIND_THE_CURSOR);
    }
    if (isRepairedBehindTheCursor(node, chance)) {
      return Optional.of(Cause.REPAIRED_BEHIND_THE_CURSOR);
    }
    // Between members, a clock that changes after their first full exchange comes too late.
    boolean areMembers = !node.isLeaf && !copy.node.isLeaf;
    if (isMisdated(node, copy, areMembers ? chance.from() + Contacts.EXCHANGE_NANOS : now())
        || isHistoryThatAnotherMemberMisdates(node, copy.tracked)) {
      return Optional.of(Cause.MISDATED);
    }
    return Optional.empty();
  }

  /**
   * A new member adopts the cursors of the first log that seems to have all the history it wants.
   */
  private boolean isHistoryThatAnotherMemberMisdates(Node node, Tracked tracked) {
    return world.scenario.isPrivate()
        && !node.isLeaf
        && tracked.acceptedAt < node.history.joinedAt
        && world.holdings.copies(tracked).stream()
            .anyMatch(it ->
                !it.node.isLeaf
                    && it.storedAt < node.history.joinedAt
                    && isMisdated(node, it, node.history.joinedAt));
  }

  /**
   * A node reads a log in its order. If the log got an old transaction late, the newer ones before
   * it can fill the node's memory first.
   */
  private boolean followsAFullMemoryOfNewerOnes(Node node, Copy copy) {
    long spreadAt = world.holdings.copies(copy.tracked).getFirst().storedAt;
    long newer =
        world.holdings.copies(copy.node).stream()
            .filter(it -> it.position < copy.position && node.history.hasStanding(it.tracked))
            .map(it -> it.tracked)
            .distinct()
            .filter(it -> world.holdings.copies(it).getFirst().storedAt > spreadAt)
            .count();
    return !node.isArchive && newer >= world.scenario.idsOf(node);
  }

  /** Whether a node has passed the place of a copy between its pruning and a restore. */
  boolean isRestoredBehindTheCursor(Node node, Copy copy) {
    return copy.node.history.wasRestored
        && world.holdings.copies(copy.node, copy.tracked).stream()
            .filter(
                it -> it.position == copy.position && it.isPruned() && it.endedAt < copy.storedAt)
            .anyMatch(it -> world.contacts.met(node, copy.node, it.endedAt, copy.storedAt));
  }

  /**
   * In a large open network, a node does not ask a log again for a body that it could not serve.
   * Reconciliation finds the repair only among the holder's newest records. For any other node than
   * an archive, an older one is {@link Cause#OLDER_THAN_MEMORY} anyway.
   */
  private boolean isRepairedBehindTheCursor(Node node, Chance chance) {
    Copy copy = chance.copy();
    List<Copy> log = world.holdings.copies(copy.node);
    long newer =
        log.stream()
            .filter(it -> it.position > copy.position && it.storedAt <= chance.from())
            .mapToLong(it -> it.position)
            .distinct()
            .count();
    return node.isArchive
        && !world.scenario.isPrivate()
        && world.scenario.has(Mode.ABOVE_MESH_LIMIT)
        && newer >= GapCauses.COMPARED * world.scenario.idsOf(copy.node)
        && world.holdings.copies(copy.node, copy.tracked).stream()
            .filter(it -> it.position == copy.position && it.isDestroyed())
            .anyMatch(it -> world.contacts.met(node, copy.node, it.endedAt, copy.storedAt));
  }

  /** Whether a node could not tell at some time if it has ever had a transaction. */
  boolean isOlderThanMemory(Node node, Tracked tracked, long nanos) {
    return hasStoredSince(node, tracked, nanos, RECOGNISED);
  }

  /** Whether a node has filled a share of its memory since a transaction first reached any log. */
  boolean hasStoredSince(Node node, Tracked tracked, long until, double share) {
    return hasStoredBetween(node, world.holdings.copies(tracked).getFirst().storedAt, until, share);
  }

  private boolean hasStoredBetween(Node node, long from, long until, double share) {
    return !node.isArchive
        && world.holdings.copies(node).stream()
                .filter(it -> from <= it.storedAt && it.storedAt <= until)
                .mapToLong(it -> it.position)
                .distinct()
                .count()
            >= share * world.scenario.idsOf(node);
  }

  /**
   * Bytes that have returned after pruning take their date from the first record. Once that is
   * forgotten, only a node that wants the whole history asks for them.
   */
  private boolean hasLostItsDate(Node node, Copy copy) {
    return !node.isArchive
        && !node.wantsHistory
        && hasReturned(copy)
        && world.holdings.copies(copy.node, copy.tracked).getFirst().forgottenAt != Holdings.NEVER;
  }

  /** Whether a copy looks too old to a node, usually because a clock has changed. */
  boolean isMisdated(Node node, Copy copy) {
    return isMisdated(node, copy, now());
  }

  /**
   * A transaction looks older by as much as the clocks of its holders have gained since they stored
   * it, and as the node's own clock has lost. That matters only if the transaction then seems to
   * predate the node's first start, or the IDs that the node can compare.
   */
  private boolean isMisdated(Node node, Copy copy, long until) {
    if (hasLostItsDate(node, copy)) {
      return true;
    }
    List<Copy> copies = world.holdings.copies(copy.tracked);
    if (copies.stream().noneMatch(it -> it.node.clock.wasEverWrong())
        && !node.clock.wasEverWrong()) {
      return false;
    }
    long spreadAt = copies.getFirst().storedAt;
    long gained =
        copies.stream()
            .filter(it -> it.storedAt <= copy.storedAt)
            .mapToLong(it -> it.node.clock.gainBetween(it.storedAt, until).toNanos())
            .sum();
    long lost = node.clock.lossBetween(oldestDateInUse(node, spreadAt), until).toNanos();
    boolean seemsToPredateTheNode =
        !node.isArchive
            && !node.wantsHistory
            && spreadAt - gained < node.beginOf(copy.tracked)
            && (gained > 0 || node.clock.lossBetween(0, until).isPositive());
    boolean seemsOlderThanMemory =
        gained + lost > 0
            && hasStoredBetween(node, 0, until, RECOGNISED)
            && hasStoredBetween(node, spreadAt - gained - lost, until, GapCauses.COMPARED);
    return seemsToPredateTheNode || seemsOlderThanMemory;
  }

  /** When a node stored the oldest record that it remembered at some time. */
  private long oldestDateInUse(Node node, long nanos) {
    return world.holdings.copies(node).stream()
        .filter(it -> it.forgottenAt > nanos)
        .mapToLong(it -> it.storedAt)
        .reduce(nanos, Math::min);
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
