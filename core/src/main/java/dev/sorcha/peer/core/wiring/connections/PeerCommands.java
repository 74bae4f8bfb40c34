package dev.sorcha.peer.core.wiring.connections;

import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.CloseReason;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.ReplyTo;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.guard.Guard;
import dev.sorcha.peer.core.link.Links;
import dev.sorcha.peer.core.link.Liveness;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.peers.PeerDirectory;
import dev.sorcha.peer.core.wiring.dialling.Dialling;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Requests of an operator about peers: check them again, remove, ban or unban one. */
public final class PeerCommands {

  private final PeerDirectory directory;
  private final Links links;
  private final Liveness liveness;
  private final Guard guard;
  private final Dialling dialling;
  private final PeerLifecycle lifecycle;

  public PeerCommands(
      PeerDirectory directory,
      Links links,
      Liveness liveness,
      Guard guard,
      Dialling dialling,
      PeerLifecycle lifecycle) {
    this.directory = directory;
    this.links = links;
    this.liveness = liveness;
    this.guard = guard;
    this.dialling = dialling;
    this.lifecycle = lifecycle;
  }

  public void onRefreshAsked(
      Optional<PeerId> only, ReplyTo<Report.Refreshing> replyTo, Instant now, Effects out) {
    if (only.isPresent()) {
      boolean begun =
          liveness.onPingAsked(only.get(), now, out) || directory.onPingAsked(only.get(), now, out);
      out.tell(replyTo, new Report.Refreshing(begun ? 1 : 0, 0));
      return;
    }
    dialling.dialBootstraps(now, out);
    links.ladder().onNetworkChanged(now, out);
    int checks = directory.refresh(now, out) + directory.checkDeparted(now, out);
    dialling.reconsider();
    int dials = directory.bootstrapsToDial(at -> !links.dials().contains(at)).size();
    out.tell(replyTo, new Report.Refreshing(checks, dials));
  }

  public void onRemovalAsked(
      PeerId peer, ReplyTo<Report.Removed> replyTo, Instant now, Effects out) {
    boolean known = directory.remove(peer, out);
    if (known) {
      out.save(new Change.Forget(peer));
    }
    lifecycle.cutOff(peer, CloseReason.REMOVED, "removed by the operator", now, out);
    directory.assess(out);
    out.tell(replyTo, new Report.Removed(peer, known));
  }

  /**
   * A banned peer also leaves the table, so the node neither dials nor checks it, nor names it to
   * others.
   */
  public void onBanAsked(
      PeerId peer,
      Optional<Duration> time,
      String reason,
      ReplyTo<Report.Bans> replyTo,
      Instant now,
      Effects out) {
    boolean done = guard.ban(peer, directory.addressOf(peer), time, reason, now, out);
    if (done) {
      directory.remove(peer, out);
      lifecycle.cutOff(peer, CloseReason.BANNED, "banned by the operator", now, out);
      directory.assess(out);
    }
    out.tell(replyTo, new Report.Bans(guard.bans(now), done));
  }

  /**
   * Dials the peer at once: it may have fallen back to unary calls, and would notice the end of its
   * ban late.
   */
  public void onUnbanAsked(PeerId peer, ReplyTo<Report.Bans> replyTo, Instant now, Effects out) {
    Optional<PeerAddress> address = guard.addressOf(peer);
    boolean lifted = guard.unban(peer, now, out);
    if (links.dials().free() > 0) {
      address.ifPresent(at -> links.dial(at, Optional.of(peer), now, out));
    }
    out.tell(replyTo, new Report.Bans(guard.bans(now), lifted));
  }
}
