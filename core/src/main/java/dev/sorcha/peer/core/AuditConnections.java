package dev.sorcha.peer.core;

import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Router;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.link.Links;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Audit connections: compares transactions with random peers without a link, one at a time.
 * Otherwise neighbours that all withhold a transaction could keep it from this node forever
 * (docs/adr/0021). A full mesh has no such peers, and a node with too few links dials for links
 * first.
 *
 * <p>A visited peer that brings more than all neighbours together since the last visit becomes a
 * neighbour. It replaces the youngest other link. An attacker that serves withheld transactions
 * there wins one slot this way and no second one, because it cannot buy age.
 */
final class AuditConnections {

  /** Time for a handshake, a round of reconciliation and the missing bodies. A guess. */
  private static final Duration STAY = Duration.ofSeconds(5);

  private final NodeConfig config;
  private final Links links;
  private final Dialling dialling;
  private final PeerLifecycle lifecycle;
  private final RandomGenerator random;
  private Optional<PeerId> visited = Optional.empty();

  /** New transactions since the last visit ended, and how many of them the visited peer brought. */
  private int learned;

  private int brought;

  AuditConnections(
      NodeConfig config,
      Links links,
      Dialling dialling,
      PeerLifecycle lifecycle,
      RandomGenerator random) {
    this.config = config;
    this.links = links;
    this.dialling = dialling;
    this.lifecycle = lifecycle;
    this.random = random;
  }

  void onStarted(Effects out) {
    if (config.reconcile().visitInterval().isPositive()) {
      out.schedule(pause(), new Timer.VisitDue());
    }
  }

  void onDue(Instant now, Effects out) {
    visited.ifPresent(peer -> end(peer, now, out));
    boolean hasLinks =
        links.streams().oldestDialled(Integer.MAX_VALUE).size() >= config.link().outbound();
    boolean mayBegin = visited.isEmpty() && hasLinks && !dialling.isWhole(now);
    if (!mayBegin) {
      learned = 0;
      brought = 0;
    }
    visited = mayBegin ? dialling.dialAnother(now, out) : Optional.empty();
    out.schedule(visited.isPresent() ? STAY : pause(), new Timer.VisitDue());
  }

  /** A peer brought a transaction that the node did not have. */
  void onLearned(PeerId from) {
    learned++;
    brought += visited.equals(Optional.of(from)) ? 1 : 0;
  }

  /** Ends a visit. If the node has too few links, the visited peer stays as a neighbour. */
  private void end(PeerId peer, Instant now, Effects out) {
    List<PeerId> own = links.streams().oldestDialled(Integer.MAX_VALUE);
    if (links.route(peer) instanceof Router.Route.Unary) {
      // Reconciliation needs a stream.
      lifecycle.leave(peer, "the audit connection has ended", now, out);
    } else if (own.size() > config.link().outbound() && own.contains(peer)) {
      List<PeerId> others = own.stream().filter(other -> !other.equals(peer)).toList();
      if (2 * brought > learned) {
        lifecycle.leave(
            others.getLast(), "another peer brings transactions that it withholds", now, out);
      } else {
        lifecycle.leave(peer, "the audit connection has ended", now, out);
      }
    }
  }

  private Duration pause() {
    long usual = config.reconcile().visitInterval().toMillis();
    return Duration.ofMillis(random.nextLong(usual * 3 / 4, usual * 5 / 4 + 1));
  }
}
