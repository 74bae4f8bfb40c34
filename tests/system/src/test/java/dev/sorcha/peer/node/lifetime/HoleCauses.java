package dev.sorcha.peer.node.lifetime;

import dev.sorcha.peer.topics.order.Placement;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Checks that one node passes over no envelope without a cause, and calls none late that it has not
 * passed over. A cause concerns that node and that envelope at the moment of the decision. It comes
 * from the {@link Holdings}, links and faults of the life, and never from what a node reports.
 */
final class HoleCauses {

  /** The waits in an open network, less a tick: for any message, and for one before its time. */
  private static final Duration TIMEOUT = Duration.ofSeconds(28);

  private static final Duration PREDATING_TIMEOUT = Duration.ofSeconds(3);

  /** An envelope can reach the log between a decision and the time slice that carries it out. */
  private static final Duration DECISION_TIME = Duration.ofMillis(100);

  /** The evidence for a decision can be this old. */
  private static final Duration INQUIRY_TIME = Duration.ofSeconds(5);

  private final World world;
  private final Node node;
  private final IndexRecord index;
  private final Map<SignedEnvelope, MessageExcuse> givenUp = new HashMap<>();

  /** When each node last sent this one a frame. */
  private final Map<Node, Long> heardAt = new LinkedHashMap<>();

  private long importedOfflineAt = -1;
  private long indexLostAt = -1;

  HoleCauses(World world, Node node, IndexRecord index) {
    this.world = world;
    this.node = node;
    this.index = index;
  }

  void onFrameFrom(Node neighbour) {
    heardAt.put(neighbour, world.simulation.nanos());
  }

  void onIndexLost() {
    indexLostAt = world.simulation.nanos();
  }

  boolean predatesTheIndex(SignedEnvelope envelope) {
    return wasIndexLostAfter(envelope.signedAt);
  }

  boolean wasIndexLostAfter(long nanos) {
    return nanos < indexLostAt;
  }

  void onImported() {
    if (world.nodes.stream().noneMatch(it -> !it.isLeaf && isLinkedTo(it))) {
      importedOfflineAt = world.simulation.nanos();
    }
  }

  private boolean isLinkedTo(Node other) {
    return world.network.areLinked(node, other, Duration.ofSeconds(2));
  }

  /** How this node has lost a copy of an envelope, if it has. */
  Optional<MessageExcuse> lossHere(SignedEnvelope envelope) {
    if (world.holdings.wasPruned(node, envelope.tracked)) {
      return Optional.of(MessageExcuse.PRUNED_HERE);
    }
    return Optional.of(MessageExcuse.DESTROYED_HERE)
        .filter(_ -> world.holdings.wasDestroyed(node, envelope.tracked));
  }

  /** The node delivers an envelope in order, and so gives up the earlier ones that it lacks. */
  void onNext(SignedEnvelope next, Placement placement) {
    world.transcript.reachedIf(
        world.scenario.isPrivate() && !placement.missing().isEmpty(),
        Situation.MESSAGE_GIVEN_UP_BY_A_MEMBER);
    for (SignedEnvelope earlier : world.messaging.before(next)) {
      boolean isNamed = placement.missing().stream().anyMatch(earlier::isWithin);
      if (!isNamed && (index.slotOf(earlier).isPresent() || givenUp.containsKey(earlier))) {
        continue;
      }
      if (next.follows(earlier)) {
        giveUp(earlier, next, placement);
        // Nothing names the numbers of an epoch before the one that an envelope follows.
        boolean isImplied =
            placement.beganEarlier()
                || (earlier.header.epoch() != next.header.epoch()
                    && !placement.missing().isEmpty());
        if (!isNamed
            && !isImplied
            && lossHere(earlier).isEmpty()
            && !isHiddenByALoss(earlier, next)) {
          violated(Promise.ORDER_IS_KEPT, earlier, "is passed over in silence by " + next);
        }
      } else if (!mayBeAbandoned(earlier, next)) {
        violated(Promise.ORDER_IS_KEPT, earlier, "is not among the predecessors of " + next);
      }
    }
  }

  /** The envelope that gave an earlier one up may be lost before its place can be read. */
  private boolean isHiddenByALoss(SignedEnvelope earlier, SignedEnvelope next) {
    return lostBetween(earlier, next).findAny().isPresent();
  }

