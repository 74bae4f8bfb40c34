package dev.sorcha.peer.core.peers;

import dev.sorcha.peer.core.boundary.StoredPeer;
import dev.sorcha.peer.core.model.NetGroup;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerInfo;
import dev.sorcha.peer.core.model.Times;
import dev.sorcha.peer.core.model.Transport;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A row of the peer table. Methods record events that change several fields together; a change that
 * must reach the disk also needs {@link PeerTable#touch}.
 */
final class PeerRecord {

  /** Description of the peer; its own one replaces hearsay. */
  PeerInfo info;

  /** Indexes in the draw lists of the table. */
  final int[] drawIndexes = DrawList.nowhere();

  private NetGroup group;

  /** Net group of the first source: another peer, or the peer itself. */
  final NetGroup source;

  final Instant firstSeen;

  /** Whether {@link #info} comes from the peer itself, on a connection that proves its key. */
  boolean firstHand;

  boolean bootstrap;

  /** Whether the first source was a bootstrap node. */
  boolean fromBootstrap;

  Optional<Instant> lastSeen = Optional.empty();

  /** When the peer last answered at its own address. */
  Optional<Instant> reachedAt = Optional.empty();

  /** Whether this node dialled its stream to the peer. */
  boolean linkDialled;

  /** Whether the row is in the TRIED half of the table. */
  boolean tried;

  @Nullable List<PeerRecord> bucket;

  /** Consecutive failed checks and dials. Failures in quick succession count once. */
  int failures;

  Instant failedAt = Instant.MIN;

  /** When the first of these failures happened. */
  Instant failingSince = Instant.MIN;

  String lastFailure = "";

  /** Whether the last failure was silence, as in a partition. */
  boolean silent;

  /**
   * Failures before this time do not count, because other peers reach the peer or it is changing
   * its key.
   */
  Instant excusedUntil = Instant.MIN;

  /** Earliest time of the next dial for a link. */
  Instant retryAt = Instant.MIN;

  /** The same if the peer itself has closed the last link. */
  Instant refusedUntil = Instant.MIN;

  /** Whether the peer has refused the last link because it had no free one; not kept on disk. */
  boolean isFull;

  /** Whether this node has refused the last link for its version; not kept on disk. */
  boolean isTooOld;

  /** Time of the next check. */
  Instant checkAt;

  /** Last discovery round that asked the peer; 0 if none has since the node started. */
  int askedIn;

  /** Whether the node has asked for peers on the current link, and so receives news on it. */
  boolean tellsNews;

  /** 1 to 4 for the longest-lived links that this node dialled; 0 for other peers. */
  int anchor;

  Optional<Duration> roundTrip = Optional.empty();

  /**
   * Duration of the last check. It includes handshakes, that is several round trips, so only other
   * checks compare with it.
   */
  Optional<Duration> distance = Optional.empty();

  /** The last working transport. */
  Optional<Transport> transport = Optional.empty();

  /** When {@link #lastSeen} was last written to disk. */
  Instant savedSeen = Instant.MIN;

  PeerRecord(PeerInfo info, NetGroup source, Instant firstSeen, Instant checkAt) {
    this.info = info;
    this.source = source;
    this.firstSeen = firstSeen;
    this.checkAt = checkAt;
    this.group = info.address().map(NetGroup::of).orElse(source);
  }

  /** The net group of the peer's address, or of its source if the address is unknown. */
  NetGroup group() {
    return group;
  }

  /** Replaces the description of the peer. */
  void renew(PeerInfo newInfo) {
    info = newInfo;
    group = info.address().map(NetGroup::of).orElse(source);
  }

  /** Restores the fields that are kept on disk. Times are capped at the present. */
  void restore(StoredPeer stored, Instant now) {
    lastSeen = stored.lastSeen().map(at -> Times.earlier(at, now));
    savedSeen = lastSeen.orElse(Instant.MIN);
    reachedAt = stored.reachedAt().map(at -> Times.earlier(at, now));
    failures = stored.failures();
    // The kind of failure is not on disk. Silence is the safe assumption: a restart must not remove
    // peers while many are silent together. The next check corrects it.
    silent = failures > 0;
    bootstrap = stored.bootstrap();
    anchor = stored.anchor();
    transport = stored.transport();
  }

  /** The peer answered at its own address. */
  void answered(Instant now, Instant nextCheck) {
    reachedAt = Optional.of(now);
    lastSeen = Optional.of(now);
    checkAt = nextCheck;
    resetFailures();
  }

  /** A live link to the peer's own address made a check superfluous. */
  void confirmedByLink(Instant now, Instant nextCheck) {
    reachedAt = Optional.of(now);
    checkAt = nextCheck;
    askedIn = 0;
  }

  /** A check took this time, handshakes included. */
  void measured(Duration took) {
    roundTrip = Optional.of(took);
    distance = roundTrip;
  }

  /** Counts a failed check or dial. */
  void countFailure(Instant now) {
    failures++;
    failedAt = now;
    failingSince = failures == 1 ? now : failingSince;
  }

  /** The link ended, and with it the peer's news. */
  void linkEnded() {
    linkDialled = false;
    askedIn = 0;
    tellsNews = false;
  }

  /** Clears the failures of a peer that is alive. */
  void resetFailures() {
    failures = 0;
    failedAt = Instant.MIN;
    silent = false;
    lastFailure = "";
    retryAt = Instant.MIN;
  }

  Optional<PeerAddress> address() {
    return info.address();
  }

  /** Whether the peer probably exists: it was heard, or is hearsay that has not failed a check. */
  boolean isLikely() {
    return tried || lastSeen.isPresent() || failures == 0;
  }

  boolean isReachedSince(Instant moment) {
    return reachedAt.isPresent() && !reachedAt.get().isBefore(moment);
  }
}
