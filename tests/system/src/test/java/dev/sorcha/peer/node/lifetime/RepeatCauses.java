package dev.sorcha.peer.node.lifetime;

import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Decides whether a node may deliver a transaction again. It may if a fault has destroyed the
 * record. After the node has forgotten the ID, it also may if somebody insists on the transaction,
 * or if a node that is far behind or has a wrong clock has passed it on as a recent one. The
 * guarantees list these cases.
 */
final class RepeatCauses {
  /** The time between a node's offer of a transaction and its arrival at the peer. */
  private static final Duration RELAY_TIME = Duration.ofSeconds(10);

  /** Nodes that keep up store a transaction within this time of each other. */
  private static final Duration SPREAD_TIME = Duration.ofSeconds(1);

  /** Nodes offer this share of the IDs that they remember: hundreds of thousands of a million. */
  private static final double FAR_BEHIND = 0.4;

  private final Scenario scenario;
  private final Holdings holdings;
  private final List<Node> nodes;

  RepeatCauses(Scenario scenario, Holdings holdings, List<Node> nodes) {
    this.scenario = scenario;
    this.holdings = holdings;
    this.nodes = nodes;
  }

  /** Why a node may repeat a delivery; empty if it may not. */
  Optional<Cause> of(Node node, NodeHistory.Entry earlier, Optional<Node> sender, long now) {
    if (earlier.isUndone || isSince(node.history.destroyedAt, earlier)) {
      return Optional.of(Cause.REPEATED_AFTER_DESTRUCTION);
    }
    if (!isForgotten(node, earlier)) {
      return Optional.empty();
    }
    if (isInsistedOn(node, earlier)) {
      return Optional.of(Cause.REPEATED_ON_REQUEST);
    }
    return sender.flatMap(it ->
        whyPassedOn(it, node, earlier, now)
            .or(() ->
                Optional.of(Cause.REPEATED_BY_A_LATE_RELAY)
                    .filter(_ -> node.isLeaf && hasStoredWhileFarBehind(it, node, earlier)))
            .or(() ->
                Optional.of(Cause.REPEATED_BY_A_WRONG_CLOCK)
                    .filter(_ -> seemsRecent(it, node, earlier, now))));
  }

  /**
   * A node has got a transaction from a peer. If that peer had cause to pass an old one on as
   * recent, the node cannot know better, and does the same.
   */
  void onReceived(Node node, Tracked tracked, PeerId from, long now) {
    Optional<Node> sender = nodes.stream().filter(it -> it.id.equals(from)).findFirst();
    for (Node witness : nodes) {
      NodeHistory.Entry first = witness.history.latest.get(tracked.id());
      if (sender.isPresent()
          && first != null
          && isFar(witness.history.bySequence.size() - first.position)) {
        whyPassedOn(sender.get(), witness, first, now)
            .or(() ->
                Optional.of(Cause.REPEATED_BY_A_WRONG_CLOCK)
                    .filter(_ -> isFar(hiddenByClock(sender.get(), witness, first, now))))
            .ifPresent(cause -> node.history.takenForRecent.put(tracked, cause));
      }
    }
  }

  /** Why a sender takes a transaction for recent that another node delivered long ago. */
  private Optional<Cause> whyPassedOn(
      Node sender, Node other, NodeHistory.Entry earlier, long now) {
    if (isSince(sender.history.reimportedAt, earlier) || hasStoredOnRequest(sender, earlier)) {
      return Optional.of(Cause.REPEATED_ON_REQUEST);
    }
    if (isFarBehind(sender, other, earlier, now - RELAY_TIME.toNanos())
        || wasOvertakenOnItsWay(sender, other, earlier)
        || waitedInAnOutbox(sender, other, earlier.tracked)
        || sharesAPageWithRecentOnes(sender, other, earlier, now)
        || seemsRemembered(sender, other, earlier)) {
      return Optional.of(Cause.REPEATED_BY_A_LATE_RELAY);
    }
    return Optional.ofNullable(sender.history.takenForRecent.get(earlier.tracked))
        .or(() ->
            Optional.ofNullable(sender.history.repeats.get(earlier.tracked))
                .filter(it -> it != Cause.REPEATED_AFTER_DESTRUCTION));
  }