  private Stream<SignedEnvelope> lostBetween(SignedEnvelope earlier, SignedEnvelope next) {
    return world.messaging.before(next).stream()
        .filter(it -> it != earlier && it.follows(earlier) && index.slotOf(it).isEmpty())
        .filter(it -> lossHere(it).isPresent());
  }

  private void giveUp(SignedEnvelope lacking, SignedEnvelope next, Placement placement) {
    if (repeatsAnAcknowledgedDecision(lacking, next)) {
      return;
    }
    // A timer runs from the first envelope that waited, even if that is pruned before its turn.
    Stream<SignedEnvelope> lost =
        world.scenario.isPrivate() ? Stream.empty() : lostBetween(lacking, next);
    long overtakenAt =
        Stream.concat(Stream.of(next), lost)
            .mapToLong(it -> world.holdings.copies(node, it.tracked).getFirst().storedAt)
            .min()
            .orElseThrow();
    boolean beganEarlier = placement.beganEarlier() || beganWithALostEnvelope(lacking, next);
    Optional<MessageExcuse> cause = causeOfHole(lacking, overtakenAt, beganEarlier);
    givenUp.put(lacking, cause.orElse(MessageExcuse.UNEXPLAINED));
    if (cause.isEmpty()) {
      world.transcript.violatedUnless(
          Leniency.LATE_MESSAGES,
          Promise.HOLES_HAVE_A_CAUSE,
          "at %s, %s is given up for %s, stored at %.1f s, with %s; its copies are %s",
          node,
          lacking,
          next,
          overtakenAt / 1e9,
          placement,
          world.holdings.copies(lacking.tracked));
    }
  }

  /**
   * A new node may prune the envelope with which it began a strand before its place can be read.
   */
  private boolean beganWithALostEnvelope(SignedEnvelope lacking, SignedEnvelope next) {
    return !world.scenario.isPrivate()
        && lacking.signedAt < node.history.joinedAt
        && isHiddenByALoss(lacking, next)
        && world.messaging.before(next).stream().allMatch(it -> index.slotOf(it).isEmpty());
  }

  /**
   * A rebuild finds a subscriber's place by deciding as the lost index had, although the envelope
   * has arrived since. That decision had a cause, and the subscriber has got past its result.
   */
  private boolean repeatsAnAcknowledgedDecision(SignedEnvelope lacking, SignedEnvelope next) {
    boolean isSkipped =
        world.messaging.readersOf(node).stream().anyMatch(it -> it.skipsInItsBookmark(next.series));
    return givenUp.containsKey(lacking)
        && index
            .slotOf(next)
            .filter(it -> !it.isStanding() && (it.acknowledgedIn >= 0 || isSkipped))
            .isPresent();
  }

  private Optional<MessageExcuse> causeOfHole(
      SignedEnvelope lacking, long overtakenAt, boolean beganEarlier) {
    if (isInTheLog(lacking)) {
      return Optional.empty();
    }
    if (node.history.hasStanding(lacking.tracked) && lossHere(lacking).isPresent()) {
      return lossHere(lacking);
    }
    if (beganEarlier && overtakenAt <= indexLostAt) {
      return Optional.of(MessageExcuse.BEFORE_A_NEW_INDEX);
    }
    if (overtakenAt <= importedOfflineAt
        && !(lacking.origin().isLeaf && isLinkedTo(lacking.origin()))) {
      return Optional.of(MessageExcuse.IMPORTED_WITHOUT_A_LINK);
    }
    if (!world.scenario.isPrivate()) {
      Duration timeout = beganEarlier ? PREDATING_TIMEOUT : TIMEOUT;
      return Optional.of(MessageExcuse.TIMED_OUT)
          .filter(_ -> world.simulation.since(overtakenAt).compareTo(timeout) > 0);
    }
    return isTooOldToAskFor(lacking)
        ? Optional.of(MessageExcuse.TOO_OLD_TO_ASK_FOR)
        : causeAtNeighbours(lacking, overtakenAt);
  }

