package dev.sorcha.peer.core.fallback;

import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame.Recon;
import dev.sorcha.peer.core.boundary.Held;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.OptionalInstant;
import dev.sorcha.peer.core.model.Times;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * Finds out that this node has missed transactions for good: a neighbour names one as expired, this
 * node lacks it, and it is still missing when the node has caught up with all its neighbours.
 *
 * <p>Transactions from before this node's time do not count, nor do those that it may have
 * forgotten. A peer's word cannot be checked, so reports are at least one pause apart.
 */
final class SampledLosses {

  private static final int MAX_SUSPECTS = 4_096;

  /** Time for other links to open, and for other peers to name what they have. */
  private static final Duration GRACE = Duration.ofSeconds(2);

  /** The pause, in intervals of quiet reconciliation: five minutes by default. */
  private static final int PAUSE_INTERVALS = 5;

  private final Held held;

  /** The time between two reports, and the longest wait for the end of catching up. */
  private final Duration pause;

  /** Missing transactions, with the times at which they reached the peer that named them. */
  private final Map<TxId, Instant> suspects = new LinkedHashMap<>();

  private Instant suspectedSince = Instant.MIN;
  private Instant pausedUntil = Instant.MIN;
  private Instant firstLinkAt = Instant.MAX;

  SampledLosses(Held held, Duration quietInterval) {
    this.held = held;
    this.pause = quietInterval.multipliedBy(PAUSE_INTERVALS);
  }

  void onPeerUp(Instant now) {
    firstLinkAt = Times.earlier(firstLinkAt, now);
  }

  void onExpired(Recon.Expired expired, Instant now) {
    Instant since =
        held.noticesLossesSince()
            .map(OptionalInstant::orEpoch)
            .orElseGet(() -> Times.earlier(held.earliestArrival(), firstLinkAt));
    Duration maxAge = Duration.between(Times.earlier(since, now), now);
    for (Recon.Expired.Entry entry : expired.entries()) {
      if (entry.age().compareTo(maxAge) < 0
          && !held.holds(entry.id())
          && suspects.size() < MAX_SUSPECTS) {
        suspectedSince = suspects.isEmpty() ? now : suspectedSince;
        suspects.putIfAbsent(entry.id(), now.minus(entry.age()));
      }
    }
  }

  void onTick(BooleanSupplier isCatchingUp, Instant now, Effects out) {
    suspects.keySet().removeIf(held::holds);
    if (suspects.isEmpty()
        || now.isBefore(pausedUntil)
        || now.isBefore(suspectedSince.plus(GRACE))
        || (now.isBefore(suspectedSince.plus(pause)) && isCatchingUp.getAsBoolean())) {
      return;
    }
    List<Map.Entry<TxId, Instant>> newest =
        suspects.entrySet().stream()
            .sorted(Map.Entry.<TxId, Instant>comparingByValue().reversed())
            .limit(Recon.Expired.MAX_ENTRIES)
            .toList();
    out.publish(
        new NodeEvent.TransactionsMissed(
            newest.stream().map(Map.Entry::getKey).toList(),
            Duration.between(newest.getFirst().getValue(), now)));
    suspects.clear();
    pausedUntil = now.plus(pause);
  }
}
