package dev.sorcha.peer.api.http.network;

import dev.sorcha.peer.api.Services;
import dev.sorcha.peer.api.httpserver.HttpListener;
import dev.sorcha.peer.api.model.NetworkStatusJson;
import dev.sorcha.peer.api.service.admin.Admin;
import dev.sorcha.peer.api.service.admin.ContentCounter;
import dev.sorcha.peer.api.service.admin.NetworkAdmin;
import dev.sorcha.peer.api.service.admin.NodeMonitor;
import dev.sorcha.peer.api.service.values.ValueTables;
import dev.sorcha.peer.base.facts.Contents;
import dev.sorcha.peer.base.facts.Member;
import dev.sorcha.peer.base.facts.MemberRow;
import dev.sorcha.peer.base.loop.NodeClock;
import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.boundary.NodeSummary;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.boundary.SharedSummary;
import dev.sorcha.peer.core.health.ArchiveAgreement;
import dev.sorcha.peer.core.health.Facts;
import dev.sorcha.peer.core.health.FindingCode;
import dev.sorcha.peer.core.health.LeafLags;
import dev.sorcha.peer.core.health.MemberHealth;
import dev.sorcha.peer.core.health.MemberProblemCode;
import dev.sorcha.peer.core.health.NetworkOverview;
import dev.sorcha.peer.core.health.Severity;
import dev.sorcha.peer.core.health.SiteVersions;
import dev.sorcha.peer.core.model.LeafRights;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerNames;
import dev.sorcha.peer.values.Table;
import dev.sorcha.peer.values.TableVersions;
import io.javalin.http.Context;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.IntStream;

/** The route that lists the health of every member of the network, and the links between them. */
public final class NetworkStatusRoute {

  private final NodeMonitor monitor;
  private final Admin admin;
  private final ContentCounter counter;
  private final ValueTables tables;

  public NetworkStatusRoute(Services services) {
    this.monitor = services.monitor();
    this.admin = services.admin();
    this.counter = services.contents();
    this.tables = services.tables();
  }

  public void show(Context ctx) {
    NetworkAdmin.View view = admin.network().view();
    Map<PeerId, Member> admitted = new LinkedHashMap<>();
    Map<PeerId, LeafRights> leaves = new LinkedHashMap<>();
    for (MemberRow row : admin.network().members()) {
      if (row.removed().isEmpty()) {
        admitted.put(row.id(), row.member());
        row.leaf().ifPresent(rights -> leaves.put(row.id(), rights));
      }
    }
    PeerNames names = monitor.names();
    NodeStatus status = admin.status();
    Report.Summaries summaries = admin.summaries();
    NetworkOverview seen =
        NetworkOverview.of(
            status,
            summaries,
            admitted.keySet(),
            leaves.keySet(),
            names,
            NodeClock.PROCESS.instant());
    boolean isRemoved =
        monitor.health().findings().stream()
            .anyMatch(shown -> shown.finding().code() == FindingCode.NETWORK_REMOVED);
    NetworkOverview overview = isRemoved ? seen.ofRemoved(status.self()) : seen;
    Map<PeerId, Double> shares = new LinkedHashMap<>();
    monitor.unread().forEach(unread -> shares.put(unread.member(), unread.retentionShare()));
    Rows rows =
        new Rows(
            status.self(),
            view.authority().map(NetworkAdmin.AuthorityInfo::node),
            admitted,
            names,
            shares,
            unreadAges(overview, status));
    List<MemberHealth> members = overview.members();
    List<OptionalLong> behind = behind(overview, status, leaves);
    Map<PeerId, Contents> contents = contents(members, behind, status);
    HttpListener.json(
        ctx,
        200,
        new NetworkStatusJson.Overview(
            NetworkStatusJson.SCHEMA,
            view.name(),
            status.self().hex(),
            summaries.sharing(),
            isRemoved
                ? "This node was removed from the network"
                : overview.headlineAt(status.self()),
            overview.attention(),
            overview.groupCount(),
            IntStream.range(0, members.size())
                .mapToObj(
                    i -> rows.of(members.get(i), overview.groups().get(i), behind.get(i), contents))
                .toList(),
            overview.links().stream()
                .map(
                    link -> new NetworkStatusJson.Link(link.from(), link.to(), link.state().word()))
                .toList(),
            ArchiveAgreement.of(members)
                .map(it -> new NetworkStatusJson.Archives(it.state().word(), it.sameThrough()))
                .orElse(null),
            tables.ownTables().stream()
                .map(it -> compare(it, members, status.self(), leaves))
                .toList()));
  }

