package dev.sorcha.peer.core.wiring.connections;

import dev.sorcha.peer.core.boundary.Caller;
import dev.sorcha.peer.core.boundary.CloseReason;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Failure;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.Offence;
import dev.sorcha.peer.core.boundary.ReplyTo;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.boundary.Router;
import dev.sorcha.peer.core.config.NodeConfig;
import dev.sorcha.peer.core.guard.Guard;
import dev.sorcha.peer.core.link.LinkOutcome;
import dev.sorcha.peer.core.link.Links;
import dev.sorcha.peer.core.link.Liveness;
import dev.sorcha.peer.core.model.Capabilities;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerInfo;
import dev.sorcha.peer.core.peers.PeerDirectory;
import dev.sorcha.peer.core.wiring.dialling.Dialling;
import dev.sorcha.peer.core.wiring.dialling.OwnAddressing;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Handles peers without a stream. This node calls them, and they call it. {@link LinkedPeers}
 * handles peers with a link.
 */
public final class UnaryPeers {

  /** Time between two registrations of a metered node with its only peer. */
  private static final Duration REGISTER_INTERVAL = Duration.ofMinutes(2);

  private final NodeConfig config;
  private final PeerDirectory directory;
  private final Links links;
  private final Liveness liveness;
  private final Guard guard;
  private final OwnAddressing addressing;
  private final Dialling dialling;
  private final PeerLifecycle lifecycle;

  private Instant nextRegistration = Instant.MIN;

  public UnaryPeers(
      NodeConfig config,
      PeerDirectory directory,
      Links links,
      Liveness liveness,
      Guard guard,
      OwnAddressing addressing,
      Dialling dialling,
      PeerLifecycle lifecycle) {
    this.config = config;
    this.directory = directory;
    this.links = links;
    this.liveness = liveness;
    this.guard = guard;
    this.addressing = addressing;
    this.dialling = dialling;
    this.lifecycle = lifecycle;
  }

  /**
   * A peer without streams answered a dial. The node registers with it, as the original services
   * do.
   */
  public void onDialAnswered(Input.DialAnswered answered, Instant now, Effects out) {
    PeerId peer = answered.peer();
    PeerAddress address = answered.address();
    links.dials().onAnswered(address, peer, answered.transport(), now, out);
    dialling.reconsider();
    if (peer.equals(config.self().id())) {
      directory.onSelfDialled(address);
      return;
    }
    if (dialling.isStopping() || guard.isBanned(peer, now)) {
      return;
    }
    Capabilities untold = new Capabilities(false, true, 0);
    PeerInfo silent = new PeerInfo(peer, "", 0, List.of(answered.transport()), untold);
    directory.onDialAnswered(directory.claimOf(peer).orElse(silent), address, now, out);
    dialling.rememberTransport(peer);
    LinkOutcome outcome = links.addUnary(peer, address, answered.transport());
    if (outcome == LinkOutcome.UP) {
      register(peer, address, now, out);
      lifecycle.onUp(peer, now, out);
    } else if (links.route(peer) instanceof Router.Route.None) {
      // All slots for unary peers are taken.
      directory.onTurnedAway(peer, now, out);
    }
  }

  // Calls from peers.

  public void onRegister(
      Caller from, Request.Register register, ReplyTo<Response> replyTo, Instant now, Effects out) {
    Optional<String> refusal = refusalOf(from, register, now, out);
    if (refusal.isPresent()) {
      out.respond(replyTo, new Response.Registered(register, false, refusal.get()));
      return;
    }
    directory.onClaim(register.claim(), from.host(), Optional.empty(), now, out);
    String where =
        directory
            .addressOf(from.id())
            .map(address -> "known at " + address)
            .orElse("known, but no peer can dial you without a port");
    out.respond(replyTo, new Response.Registered(register, true, where));
    directory.assess(out);
    dialling.reconsider();
  }

  private Optional<String> refusalOf(
      Caller from, Request.Register register, Instant now, Effects out) {
    if (guard.isBanned(from.id(), now)) {
      return Optional.of(Response.Registered.BANNED);
    }
    if (!register.claim().id().equals(from.id())) {
      String detail = "registration in the name of " + register.claim().id();
      lifecycle.onOffence(from.id(), Offence.FALSE_SENDER, detail, now, out);
      return Optional.of("the peer ID does not match your certificate");
    }
    return config.roles().registers()
        ? Optional.empty()
        : Optional.of("this node is not a bootstrap node: register with one");
  }

