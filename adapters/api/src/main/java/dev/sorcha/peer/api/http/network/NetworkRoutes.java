package dev.sorcha.peer.api.http.network;

import static dev.sorcha.peer.api.http.network.NetworkRequests.bad;
import static dev.sorcha.peer.api.http.network.NetworkRequests.orRefuse;

import dev.sorcha.peer.api.Services;
import dev.sorcha.peer.api.httpserver.HttpListener;
import dev.sorcha.peer.api.httpserver.JsonBody;
import dev.sorcha.peer.api.model.InvitationJson;
import dev.sorcha.peer.api.model.NetworkJson;
import dev.sorcha.peer.api.model.Notices;
import dev.sorcha.peer.api.model.PeerJson;
import dev.sorcha.peer.api.service.admin.Admin;
import dev.sorcha.peer.api.service.admin.NetworkAdmin;
import dev.sorcha.peer.api.service.admin.NodeMonitor;
import dev.sorcha.peer.api.service.admin.PeerState;
import dev.sorcha.peer.base.facts.MemberRow;
import dev.sorcha.peer.base.loop.NodeClock;
import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.boundary.Removal;
import dev.sorcha.peer.core.health.MemberHealth;
import dev.sorcha.peer.core.health.NetworkOverview;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerNames;
import dev.sorcha.peer.core.model.RightsEdit;
import io.javalin.http.Context;
import java.io.IOException;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Routes about the network of the node: its members and its authority. */
public final class NetworkRoutes {

  /** Room for a key file of 16 KiB and the other members of the request. */
  private static final int MAX_TAKE_OVER_BYTES = 32_768;

  private final NodeMonitor monitor;
  private final Admin admin;

  public NetworkRoutes(Services services) {
    this.monitor = services.monitor();
    this.admin = services.admin();
  }

  public void show(Context ctx) {
    HttpListener.json(ctx, 200, describe());
  }

  private NetworkJson.Network describe() {
    NetworkAdmin network = admin.network();
    NetworkAdmin.View view = network.view();
    List<NetworkJson.Stranger> strangers =
        view.self().isEmpty()
            ? List.of()
            : admin.status().peers().stream()
                .filter(peer -> !peer.path().isEmpty() && !network.isMember(peer.info().id()))
                .map(peer ->
                    new NetworkJson.Stranger(
                        peer.info().id().hex(),
                        peer.info().address().map(PeerAddress::toString).orElse("")))
                .toList();
    return new NetworkJson.Network(
        "network/v1",
        view.name(),
        view.trust(),
        view.self().map(NetworkJson.Self::of).orElse(null),
        view.authority().map(NetworkJson.Authority::of).orElse(null),
        view.issues(),
        view.removals(),
        view.problem(),
        strangers,
        view.rootUntil().map(Instant::toEpochMilli).orElse(null));
  }

  public void members(Context ctx) {
    HttpListener.json(ctx, 200, list(admin.network().members()));
  }

  public void changeRights(Context ctx) throws IOException {
    JsonBody asked =
        JsonBody.read(
            ctx,
            NetworkRequests.MAX_BYTES_WITH_RIGHTS,
            "{\"receive\":[\"all.*\"]}",
            "receive",
            "publish",
            "addReceive",
            "removeReceive",
            "addPublish",
            "removePublish",
            "by");
    RightsEdit edit = NetworkRequests.rightsEdit(asked);
    String by = NetworkRequests.by(asked.text("by"));
    NetworkAdmin.ChangedRights changed =
        orRefuse(() -> admin.network().changeRights(ctx.pathParam("member"), edit, by));
    HttpListener.json(ctx, 200, NetworkJson.ChangedRights.of(list(changed.after()), changed));
  }

  private NetworkJson.Members list(List<MemberRow> members) {
    NetworkAdmin network = admin.network();
    Map<PeerId, Signs> signs = signs(members);
    PeerNames names = monitor.names();
    List<NetworkJson.Row> rows = members.stream().map(member -> row(member, signs, names)).toList();
    NetworkAdmin.View view = network.view();
    String authority = view.authority().map(info -> info.node().hex()).orElse(null);
    String self = monitor.facts().id().hex();
    return new NetworkJson.Members("members/v1", view.name(), rows, self, authority);
  }

  /** Signs of life of a peer at this node. */
  record Signs(boolean connected, Optional<Instant> last, String status) {

    static final Signs NONE = new Signs(false, Optional.empty(), PeerState.UNVERIFIED.word());

    /** Uses the state in the network's overview if this node's own checks are inconclusive. */
    Signs or(MemberHealth.State state) {
      boolean inconclusive =
          status.equals(PeerState.UNVERIFIED.word()) || status.equals(PeerState.FAILING.word());
      return inconclusive ? new Signs(connected, last, state.word()) : this;
    }
  }