  /** Leaves out the leaves that may not receive the table. */
  private static NetworkStatusJson.OwnTable compare(
      Table table, List<MemberHealth> members, PeerId self, Map<PeerId, LeafRights> leaves) {
    String topic = table.id().topic();
    NodeSummary.TableVersion own = TableVersions.of(table);
    Map<SiteVersions.Copy, List<Integer>> alike = new LinkedHashMap<>();
    for (int i = 0; i < members.size(); i++) {
      MemberHealth member = members.get(i);
      LeafRights rights = leaves.get(member.id());
      if (member.id().equals(self) || (rights != null && !rights.mayReceive(topic))) {
        continue;
      }
      NodeSummary.Tables reported =
          member
              .summary()
              .map(it -> it.shared().summary().tables())
              .orElse(NodeSummary.Tables.UNKNOWN);
      int index = i;
      SiteVersions.of(own, reported, rights != null)
          .ifPresent(copy -> alike.computeIfAbsent(copy, _ -> new ArrayList<>()).add(index));
    }
    return new NetworkStatusJson.OwnTable(
        topic,
        table.version(),
        alike.entrySet().stream()
            .sorted(Comparator.comparing(it -> it.getKey().state()))
            .map(it -> sites(it.getKey(), it.getValue()))
            .toList());
  }

  private static NetworkStatusJson.Sites sites(SiteVersions.Copy copy, List<Integer> members) {
    return new NetworkStatusJson.Sites(
        copy.state().word(),
        copy.version().map(NodeSummary.TableVersion::version).orElse(null),
        copy.version().filter(it -> !it.isComplete()).isPresent(),
        members);
  }

  private List<OptionalLong> behind(
      NetworkOverview overview, NodeStatus status, Map<PeerId, LeafRights> leaves) {
    LeafLags lags = new LeafLags(status, overview, monitor.unread());
    List<OptionalLong> behind = new ArrayList<>(overview.behind(status, monitor.unread()));
    for (int i = 0; i < behind.size(); i++) {
      MemberHealth member = overview.members().get(i);
      LeafRights rights = leaves.get(member.id());
      if (rights != null) {
        behind.set(i, rights.receive().isEmpty() ? OptionalLong.of(0) : lags.of(member));
      }
    }
    return behind;
  }

  /** Leaves out the members that read from other nodes, because their cursors here stand still. */
  private Map<PeerId, Long> unreadAges(NetworkOverview overview, NodeStatus status) {
    Set<PeerId> elsewhere = new HashSet<>();
    overview.members().stream()
        .filter(MemberHealth::isOnline)
        .forEach(it -> elsewhere.add(it.id()));
    status.leaves().forEach(elsewhere::remove);
    status.peers().stream()
        .filter(NodeStatus.PeerView::reachable)
        .forEach(peer -> elsewhere.remove(peer.info().id()));
    long now = NodeClock.shownMillis(NodeClock.PROCESS.instant());
    Map<PeerId, Long> ages = new LinkedHashMap<>();
    for (Facts.Unread unread : monitor.unread()) {
      unread
          .since()
          .filter(_ -> !elsewhere.contains(unread.member()))
          .ifPresent(since -> ages.put(unread.member(), Math.max(0, now - since.toEpochMilli())));
    }
    return ages;
  }

  /** Expresses in messages what the members lack, as far as this node can tell. */
  private Map<PeerId, Contents> contents(
      List<MemberHealth> members, List<OptionalLong> behind, NodeStatus status) {
    Map<PeerId, Contents> contents = new LinkedHashMap<>();
    Set<PeerId> away = new HashSet<>();
    OptionalLong ownLag = OptionalLong.empty();
    for (int i = 0; i < members.size(); i++) {
      MemberHealth member = members.get(i);
      OptionalLong lag = behind.get(i);
      if (member.id().equals(status.self())) {
        ownLag = lag;
      }
      if (lag.isPresent() && (member.isLeaf() || lag.getAsLong() == 0)) {
        contents.put(member.id(), new Contents(lag.getAsLong(), 0));
      } else if (lag.isPresent() && !member.isOnline()) {
        away.add(member.id());
      }
    }
    List<Facts.Unread> unread =
        monitor.unread().stream().filter(it -> away.contains(it.member())).toList();
    // An absent member may also lack whatever this node has yet to fetch.
    ownLag.ifPresent(unfetched ->
        counter
            .unread(unread, status.catchingUp().readers())
            .forEach((id, stored) ->
                contents.put(
                    id, new Contents(stored.messages(), stored.transactions() + unfetched))));
    return contents;
  }