  /** Bytes that have returned after pruning, even as a repeat, have lost their place. */
  private boolean isInTheLog(SignedEnvelope envelope) {
    return world.holdings.copies(node, envelope.tracked).stream()
        .filter(it -> it.isHeld() && node.history.isFirstDelivery(it.position))
        .anyMatch(it -> world.simulation.since(it.storedAt).compareTo(DECISION_TIME) > 0);
  }

  private Optional<MessageExcuse> causeAtNeighbours(SignedEnvelope lacking, long overtakenAt) {
    Node origin = lacking.origin();
    List<Node> suppliers =
        world.nodes.stream().filter(it -> couldSupply(it, lacking, overtakenAt)).toList();
    List<Node> witnesses =
        heardAt.entrySet().stream()
            .filter(it -> it.getValue() >= overtakenAt)
            .map(Map.Entry::getKey)
            .toList();
    if (isDeclined(lacking) && suppliers.stream().allMatch(it -> it == origin)) {
      return Optional.of(MessageExcuse.RIGHT_TO_PUBLISH_WITHDRAWN);
    }
    if (suppliers.isEmpty() && (origin.firstId().equals(node.firstId()) || origin.isRemoved)) {
      return Optional.of(MessageExcuse.NO_ORIGIN_TO_ASK);
    }
    if (suppliers.isEmpty()
        && witnesses.stream()
            .anyMatch(it -> world.messaging.indexOf(it).holes.hasPassedWithout(lacking))) {
      return Optional.of(MessageExcuse.LOST_AT_THE_NEIGHBOURS);
    }
    return Optional.empty();
  }

  /**
   * Whether a leaf may not publish an envelope now, or has given it up while it was not allowed to.
   */
  private boolean isDeclined(SignedEnvelope envelope) {
    Node leaf = envelope.origin();
    long since =
        envelope.tracked.wasDeadLetter
            ? envelope.signedAt
            : world.simulation.nanos() - INQUIRY_TIME.toNanos();
    return leaf.isLeaf
        && !(leaf.rights.mayPublishSince(since, envelope.tracked)
            && world.leaves.knownAt(node, leaf).mayPublishSince(since, envelope.tracked));
  }

  /** Whether a neighbour has been linked, and has had an envelope for this node, since a time. */
  private boolean couldSupply(Node neighbour, SignedEnvelope envelope, long since) {
    boolean isOffered =
        node.isLeaf
            ? world.leaves.knownAt(neighbour, node).isUnbrokenSince(since, envelope.tracked)
                && world
                    .messaging
                    .indexOf(neighbour)
                    .slotOf(envelope)
                    .filter(it -> it.isStanding() && it.indexedAt <= since)
                    .isPresent()
            : !neighbour.isLeaf || (neighbour == envelope.origin() && !isLeftToMembers(envelope));
    return isOffered
        && heldSince(neighbour, envelope, since)
        && world.network.areLinked(node, neighbour, world.simulation.since(since));
  }

  /** A new hub does not ask a leaf for earlier messages that a neighbouring member has passed. */
  boolean isLeftToMembers(SignedEnvelope envelope) {
    return envelope.signedAt < node.history.joinedAt
        && heardAt.keySet().stream()
            .filter(it -> !it.isLeaf)
            .flatMap(it -> world.messaging.indexOf(it).envelopes())
            .anyMatch(it -> it == envelope || envelope.precedes(it));
  }

  /**
   * Whether an envelope must wait here: the node lacks an earlier one, no member has got past it,
   * and its origin is lost but still listed.
   */
  boolean awaitsALostOrigin(SignedEnvelope envelope) {
    return !world.nodes.contains(envelope.origin())
        && !envelope.origin().isRemoved
        && followsAHole(envelope)
        && world.nodes.stream()
            .noneMatch(it -> !it.isLeaf && world.messaging.indexOf(it).hasStanding(envelope));
  }

  /**
   * Whether an envelope must wait here for the next one of its stream. A neighbour has passed on
   * bytes that it had pruned before it lost its index, and no neighbour has delivered them since.
   */
  boolean awaitsAWitness(SignedEnvelope envelope) {
    List<Node> neighbours = world.nodes.stream().filter(this::isLinkedTo).toList();
    return followsAHole(envelope)
        && !neighbours.contains(envelope.origin())
        && neighbours.stream()
            .anyMatch(it -> world.messaging.indexOf(it).holes.hasOnlyReturnedBytesOf(envelope))
        && neighbours.stream()
            .filter(it -> !it.isLeaf)
            .map(world.messaging::indexOf)
            .noneMatch(other ->
                other
                    .envelopes()
                    .filter(other::hasStanding)
                    .anyMatch(it -> it == envelope || it.follows(envelope)));
  }