  private static boolean isSince(Map<TxId, Long> times, NodeHistory.Entry earlier) {
    return times.getOrDefault(earlier.tracked.id(), -1L) >= earlier.storedAt;
  }

  private boolean isForgotten(Node node, NodeHistory.Entry earlier) {
    return node.history.bySequence.size() - earlier.position > scenario.idsOf(node) * 0.9
        && holdings.copies(node, earlier.tracked).stream()
            .anyMatch(it -> it.position == earlier.sequence && it.forgottenAt != Holdings.NEVER);
  }

  /**
   * Whether the sender was given the transaction late. Bytes that it had pruned then take a second,
   * later place in its log.
   */
  private boolean hasStoredOnRequest(Node sender, NodeHistory.Entry earlier) {
    long givenAt = sender.history.givenAt.getOrDefault(earlier.tracked.id(), -1L);
    List<Holdings.Copy> copies = holdings.copies(sender, earlier.tracked);
    return copies.stream().anyMatch(it -> it.isPruned() && it.endedAt <= givenAt)
        || (givenAt > earlier.storedAt
            && copies.stream().allMatch(it -> it.storedAt >= givenAt || it.isDestroyed()));
  }

  private boolean isInsistedOn(Node node, NodeHistory.Entry earlier) {
    return !earlier.tracked.pending.isEmpty()
        || earlier.tracked.returnedToOutboxAt > earlier.storedAt
        || earlier.tracked.lastPendingAt - earlier.ledgerSize > scenario.ids() / 4
        || storedBetween(node, earlier.storedAt, earlier.tracked.leftOutboxAt) > scenario.ids() / 4
        || isSince(node.history.givenAt, earlier);
  }

  /**
   * A hub's index dates an envelope by its arrival, however long it then waits for its predecessors
   * or for the leaf.
   */
  private boolean hasStoredWhileFarBehind(Node hub, Node leaf, NodeHistory.Entry earlier) {
    NodeHistory.Entry atHub = hub.history.latest.get(earlier.tracked.id());
    return atHub != null
        && atHub.storedAt > earlier.storedAt + SPREAD_TIME.toNanos()
        && isFarBehind(hub, leaf, earlier, atHub.storedAt - RELAY_TIME.toNanos());
  }

  /** Whether the sender, when it made its offer, lacked much of what followed at another node. */
  private boolean isFarBehind(Node sender, Node other, NodeHistory.Entry earlier, long offeredAt) {
    return isFar(
        other.history.bySequence.tailMap(earlier.sequence).values().stream()
            .filter(it -> lacked(sender, it, offeredAt))
            .count());
  }

  /**
   * On a thin line, a node can be far behind with one large body while it keeps up with the rest.
   */
  private boolean wasOvertakenOnItsWay(Node sender, Node other, NodeHistory.Entry earlier) {
    NodeHistory.Entry atSender = sender.history.latest.get(earlier.tracked.id());
    return scenario.hasThinLine(sender)
        && earlier.tracked.transaction.size() > Frame.MAX_WHOLE
        && atSender != null
        && isFar(storedBetween(other, earlier.storedAt, atSender.storedAt));
  }

  /**
   * The origin dates a transaction by its submission, and all others by its arrival. A newcomer
   * that reads both logs can forget the first record before it comes to the second.
   */
  private boolean waitedInAnOutbox(Node sender, Node newcomer, Tracked tracked) {
    return tracked.leftOutboxAt < newcomer.history.joinedAt
        && isFar(storedBetween(sender, tracked.acceptedAt, tracked.leftOutboxAt));
  }

  /**
   * A page has one date for all its old records. A reader that comes later therefore gets a late
   * record with the date of the recent ones that the sender has stored beside it.
   */
  private boolean sharesAPageWithRecentOnes(
      Node sender, Node other, NodeHistory.Entry earlier, long now) {
    NodeHistory.Entry atSender = sender.history.latest.get(earlier.tracked.id());
    return atSender != null
        && atSender.storedAt < now - RELAY_TIME.toNanos()
        && sender.history.bySequence.values().stream()
            .filter(it -> Math.abs(it.position - atSender.position) < scenario.pageRecords())
            .anyMatch(
                it -> isFar(storedBetween(other, earlier.storedAt, dateAt(sender, it, earlier))));
  }

