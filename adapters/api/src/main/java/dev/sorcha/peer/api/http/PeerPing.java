package dev.sorcha.peer.api.http;

import dev.sorcha.peer.api.Services;
import dev.sorcha.peer.api.model.ApiJson;
import dev.sorcha.peer.api.model.PeerJson;
import dev.sorcha.peer.api.model.PeerPingJson;
import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.api.service.Ids;
import dev.sorcha.peer.api.service.admin.Admin;
import dev.sorcha.peer.api.service.admin.NodeMonitor;
import dev.sorcha.peer.base.facts.LoggedEvent;
import dev.sorcha.peer.core.boundary.NodeStatus.PeerView;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerNames;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Pings a peer and waits for the result. */
final class PeerPing {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Duration PAUSE = Duration.ofMillis(20);

  /** Most events searched for the reason of a peer's transport. */
  private static final int MAX_EVENTS = 10_000;

  private final NodeMonitor monitor;
  private final Admin admin;

  PeerPing(Services services) {
    this.monitor = services.monitor();
    this.admin = services.admin();
  }

  PeerPingJson.Result ping(String text) {
    PeerId peer = Ids.peer(text);
    if (!isOtherMember(peer)) {
      return pingDirectly(peer);
    }
    if (find(peer)
        .filter(it -> !it.path().isEmpty() || it.info().address().isPresent())
        .isEmpty()) {
      return pingRelayed(peer);
    }
    PeerPingJson.Result direct = pingDirectly(peer);
    return direct.reply() || !direct.path().isEmpty()
        ? direct
        : Optional.of(pingRelayed(peer)).filter(PeerPingJson.Result::reply).orElse(direct);
  }

  private PeerPingJson.Result pingDirectly(PeerId peer) {
    PeerView before = view(peer);
    if (!admin.pingPeer(peer)) {
      throw unknown(peer);
    }
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    PeerView after = before;
    while (!isOver(before, after) && System.nanoTime() < deadline) {
      pause();
      after = view(peer);
    }
    boolean reply = isOver(before, after) && after.failures() <= before.failures();
    PeerNames names = monitor.names();
    return new PeerPingJson.Result(
        PeerPingJson.SCHEMA,
        peer.hex(),
        after.info().address().map(Object::toString).orElse(""),
        reply,
        reply ? ApiJson.fractionalMillis(after.roundTrip()) : null,
        after.path(),
        reply ? "" : failure(before, after),
        why(peer),
        after.transports().stream().map(PeerJson.Way::of).toList(),
        names.text(peer),
        names.isCertified(peer));
  }

  /** This node's own name is certified only in a private network. */
  private boolean isOtherMember(PeerId peer) {
    PeerNames names = monitor.names();
    PeerId self = monitor.facts().id();
    return names.isCertified(self) && names.isCertified(peer) && !peer.equals(self);
  }

  private PeerPingJson.Result pingRelayed(PeerId member) {
    Report.Pinged result = admin.pingRelayed(member);
    PeerNames names = monitor.names();
    boolean reply = result.roundTrip().isPresent();
    return new PeerPingJson.Result(
        PeerPingJson.SCHEMA,
        member.hex(),
        "",
        reply,
        ApiJson.fractionalMillis(result.roundTrip()),
        reply ? "relay" : "",
        result.failure(),
        result
            .relay()
            .map(id -> "it has no link to this node, so " + names.label(id) + " relays")
            .orElse(""),
        List.of(),
        names.text(member),
        true);
  }

  private PeerView view(PeerId peer) {
    return find(peer).orElseThrow(() -> unknown(peer));
  }

  private Optional<PeerView> find(PeerId peer) {
    return admin.status().peers().stream()
        .filter(view -> view.info().id().equals(peer))
        .findFirst();
  }

  private static ApiException unknown(PeerId peer) {
    return new ApiException(
        ErrorCode.NO_SUCH_PEER, "peer " + peer.hex() + " is unknown to this node");
  }

  /**
   * Whether a new measurement has arrived. Two round trips practically never take the same number
   * of nanoseconds.
   */
  private static boolean isOver(PeerView before, PeerView after) {
    return !after.roundTrip().equals(before.roundTrip())
        || after.failures() > before.failures()
        || !after.reachedAt().equals(before.reachedAt());
  }

  private static String failure(PeerView before, PeerView after) {
    return after.failures() > before.failures()
        ? after.lastFailure()
        : "no answer within " + TIMEOUT.toSeconds() + " s";
  }

  /** Returns the reason from the newest event that has it. */
  private String why(PeerId peer) {
    Optional<LoggedEvent> chosen =
        monitor.events().before(Long.MAX_VALUE, MAX_EVENTS).reversed().stream()
            .filter(event -> event.code().equals("rung-chosen"))
            .filter(event -> peer.hex().equals(event.fields().get("peer")))
            .findFirst();
    return chosen
        .map(event -> {
          String reason = event.fields().getOrDefault("reason", "");
          String next = event.fields().getOrDefault("next-try", "none");
          return reason
              + (next.equals("none") ? "" : "; next attempt with a better transport at " + next);
        })
        .orElse("");
  }

  private static void pause() {
    try {
      Thread.sleep(PAUSE);
    } catch (InterruptedException stopping) {
      throw ApiException.interrupted();
    }
  }
}
