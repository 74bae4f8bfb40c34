package dev.sorcha.peer.core.outbox;

import dev.sorcha.peer.core.model.PeerId;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;

/**
 * How far each reachable peer has acknowledged the entries in flight. On a thin line, a burst waits
 * for seconds, and announcing it again would only make the queue longer.
 */
final class AckProgress {

  /** The slowest line carries about this many small envelopes in a second. */
  private static final int ENTRIES_PER_SECOND = 10;

  /** A third of an attempt, which leaves time to announce again. */
  private static final int MAX_SILENCE_SECONDS = 10;

  /** When the newest acknowledged entry was offered, and when the last acknowledgement came. */
  private record Progress(Instant offeredAt, Instant at) {}

  private final LinkedHashMap<PeerId, Progress> peers = new LinkedHashMap<>();

  void onAcknowledged(PeerId peer, Instant offeredAt, Instant now) {
    peers.merge(
        peer,
        new Progress(offeredAt, now),
        (last, next) ->
            last.offeredAt().isAfter(offeredAt) ? new Progress(last.offeredAt(), now) : next);
  }

  /** Forgets the peers that are no longer reachable. */
  void retain(List<PeerId> reachable) {
    peers.keySet().retainAll(reachable);
  }

  /**
   * Whether an entry probably waits behind others: the peer has acknowledged no later one, and has
   * not been silent for longer than the entries in flight explain.
   */
  boolean isQueued(PeerId peer, Instant offeredAt, int inFlight, Instant now) {
    Progress last = peers.getOrDefault(peer, new Progress(offeredAt, offeredAt));
    Instant silentSince = last.at().isAfter(offeredAt) ? last.at() : offeredAt;
    int seconds = Math.min(MAX_SILENCE_SECONDS, inFlight / ENTRIES_PER_SECOND);
    return !last.offeredAt().isAfter(offeredAt) && now.isBefore(silentSince.plusSeconds(seconds));
  }
}