  /**
   * Whether this node can fetch from an announcer. It calls a unary one at its registered address,
   * and the call checks the key.
   */
  public boolean canReach(PeerId peer, Instant now, Effects out) {
    if (!(links.route(peer) instanceof Router.Route.None)) {
      return true;
    }
    Optional<PeerAddress> address = directory.addressOf(peer);
    address.ifPresent(at -> {
      if (links.addUnary(peer, at, links.transport(peer)) == LinkOutcome.UP) {
        lifecycle.onUp(peer, now, out);
      }
    });
    return !(links.route(peer) instanceof Router.Route.None);
  }

  // Calls to peers.

  private void register(PeerId peer, PeerAddress at, Instant now, Effects out) {
    nextRegistration = now.plus(REGISTER_INTERVAL);
    out.call(peer, at, new Request.Register(addressing.toldTo(at.host())));
  }

  /**
   * Checks that unary peers are alive. A metered node registers instead of pinging, because it
   * relies on one peer, and no other call reveals a ban.
   */
  public void onLinksDue(Instant now, Effects out) {
    if (!config.membership().metered()) {
      links
          .takeIdleUnaryPeers(now)
          .forEach((peer, at) -> directory.checks().checkRoute(peer, at, now, out));
    } else if (!now.isBefore(nextRegistration)) {
      for (PeerId peer : links.reachable()) {
        lifecycle.unaryAddressOf(peer).ifPresent(at -> register(peer, at, now, out));
      }
    }
  }

  /** A peer that has banned this node still answers calls, but takes and serves nothing. */
  public void onRegistered(PeerId peer, Response.Registered answer, Instant now, Effects out) {
    if (answer.isBanned() && links.route(peer) instanceof Router.Route.Unary) {
      directory.onTurnedAway(peer, now, out);
      directory.redials().onRefused(peer);
      // The ban, not the line, may have ended its streams.
      links.ladder().forgetTransport(peer);
      dialling.rememberTransport(peer);
      lifecycle.cutOff(peer, CloseReason.FULL, "the peer has banned this node", now, out);
    }
  }

  /** A peer answered a call, with success or refusal. */
  public void onAnswered(PeerId from, Response response, Instant now, Effects out) {
    links.onAnswered(from, response.request(), out);
    if (response instanceof Response.Pong) {
      directory.onPong(from, now, out);
      liveness.answerAskers(from, true, out);
      addressing.onPong(from, out);
    } else if (links.route(from) instanceof Router.Route.Unary(var at, var transport)) {
      directory.checks().onAnswered(from, at, now, out);
    }
    hangUp(from, out);
  }

  public void onCallFailed(PeerId to, Request request, Failure failure, Instant now, Effects out) {
    switch (request) {
      case Request.ListPeers list -> directory.onNoPeers(to, now, out);
      case Request.Ping ping -> {
        directory.onPingFailed(to, failure, now, out);
        if (links.route(to) instanceof Router.Route.Unary) {
          directory.checks().onUnaryCheckFailed(to, failure, now);
        }

        liveness.answerAskers(to, false, out);
        addressing.onPingFailed(to, failure, out);
        dialling.reconsider();
      }
      case Request.Notify _, Request.Get _, Request.OfChunks _ -> {}
      case Request.Register _, Request.Statements _ -> {}
    }
    hangUp(to, out);
    // An unimplemented method is no failure: the peer answers, and may serve only transactions.
    boolean lacksIt =
        failure.kind() == Failure.Kind.UNIMPLEMENTED
            && !(request instanceof Request.Get || request instanceof Request.Notify);
    if (!lacksIt && links.onCallFailed(to, failure) == LinkOutcome.DOWN) {
      lifecycle.onDown(to, failure.toString(), now, out);
    }
  }

  /** Closes the connection to a peer that was only checked. */
  private void hangUp(PeerId peer, Effects out) {
    if (!(links.route(peer) instanceof Router.Route.Unary) && !directory.isCalling(peer)) {
      directory.addressOf(peer).ifPresent(at -> out.hangUp(peer, at));
    }
  }
}