  /** A neighbour without a date excuses only a record that has one, so lost dates still show. */
  private long dateAt(Node node, NodeHistory.Entry neighbour, NodeHistory.Entry record) {
    Set<TxId> undated = node.history.undated;
    return undated.contains(neighbour.tracked.id()) && !undated.contains(record.tracked.id())
        ? neighbour.storedAt
        : holdings.copies(neighbour.tracked).getFirst().storedAt;
  }

  /**
   * A node that can rely on no cursor asks for all that it remembers, less a reserve. A copy looks
   * younger by its lag, and a late one by the page on which it came. A real page is a hundredth of
   * that reserve, but here it can take all of it.
   */
  private boolean seemsRemembered(Node sender, Node other, NodeHistory.Entry earlier) {
    long beyond = (long) other.history.bySequence.size() - earlier.position - scenario.idsOf(other);
    long lag =
        holdings.copies(earlier.tracked).stream()
            .mapToLong(it -> storedBetween(other, earlier.storedAt, it.storedAt))
            .filter(it -> !isFar(it))
            .reduce(0, Math::max);
    return 0 <= beyond
        && beyond - other.history.repeats.size() <= lag + scenario.pageRecords()
        && (lag > GapCauses.RESERVE * scenario.idsOf(other)
            || hasStoredWhileFarBehind(sender, other, earlier));
  }

  /** Whether a node still lacked what another had delivered, at some time since a moment. */
  private static boolean lacked(Node node, NodeHistory.Entry elsewhere, long since) {
    NodeHistory.Entry own = node.history.latest.get(elsewhere.tracked.id());
    return own == null
        || !node.history.hasStanding(elsewhere.tracked)
        || (node.history.joinedAt > since && elsewhere.tracked.acceptedAt < node.history.joinedAt)
        || own.storedAt > Math.max(since, elsewhere.storedAt + SPREAD_TIME.toNanos());
  }

  private boolean isFar(long transactions) {
    return transactions > FAR_BEHIND * scenario.ids();
  }

  /** Whether the two clocks are wrong by enough to date a transaction into the node's memory. */
  private boolean seemsRecent(Node sender, Node node, NodeHistory.Entry earlier, long now) {
    long own = node.clock.changeSince(earlier.storedAt).toNanos();
    long error = own + errorOf(sender, node, earlier, now);
    long storedAt =
        holdings.copies(sender, earlier.tracked).stream()
            .mapToLong(it -> it.storedAt)
            .reduce(earlier.storedAt, Math::max);
    int memory = scenario.idsOf(node);
    // A node sets no limit while its whole memory seems to lie in the future.
    return error > 0
        && (storedBetween(node, storedAt + error, now) < memory
            || storedBetween(node, now - own, now) > memory / 2);
  }

  /** The number of another node's deliveries that the sender's clock makes a transaction skip. */
  private long hiddenByClock(Node sender, Node other, NodeHistory.Entry earlier, long now) {
    long error = errorOf(sender, other, earlier, now);
    return error == 0 ? 0 : storedBetween(other, earlier.storedAt, earlier.storedAt + error);
  }

  /**
   * How much younger the sender's clock can make a transaction look. A clock that is ahead of the
   * reader's, or was once set back, also makes the sender take its downtime for a jump.
   */
  private static long errorOf(Node sender, Node reader, NodeHistory.Entry earlier, long now) {
    long uptime = sender.running().map(NodeRun::uptime).orElse(sender.earlierUptime);
    long downtime = now - sender.history.joinedAt - uptime;
    Duration suspected =
        sender.clock.error().minus(reader.clock.error()).abs().plus(sender.clock.changeSince(0));
    NodeHistory.Entry atSender = sender.history.latest.getOrDefault(earlier.tracked.id(), earlier);
    return sender.clock.changeSince(Math.min(earlier.storedAt, atSender.storedAt)).toNanos()
        + Math.min(downtime, suspected.toNanos());
  }

  private static long storedBetween(Node node, long from, long until) {
    return node.history.bySequence.values().stream()
        .filter(it -> from < it.storedAt && it.storedAt <= until)
        .count();
  }
}