  private boolean hasOnlyReturnedBytesOf(SignedEnvelope envelope) {
    List<Holdings.Copy> copies =
        world.holdings.copies(node, envelope.tracked).stream()
            .dropWhile(Holdings.Copy::isDestroyed)
            .toList();
    return copies.size() > 1
        && copies.getFirst().endedAt < indexLostAt
        && copies.stream().skip(1).allMatch(world.lossCauses::hasReturned);
  }

  boolean followsAHole(SignedEnvelope envelope) {
    return envelope.ancestors().anyMatch(it -> !isInTheLog(it) && !index.hasStanding(it));
  }

  private boolean heldSince(Node holder, SignedEnvelope envelope, long since) {
    return world.holdings.copies(holder, envelope.tracked).stream()
        .filter(it -> !world.lossCauses.isRestoredOrRepaired(it))
        .filter(it -> !(node.isLeaf && world.lossCauses.hasReturned(it)))
        .anyMatch(it -> it.isHeld() && it.storedAt <= since);
  }

  /**
   * Whether this node may tell a neighbour to stop waiting, although it cannot send the envelope.
   */
  private boolean hasPassedWithout(SignedEnvelope envelope) {
    return givenUp.containsKey(envelope)
        || lossHere(envelope).isPresent()
        || isOnAnotherBranch(envelope)
        || (node == envelope.origin() && world.holdings.copies(node, envelope.tracked).isEmpty());
  }

  /**
   * A node asks for nothing that is or looks older than its memory of IDs, and a new one only for
   * its retention.
   */
  boolean isTooOldToAskFor(SignedEnvelope envelope) {
    long retention = world.scenario.ownAge().multipliedBy(node.retentionFactor).toNanos();
    if (!node.isArchive
        && !node.wantsHistory
        && envelope.signedAt < node.beginOf(envelope.tracked) - retention) {
      return true;
    }
    return world.lossCauses.maySeemTooOld(node, envelope.tracked, world.simulation.nanos());
  }

  /** The node delivers an envelope as late. Returns why it may. */
  Optional<MessageExcuse> onLate(SignedEnvelope late) {
    boolean isOvertaken = index.envelopes().anyMatch(late::precedes);
    Optional<MessageExcuse> cause =
        Optional.ofNullable(givenUp.get(late))
            .or(() -> lossHere(late).filter(_ -> isOvertaken))
            .or(() -> Optional.of(MessageExcuse.FORKED).filter(_ -> isOnAnotherBranch(late)));
    if (cause.isEmpty()) {
      violated(Promise.ORDER_IS_KEPT, late, "is late, but nothing has overtaken it");
    }
    return cause;
  }

  /** The newer branch wins, but a wrong clock can make the abandoned one seem newer. */
  private boolean isOnAnotherBranch(SignedEnvelope envelope) {
    return index
        .envelopes()
        .anyMatch(other ->
            isFork(envelope, other)
                || (isFork(other, envelope)
                    && envelope.origin().clock.hasChangedSince(other.signedAt)));
  }

  private boolean isFork(SignedEnvelope older, SignedEnvelope newer) {
    return older.precedes(newer) && !newer.follows(older) && mayBeAbandoned(older, newer);
  }

  /** Whether a fault can have made an origin forget an envelope before it signed a later one. */
  private boolean mayBeAbandoned(SignedEnvelope older, SignedEnvelope newer) {
    return older.tracked.acceptedAt < 0
        || !older.series.equals(newer.series)
        || world.holdings.copies(older.origin(), older.tracked).stream()
            .anyMatch(it -> it.isDestroyed() && it.endedAt <= newer.signedAt);
  }

  private void violated(Promise promise, SignedEnvelope envelope, String claim) {
    world.transcript.violated(
        promise,
        "at %s, %s %s; its copies are %s",
        node,
        envelope,
        claim,
        world.holdings.copies(envelope.tracked));
  }
}
