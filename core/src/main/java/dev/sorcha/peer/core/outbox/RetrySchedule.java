package dev.sorcha.peer.core.outbox;

import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** Decides whether an attempt has failed, and how long its entry then pauses. */
final class RetrySchedule {

  /**
   * A peer that acknowledges this long after the announcement is working through a backlog, for
   * example at its byte limit. A prompt acknowledgement takes about a second.
   */
  private static final Duration BEHIND = Duration.ofSeconds(5);

  private final PeerSnapshot peers;
  private final RandomGenerator random;
  private OutboxConfig config;

  /** When each reachable peer last showed that it is {@link #BEHIND}. */
  private final LinkedHashMap<PeerId, Instant> lastBehind = new LinkedHashMap<>();

  RetrySchedule(OutboxConfig config, PeerSnapshot peers, RandomGenerator random) {
    this.config = config;
    this.peers = peers;
    this.random = random;
  }

  void onReconfigured(OutboxConfig changed) {
    config = changed;
  }

  /** An acknowledgement is late if its announcement was sent before this time. */
  static Instant lateBefore(Instant now) {
    return now.minus(BEHIND);
  }

  /** A peer acknowledged late, or its line is busy with other bodies. */
  void onBehind(PeerId peer, Instant now) {
    if (peers.reachable().contains(peer)) {
      lastBehind.put(peer, now);
    }
  }

  void onPeerDown(PeerId peer) {
    lastBehind.remove(peer);
  }

  /** Counts the attempt that has just ended, if it failed. Returns whether it did. */
  boolean countFailure(Entry entry, Instant now) {
    Attempt attempt = entry.attempt.orElseThrow();
    if (!attempt.isFailure(this::wasResponsive)) {
      return false;
    }
    entry.attempts = Math.min(entry.attempts, config.attempts() - 1) + 1;
    entry.firstAttempt = entry.firstAttempt.or(() -> Optional.of(now));
    int custody = entry.receipt.custody();
    String held = custody == 0 ? "" : custody + " hold it, more are needed; ";
    entry.lastReason = held + attempt.describe(this::wasResponsive);
    return true;
  }

  /**
   * Whether a peer could have taken a transaction since then: it was neither silent nor behind. A
   * leaf cannot tell, because its hub may lack its admission or be serving other leaves.
   */
  private boolean wasResponsive(PeerId peer, Instant since) {
    return !peers.areHubs()
        && peers.canStore(peer)
        && peers.heardSince(peer, since)
        && !lastBehind.getOrDefault(peer, Instant.MIN).isAfter(since);
  }

  boolean hasAttemptsLeft(Entry entry) {
    return entry.attempts < config.attempts();
  }

  /** Begins the pause after a failed attempt. */
  void beginBackoff(Entry entry, Instant now, Effects out) {
    Duration pause = jittered(pauseAfter(entry.attempts));
    entry.attempt = Optional.empty();
    entry.phase = Entry.Phase.BACKOFF;
    entry.dueAt = now.plus(pause);
    Instant first = entry.firstAttempt.orElse(now);
    out.save(
        new Change.Attempted(entry.id, entry.attempts, first, now, entry.dueAt, entry.lastReason));
    out.publish(new NodeEvent.AttemptFailed(entry.id, entry.attempts, pause, entry.lastReason));
  }

  /** Continues a pause after a restart. The clock may have changed, so its length is limited. */
  void resumeBackoff(Entry entry, Optional<Instant> savedEnd, Instant now) {
    Instant latest = now.plus(pauseAfter(entry.attempts));
    entry.phase = Entry.Phase.BACKOFF;
    entry.dueAt = savedEnd.filter(latest::isAfter).orElse(latest);
  }

  private Duration pauseAfter(int attempts) {
    return config.pauses().get(Math.min(attempts, config.pauses().size()) - 1);
  }

  /**
   * Varies a pause by up to a fifth, so that transactions that failed together are not retried
   * together.
   */
  private Duration jittered(Duration pause) {
    long millis = pause.toMillis();
    return Duration.ofMillis(millis - millis / 5 + random.nextLong(2 * millis / 5 + 1));
  }
}
