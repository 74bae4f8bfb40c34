package dev.sorcha.peer.node.lifetime;

import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides whether a node may deliver a transaction again. It may if a fault has destroyed the
 * record. After the node has forgotten the ID, it also may if somebody insists on the transaction,
 * if its own clock or the sender's was wrong, or after a late relay. The guarantees list these
 * cases.
 */
final class RepeatCauses {
  private static final Duration RELAY_TIME = Duration.ofSeconds(2);

  private final Scenario scenario;
  private final Holdings holdings;
  private final List<Tracked> all;

  RepeatCauses(Scenario scenario, Holdings holdings, List<Tracked> all) {
    this.scenario = scenario;
    this.holdings = holdings;
    this.all = all;
  }

  /** Why a node may repeat a delivery; empty if it may not. */
  Optional<Cause> of(Node node, NodeHistory.Entry earlier, Optional<Node> sender, long now) {
    if (earlier.isUndone || isSince(node.history.destroyedAt, earlier)) {
      return Optional.of(Cause.REPEATED_AFTER_DESTRUCTION);
    }
    if (!isForgotten(node, earlier)) {
      return Optional.empty();
    }
    if (isInsistedOn(node, earlier)
        || sender
            .filter(it ->
                isSince(it.history.reimportedAt, earlier)
                    || hasStoredAgainOnRequest(it, earlier.tracked))
            .isPresent()) {
      return Optional.of(Cause.REPEATED_ON_REQUEST);
    }
    if (sender.filter(it -> wasFarBehind(it, node, earlier, now)).isPresent()) {
      return Optional.of(Cause.REPEATED_BY_A_LATE_RELAY);
    }
    return Stream.concat(Stream.of(node), sender.stream())
        .filter(it -> it.clock.wasEverWrong())
        .findFirst()
        .map(_ -> Cause.REPEATED_BY_A_WRONG_CLOCK);
  }

  private static boolean isSince(Map<TxId, Long> times, NodeHistory.Entry earlier) {
    return times.getOrDefault(earlier.tracked.id(), -1L) >= earlier.storedAt;
  }

  private boolean isForgotten(Node node, NodeHistory.Entry earlier) {
    return node.history.bySequence.size() - earlier.position > scenario.idsOf(node) * 0.9
        && holdings.copies(node, earlier.tracked).stream()
            .anyMatch(it -> it.position == earlier.sequence && it.forgottenAt != Holdings.NEVER);
  }

  /** Pruned bytes that are given to a node again take a second, later place in its log. */
  private boolean hasStoredAgainOnRequest(Node sender, Tracked tracked) {
    long givenAt = sender.history.givenAt.getOrDefault(tracked.id(), -1L);
    return holdings.copies(sender, tracked).stream()
        .anyMatch(it -> it.isPruned() && it.endedAt <= givenAt);
  }

  private boolean isInsistedOn(Node node, NodeHistory.Entry earlier) {
    return !earlier.tracked.pending.isEmpty()
        || earlier.tracked.returnedToOutboxAt > earlier.storedAt
        || earlier.tracked.lastPendingAt - earlier.ledgerSize > scenario.ids() / 4
        || isSince(node.history.givenAt, earlier);
  }

  /**
   * Whether the sender has stored the transaction much later than it spread, or lacks much of what
   * has made the receiver forget it. A backlog that the sender already had does not count.
   */
  private boolean wasFarBehind(Node sender, Node receiver, NodeHistory.Entry earlier, long now) {
    int farBehind = scenario.ids() * 2 / 5;
    // A node relays a transaction before its own commit, which may show that it was known.
    boolean isRelaying =
        sender.history.saving.contains(earlier.tracked.id())
            || sender.history.savedAt.getOrDefault(earlier.tracked.id(), -1L)
                > now - RELAY_TIME.toNanos();
    if (isRelaying && all.size() - earlier.tracked.number > farBehind) {
      return true;
    }
    NodeHistory.Entry sent = sender.history.latest.get(earlier.tracked.id());
    if (sent == null) {
      return false;
    }
    if (isRelaying && sender.history.bySequence.size() - sent.position > farBehind) {
      // The sender has fetched a long backlog since it first stored the transaction.
      return true;
    }
    long lacking =
        receiver.history.bySequence.tailMap(earlier.sequence).values().stream()
            .filter(it -> !sender.history.hasStanding(it.tracked))
            .count();
    return Math.max(sent.ledgerSize - sent.tracked.number, lacking) > farBehind;
  }
}
