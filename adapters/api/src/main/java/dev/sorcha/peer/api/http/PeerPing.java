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
import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.boundary.NodeStatus.PeerView;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerInfo;
import dev.sorcha.peer.core.model.PeerNames;
import java.time.Duration;
import java.time.Instant;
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
    if (find(admin.status(), peer)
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
    Signs before = signsOf(peer);
    boolean hasBegun = admin.pingPeer(peer);
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    Signs after = before;
    while (hasBegun
        && !after.hasAnsweredSince(before)
        && !after.hasFailedSince(before)
        && System.nanoTime() < deadline) {
      pause();
      after = signsOf(peer);
    }
    boolean reply = after.hasAnsweredSince(before);
    PeerNames names = monitor.names();
    return new PeerPingJson.Result(
        PeerPingJson.SCHEMA,
        peer.hex(),
        after.info().address().map(Object::toString).orElse(""),
        reply,
        reply ? ApiJson.fractionalMillis(after.row().flatMap(PeerView::roundTrip)) : null,
        after.row().map(PeerView::path).orElse(""),
        reply ? "" : hasBegun ? failure(before, after) : "it has no address that this node checks",
        why(peer),
        after.row().stream().flatMap(it -> it.transports().stream()).map(PeerJson.Way::of).toList(),
        names.text(peer),
        names.isCertified(peer));
  }

  /**
   * What the node knows about its checks of a peer.
   *
   * @param row empty if the peer has left the table
   */
  private record Signs(
      PeerInfo info,
      Optional<PeerView> row,
      int failures,
      String lastFailure,
      Optional<Instant> nextCheck) {

    /** Two round trips practically never take the same number of nanoseconds. */
    boolean hasAnsweredSince(Signs before) {
      return row.isPresent()
          && failures <= before.failures
          && (!row.flatMap(PeerView::roundTrip).equals(before.row.flatMap(PeerView::roundTrip))
              || !row.flatMap(PeerView::reachedAt).equals(before.row.flatMap(PeerView::reachedAt)));
    }

    /** Failures in quick succession count once, but each moves the next check. */
    boolean hasFailedSince(Signs before) {
      return failures > before.failures
          || (row.isEmpty() && before.row.isPresent())
          || (row.isPresent() && failures > 0 && !nextCheck.equals(before.nextCheck));
    }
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

  private Signs signsOf(PeerId peer) {
    NodeStatus status = admin.status();
    return find(status, peer)
        .map(it ->
            new Signs(it.info(), Optional.of(it), it.failures(), it.lastFailure(), it.nextCheck()))
        .or(() ->
            status.network().absent().stream()
                .filter(it -> it.info().id().equals(peer))
                .findFirst()
                .map(it ->
                    new Signs(
                        it.info(), Optional.empty(), it.tries(), it.lastFailure(), it.nextTry())))
        .orElseThrow(() -> unknown(peer));
  }

  private static Optional<PeerView> find(NodeStatus status, PeerId peer) {
    return status.peers().stream().filter(view -> view.info().id().equals(peer)).findFirst();
  }

  private static ApiException unknown(PeerId peer) {
    return new ApiException(
        ErrorCode.NO_SUCH_PEER, "peer " + peer.hex() + " is unknown to this node");
  }

  private static String failure(Signs before, Signs after) {
    return after.hasFailedSince(before)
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