  /** Adds what the authority has signed about each member. */
  private record Rows(
      PeerId self,
      Optional<PeerId> authority,
      Map<PeerId, Member> admitted,
      PeerNames names,
      Map<PeerId, Double> retentionShares,
      Map<PeerId, Long> unreadAges) {

    NetworkStatusJson.Member of(
        MemberHealth member, int group, OptionalLong behind, Map<PeerId, Contents> contents) {
      PeerId id = member.id();
      Optional<Member> admission = Optional.ofNullable(admitted.get(id));
      Optional<NodeSummary> own = member.summary().map(aged -> aged.shared().summary());
      // An admission limits a role, which the member's own configuration can limit further.
      Optional<Boolean> readOnly =
          admission
              .map(signed -> signed.readOnly() || own.filter(NodeSummary::readOnly).isPresent())
              .or(() -> own.map(NodeSummary::readOnly));
      Optional<Instant> until =
          own.map(NodeSummary::certificateUntil).or(() -> admission.map(Member::until));
      return new NetworkStatusJson.Member(
          id.hex(),
          names.get(id).isPresent() ? names.text(id) : own.map(NodeSummary::name).orElse(""),
          names.isCertified(id),
          id.equals(self),
          authority.equals(Optional.of(id)),
          member.state().word(),
          member.severity().map(Severity::word).orElse("ok"),
          member.problems().stream().map(it -> problem(it, !admitted.isEmpty())).toList(),
          group,
          member.silence().map(Duration::toMillis).orElse(null),
          readOnly
              .map(is -> Member.role(is, admission.filter(Member::isLeaf).isPresent()))
              .orElse(""),
          until.map(Instant::toEpochMilli).orElse(null),
          member.summary().map(NetworkStatusRoute::summary).orElse(null),
          behind.isPresent() ? behind.getAsLong() : null,
          names.displayName(id),
          retentionShares.get(id),
          contents.get(id),
          behind.orElse(0) > 0 ? unreadAges.get(id) : null);
    }
  }

  private static NetworkStatusJson.Problem problem(
      MemberHealth.Problem problem, boolean isPrivate) {
    return new NetworkStatusJson.Problem(
        problem.code(),
        problem.severity().word(),
        problem.title(),
        problem.detail(),
        MemberProblemCode.of(problem.code())
            .map(code -> isPrivate ? code.remedy() : code.remedyWithoutMemberList())
            .orElse("run 'sorcha-peer health' on that member for the remedy"));
  }

  private static NetworkStatusJson.Summary summary(SharedSummary.Aged aged) {
    NodeSummary summary = aged.shared().summary();
    NodeSummary.Figures figures = summary.figures();
    return new NetworkStatusJson.Summary(
        aged.age().toMillis(),
        summary.version(),
        summary.archive(),
        summary.health(),
        figures.outbox(),
        figures.deadLetters(),
        figures.diskFreeBytes(),
        figures.diskTotalBytes(),
        figures.behind(),
        figures.historyRemaining(),
        summary.stuckSubscribers(),
        figures.traffic().map(it -> traffic(it, figures.outbox())).orElse(null),
        summary
            .contents()
            .map(NodeSummary.ArchiveContents::inventory)
            .map(it ->
                new NetworkStatusJson.Inventory(
                    it.transactions(), HexFormat.of().toHexDigits(it.digest())))
            .orElse(null),
        summary.revocations().lists().stream()
            .map(it ->
                new NetworkStatusJson.RevocationList(it.issuer(), it.issuedAt().toEpochMilli()))
            .toList());
  }

  private static NetworkStatusJson.Traffic traffic(NodeSummary.Traffic traffic, long outbox) {
    return new NetworkStatusJson.Traffic(
        1_000 * traffic.uptimeSeconds(),
        traffic.sentBytes(),
        traffic.receivedBytes(),
        traffic.outboxBytes(),
        outbox == 0 ? null : 1_000 * traffic.outboxWaitSeconds());
  }
}
