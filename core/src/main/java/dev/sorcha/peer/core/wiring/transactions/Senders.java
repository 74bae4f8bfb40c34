package dev.sorcha.peer.core.wiring.transactions;

import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Limit;
import dev.sorcha.peer.core.boundary.Offence;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.guard.Budgets;
import dev.sorcha.peer.core.guard.Guard;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.peers.PeerDirectory;
import dev.sorcha.peer.core.wiring.connections.AuditConnections;
import dev.sorcha.peer.core.wiring.connections.PeerLifecycle;
import dev.sorcha.peer.core.wiring.dialling.KnownPeers;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Decides what the sender of a transaction may do, and records how it has behaved. */
public final class Senders {

  private final KnownPeers knownPeers;
  private final Guard guard;
  private final Budgets budgets;
  private final PeerDirectory directory;
  private final PeerLifecycle lifecycle;
  private final AuditConnections audits;

  public Senders(
      KnownPeers knownPeers,
      Guard guard,
      Budgets budgets,
      PeerDirectory directory,
      PeerLifecycle lifecycle,
      AuditConnections audits) {
    this.knownPeers = knownPeers;
    this.guard = guard;
    this.budgets = budgets;
    this.directory = directory;
    this.lifecycle = lifecycle;
    this.audits = audits;
  }

  public boolean isReadOnly(PeerId peer) {
    return knownPeers.isReadOnly(peer);
  }

  public boolean isMember(PeerId peer) {
    return knownPeers.isMember(peer);
  }

  boolean isBanned(PeerId peer, Instant now) {
    return guard.isBanned(peer, now);
  }

  /**
   * Counts a request for an early fsync. Beyond the limit, the peer's bodies wait for the regular
   * one.
   */
  boolean mayUrgeFlush(PeerId peer, Instant now, Effects out) {
    return budgets.takeFlush(peer, guard.isInGoodStanding(peer, now), now, out);
  }

  /**
   * Counts a body without a request. Returns the time until another try, if the peer is at its
   * limit.
   */
  Optional<Duration> takeUnaskedBody(PeerId peer, Instant now, Effects out) {
    return budgets.takeBody(peer, guard.isInGoodStanding(peer, now), now, out);
  }

  /** Counts a unary call in the same way. */
  Optional<Duration> takeCall(PeerId peer, Request request, Instant now, Effects out) {
    Optional<Duration> wait = budgets.take(peer, Limit.REQUESTS, now, out);
    return wait.isEmpty() && request instanceof Request.Register
        ? budgets.take(peer, Limit.REGISTRATIONS, now, out)
        : wait;
  }

  /**
   * A peer was the first to deliver a valid transaction.
   *
   * @param wasInvited whether it was requested or pushed within credit, which improves the peer's
   *     score
   */
  void onNewTransaction(PeerId peer, boolean wasInvited, Instant now, Effects out) {
    directory.onNewTransaction();
    audits.onLearned(peer, now);
    if (wasInvited) {
      guard.onDelivered(peer, now, out);
    }
  }

  /**
   * A peer has announced more than it may. Responses count too, and an honest peer gives a late
   * joiner thousands.
   */
  void onTooManyAnnouncements(PeerId peer, int limit, Instant now, Effects out) {
    if (!guard.isInGoodStanding(peer, now)) {
      budgets.onMet(peer, Limit.ANNOUNCEMENTS, limit, now, out);
    }
  }

  /** Several peers have announced a transaction, and none has served it. */
  void onWithheld(Instant now, Effects out) {
    audits.onWithheld(now, out);
  }

  void onOffence(PeerId peer, Offence offence, String detail, Instant now, Effects out) {
    lifecycle.onOffence(peer, offence, detail, now, out);
  }
}