  private Map<PeerId, Signs> signs(List<MemberRow> members) {
    NodeStatus status = admin.status();
    Instant startedAt = monitor.facts().startedAt();
    Map<PeerId, Signs> signs = new LinkedHashMap<>();
    status
        .network()
        .absent()
        .forEach(gone ->
            signs.put(
                gone.info().id(),
                new Signs(false, Optional.of(gone.since()), gone.presence().word())));
    status
        .peers()
        .forEach(peer ->
            signs.put(
                peer.info().id(),
                new Signs(
                    !peer.path().isEmpty(),
                    peer.lastSeen(),
                    PeerJson.status(PeerState.of(peer, startedAt), peer))));
    List<PeerId> admitted =
        members.stream().filter(row -> row.removed().isEmpty()).map(MemberRow::id).toList();
    List<PeerId> leaves =
        members.stream().filter(row -> row.member().isLeaf()).map(MemberRow::id).toList();
    Instant now = NodeClock.PROCESS.instant();
    NetworkOverview overview =
        NetworkOverview.of(status, admin.summaries(), admitted, leaves, monitor.names(), now);
    for (MemberHealth member : overview.members()) {
      Signs own = signs.getOrDefault(member.id(), Signs.NONE);
      signs.put(
          member.id(),
          member.isLeaf()
              ? new Signs(
                  status.leaves().contains(member.id()),
                  member.silence().map(now::minus),
                  member.state().word())
              : own.or(member.state()));
    }
    signs.put(monitor.facts().id(), new Signs(false, Optional.empty(), PeerState.ONLINE.word()));
    return signs;
  }

  private static NetworkJson.Row row(MemberRow member, Map<PeerId, Signs> signs, PeerNames names) {
    Signs peer = signs.getOrDefault(member.id(), Signs.NONE);
    return new NetworkJson.Row(
        member.id().hex(),
        member.member().name(),
        member.member().role(),
        member.joined().toEpochMilli(),
        member.member().until().toEpochMilli(),
        member.invitedBy(),
        member.removed().map(Instant::toEpochMilli).orElse(null),
        member.reason(),
        peer.connected(),
        peer.last().map(NodeClock::shownMillis).orElse(null),
        member.removed().isPresent() ? "removed" : peer.status(),
        names.displayName(member.id()),
        member.leaf().map(NetworkJson.Rights::of).orElse(null));
  }

  public void remove(Context ctx) throws IOException {
    Optional<JsonBody> asked =
        JsonBody.readIfAny(
            ctx, NetworkRequests.MAX_BYTES, "{\"reason\":\"laptop stolen\"}", "reason", "by");
    String reason = asked.flatMap(body -> body.text("reason")).orElse("").strip();
    String by = NetworkRequests.by(asked.flatMap(body -> body.text("by")));
    if (reason.length() > Removal.MAX_REASON || reason.chars().anyMatch(Character::isISOControl)) {
      throw bad(
          "reason (expected: at most "
              + Removal.MAX_REASON
              + " characters, none of them a control character)");
    }
    var before = InvitationJson.Invitation.allOf(admin.network().invitations());
    MemberRow removed = orRefuse(() -> admin.network().remove(ctx.pathParam("member"), reason, by));
    List<String> notices =
        Notices.withdrawals(
            before,
            InvitationJson.Invitation.allOf(admin.network().invitations()),
            "because the removed member may know it; issue a new one if you need it");
    HttpListener.json(
        ctx,
        200,
        new NetworkJson.Removed(
            "member-removal/v1", row(removed, signs(List.of()), monitor.names()), notices));
  }

  public void changeKey(Context ctx) {
    HttpListener.json(
        ctx,
        200,
        new NetworkJson.Changed("key-change/v1", orRefuse(admin.network()::changeKey).hex()));
  }

  public void takeOver(Context ctx) throws IOException {
    JsonBody asked =
        JsonBody.read(
            ctx,
            MAX_TAKE_OVER_BYTES,
            "{\"key\":\"the text of ca.key\"}",
            "key",
            "passphrase",
            "addresses",
            "by");
    String key = JsonBody.required("key", asked.text("key"));
    if (key.isBlank()) {
      throw bad("key: empty (expected: the text of ca.key)");
    }
    String passphrase = asked.text("passphrase").orElse("");
    List<PeerAddress> addresses = NetworkRequests.addresses(asked);
    String by = NetworkRequests.by(asked.text("by"));
    HttpListener.json(
        ctx,
        200,
        orRefuse(() -> {
          admin.network().takeOver(key, passphrase, addresses, by);
          return describe();
        }));
  }

  public void renewRoot(Context ctx) throws IOException {
    String by = NetworkRequests.by(ctx);
    HttpListener.json(
        ctx,
        200,
        orRefuse(() -> {
          admin.network().renewRoot(by);
          return describe();
        }));
  }
}
