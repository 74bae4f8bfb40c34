package dev.sorcha.peer.core.health;

import dev.sorcha.peer.core.boundary.AddressFindings;
import dev.sorcha.peer.core.boundary.AddressSource;
import dev.sorcha.peer.core.boundary.AddressView;
import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.boundary.NodeStatus.Absent;
import dev.sorcha.peer.core.boundary.NodeStatus.PeerView;
import dev.sorcha.peer.core.boundary.NodeStatus.Phase;
import dev.sorcha.peer.core.boundary.NodeStatus.Presence;
import dev.sorcha.peer.core.model.NetworkState;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Findings about peers, discovery and the node's own address. */
final class NetworkRules {

  /** Rounds of discovery that may fail before it is stale: the alert's 45 min. */
  private static final int STALE_ROUNDS = 3;

  /** Time for which a change of address is shown. A guess. */
  private static final Duration NEWS = Duration.ofHours(1);

  /** Peers that are named in one sentence. */
  private static final int MAX_NAMED = 3;

  /**
   * In larger networks, peers come and go all the time. Up to this size, a node links to all peers
   * (design/adr/0035).
   */
  private static final int SMALL_NETWORK = 60;

  /** One silent peer among so many reachable ones is a finding, as for the network state. */
  private static final int WORST_SHARE = 3;

  /** Time that a starting node has to reach its first peer. */
  private static final Duration CONNECTING = Duration.ofSeconds(20);

  /** Versions that are named in one sentence. */
  private static final int MAX_VERSIONS = 5;

  /** A member's certificate is for its old key, so a new key alone would keep it from starting. */
  private static final String SHARED_BY_MEMBERS =
      "stop the copy, delete node.key and node.crt in its data folder, and run 'sorcha-peer network"
          + " join' there with an invitation for a new name; then start it. It keeps its"
          + " transactions. A node with Security.AuthorityKey needs its own NodeId instead of the"
          + " invitation";

  /** A failed dial's address, and an HTTP status with which no node answers a dial. */
  private static final Pattern WEB_SERVER =
      Pattern.compile("^(\\S+), .*?\\bHTTP(?: status code|/1\\.[01])? (30\\d|40[45]|50[24])\\b");

  private NetworkRules() {}

  static List<Finding> of(Facts facts) {
    List<Finding> found = new ArrayList<>(AdmissionRules.of(facts));
    state(facts).ifPresent(found::add);
    NodeStatus status = facts.status();
    if (!status.network().partitionSigns().isEmpty()) {
      found.add(
          new Finding(
              FindingCode.NET_PARTITION, String.join("; ", status.network().partitionSigns())));
    }
    noFreeLink(status).ifPresent(found::add);
    connecting(facts).ifPresent(found::add);
    silent(facts).ifPresent(found::add);
    gone(facts).ifPresent(found::add);
    shared(facts).ifPresent(found::add);
    otherKey(facts).ifPresent(found::add);
    small(facts).ifPresent(found::add);
    bootstrap(facts).ifPresent(found::add);
    discovery(facts).ifPresent(found::add);
    found.addAll(TransportRules.of(facts));
    versions(facts.sightings()).ifPresent(found::add);
    facts.address().ifPresent(view -> found.addAll(address(view)));
    facts
        .sightings()
        .addressChange()
        .filter(change -> change.at().plus(NEWS).isAfter(facts.now()))
        .map(change ->
            new Finding(
                FindingCode.ADDR_CHANGED,
                "this node has been known as "
                    + Text.plain(change.address())
                    + " for "
                    + Text.span(Duration.between(change.at(), facts.now()))))
        .ifPresent(found::add);
    return found;
  }

  private static Optional<Finding> state(Facts facts) {
    NodeStatus status = facts.status();
    return switch (status.state()) {
      case OFFLINE -> Optional.of(offline(facts));
      case DEGRADED -> Optional.of(new Finding(FindingCode.NET_DEGRADED, status.reason()));
      case STANDALONE -> Optional.of(standalone(facts));
      case ONLINE -> Optional.empty();
    };
  }

  private static Finding offline(Facts facts) {
    NodeStatus status = facts.status();
    String cause = status.reason() + linkedLeaves(status);
    List<Absent> missing =
        status.network().absent().stream().filter(it -> it.presence() != Presence.REVOKED).toList();
    List<PeerId> left =
        missing.stream()
            .filter(peer -> peer.presence() == Presence.LEFT)
            .map(peer -> peer.info().id())
            .toList();
    boolean haveAllLeft =
        left.size() == missing.size()
            && status.peers().stream().allMatch(peer -> left.contains(peer.info().id()));
    // Linked leaves show that this machine's network works, and goodbyes explain the silence.
    boolean isFaultElsewhere = !missing.isEmpty() && (haveAllLeft || !status.leaves().isEmpty());
    return proxyProblem(facts, FindingCode.NET_OFFLINE, cause)
        .orElseGet(() ->
            new Finding(
                FindingCode.NET_OFFLINE,
                cause,
                isFaultElsewhere
                    ? remedyForMissing(facts, missing)
                    : FindingCode.NET_OFFLINE.remedy()));
  }

  private static String remedyForMissing(Facts facts, List<Absent> missing) {
    PeerId peer = missing.getFirst().info().id();
    String start =
        "start "
            + facts.names().label(peer)
            + (missing.size() > 1 ? " or another peer" : "")
            + " again, or check its connection";
    return isAuthority(facts, peer) ? start : start + "; " + howToForget(facts, peer);
  }

  private static boolean isAuthority(Facts facts, PeerId peer) {
    return facts.membership().flatMap(MembershipFacts::authority).stream()
        .anyMatch(authority -> authority.id().equals(peer));
  }

  private static Optional<Finding> noFreeLink(NodeStatus status) {
    int full = status.network().full();
    return status.state() != NetworkState.OFFLINE || full == 0
        ? Optional.empty()
        : Optional.of(
            new Finding(
                FindingCode.NET_NO_FREE_LINK,
                "this node has no link, and " + Text.count(full, "peer") + " had no room for one"));
  }

  private static String linkedLeaves(NodeStatus status) {
    int count = status.leaves().size();
    return count == 0
        ? ""
        : "; " + count + (count == 1 ? " leaf is" : " leaves are") + " still linked";
  }

  private static Finding standalone(Facts facts) {
    if (facts.membership().isEmpty()) {
      return new Finding(FindingCode.NET_STANDALONE, facts.status().reason());
    }
    String invite = "invite one with 'sorcha-peer network invite --name NAME'";
    return facts.leaves().isEmpty() || facts.leaves().contains(facts.status().self())
        ? new Finding(
            FindingCode.NET_STANDALONE,
            "no other member has connected",
            "start the other members, or " + invite)
        : new Finding(
            FindingCode.NET_STANDALONE,
            (facts.membership().get().hubs().size() > 1
                    ? "no other hub is connected"
                    : "this node is the only hub")
                + "; leaves get its messages, but do not count as copies",
            "start a second full member, or " + invite);
  }

  /** A finding about failed dials, if the proxy is why they fail. */
  private static Optional<Finding> proxyProblem(Facts facts, FindingCode code, String cause) {
    String problem = facts.sightings().proxyProblem();
    return problem.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new Finding(
                code,
                cause + "; " + Text.plain(problem),
                "check that the proxy runs and allows the connection; if its address, user name or"
                    + " password in HTTPS_PROXY is wrong, correct it and restart this node"));
  }

  private static Optional<Finding> connecting(Facts facts) {
    Duration age = Duration.between(facts.settings().startedAt(), facts.now());
    boolean anybodyReached =
        switch (facts.status().discovery().phase()) {
          case INITIAL, BOOTSTRAP, RETRY -> false;
          case DISCOVERY, ACTIVE -> true;
        };
    if (facts.status().state() != NetworkState.OFFLINE
        || anybodyReached
        || age.compareTo(CONNECTING) > 0) {
      return Optional.empty();
    }
    int wanted = Math.max(facts.status().network().bootstraps(), facts.status().peers().size());
    return Optional.of(
        new Finding(
            FindingCode.NET_CONNECTING,
            "started " + Text.span(age) + " ago, 0 of " + Text.count(wanted, "peer") + " reached"));
  }

  private static Optional<Finding> silent(Facts facts) {
    List<PeerView> silent =
        facts.status().peers().stream().filter(peer -> peer.presence() == Presence.SILENT).toList();
    int linked = facts.status().reachable();
    if (silent.isEmpty() || WORST_SHARE * silent.size() < linked) {
      return Optional.empty();
    }
    Instant last =
        silent.stream()
            .flatMap(peer -> peer.signs().since().stream())
            .min(Instant::compareTo)
            .orElse(facts.now());
    return Optional.of(
        new Finding(
            FindingCode.NET_SILENT,
            (linked - silent.size())
                + " of "
                + Text.count(linked, "peer")
                + " answer, "
                + silent.size()
                + " silent for up to "
                + Text.span(Duration.between(last, facts.now()))
                + ": "
                + silent.stream()
                    .limit(MAX_NAMED)
                    .map(peer -> facts.names().label(peer.info().id()))
                    .collect(Collectors.joining(", "))
                + (silent.size() > MAX_NAMED ? ", and others" : "")));
  }

  private static Optional<Finding> gone(Facts facts) {
    // A missing authority has a finding of its own, because forgetting it would not help.
    List<Absent> gone =
        gone(facts.status()).stream()
            .filter(peer -> !isAuthority(facts, peer.info().id()))
            .toList();
    if (gone.isEmpty() || facts.status().peers().size() + gone.size() > SMALL_NETWORK) {
      return Optional.empty();
    }
    String named =
        gone.stream()
            .limit(MAX_NAMED)
            .map(peer ->
                facts.names().label(peer.info().id())
                    + peer.info().address().map(at -> " at " + at).orElse("")
                    + " for "
                    + Text.span(Duration.between(peer.since(), facts.now())))
            .collect(Collectors.joining(", "));
    int others = gone.size() - MAX_NAMED;
    return Optional.of(
        new Finding(
            FindingCode.PEER_GONE,
            "no contact with " + named + (others > 0 ? ", and " + Text.count(others, "other") : ""),
            "restart it; " + howToForget(facts, gone.getFirst().info().id())));
  }

  private static String howToForget(Facts facts, PeerId peer) {
    return facts
        .membership()
        .flatMap(membership -> membership.argument(peer))
        .map(member ->
            "if it is lost for good, run 'sorcha-peer network remove "
                + member
                + "' on the authority")
        .orElse("to forget it instead, run 'sorcha-peer peers rm " + peer.shortHex() + "'");
  }

  private static List<Absent> gone(NodeStatus status) {
    return status.network().absent().stream()
        .filter(peer -> peer.presence() == Presence.GONE)
        .toList();
  }

  private static Optional<Finding> shared(Facts facts) {
    return facts
        .status()
        .network()
        .sharedSince()
        .map(since ->
            new Finding(
                FindingCode.IDENTITY_SHARED,
                "another node uses the key of this one; for "
                    + Text.span(Duration.between(since, facts.now()))
                    + " peers have replaced links of this node by links of the other",
                facts.membership().isPresent()
                    ? SHARED_BY_MEMBERS
                    : FindingCode.IDENTITY_SHARED.remedy()));
  }

  private static Optional<Finding> otherKey(Facts facts) {
    return facts.status().network().otherKeys().stream()
        .findFirst()
        .map(key ->
            new Finding(
                FindingCode.BOOTSTRAP_OTHER_KEY,
                Text.plain(key.address().toString())
                    + " answers with the key "
                    + facts.names().label(key.presented())
                    + " instead of "
                    + facts.names().label(key.pinned()),
                "if that node was replaced on purpose, "
                    + (key.configured()
                        ? "change its id in BootstrapNodes to " + key.presented().hex()
                        : "'sorcha-peer peers rm "
                            + key.pinned().hex()
                            + "' accepts its new key")));
  }

  /** Only for operators who have configured the minimum: others need not know it. */
  private static Optional<Finding> small(Facts facts) {
    int known = facts.status().peers().size();
    int wanted = facts.settings().minHealthyPeers();
    if (facts.status().state() != NetworkState.ONLINE
        || facts.status().discovery().phase() != Phase.ACTIVE
        || !gone(facts.status()).isEmpty()
        || known >= wanted) {
      return Optional.empty();
    }
    return Optional.of(
        new Finding(
            FindingCode.NET_SMALL,
            "MinHealthyPeers is "
                + wanted
                + ", and the network has "
                + Text.count(known, "other node")
                + ": it is online only while it reaches all of them"));
  }

  private static Optional<Finding> bootstrap(Facts facts) {
    NodeStatus status = facts.status();
    int configured = status.network().bootstraps();
    boolean alone = status.peers().isEmpty();
    boolean anyGood =
        status.peers().stream()
            .anyMatch(peer -> peer.bootstrap() && (peer.reachable() || peer.failures() == 0));
    // A node with all its links dials nobody, so earlier failures say nothing about the present.
    boolean isDialling = status.reachable() < facts.settings().maxLinks();
    // If no known peer can be reached, the network is the problem and not the bootstrap nodes.
    if (configured == 0
        || !isDialling
        || anyGood
        || reachesAuthority(facts)
        || bootstrapsAreReportedGone(facts)
        || !(alone || status.reachable() > 0)) {
      return Optional.empty();
    }
    String cause =
        (configured == 1
                ? "the only bootstrap node does not answer"
                : "none of " + configured + " bootstrap nodes answers")
            + (alone
                ? ", and no other peer is known"
                : "; " + Text.count(status.reachable(), "other peer") + " can be reached");
    // A node with other peers dials those too.
    String failedDial = alone ? facts.sightings().failedDial() : "";
    return proxyProblem(facts, FindingCode.BOOTSTRAP_FAILING, cause)
        .or(() -> Optional.of(withFailedDial(cause, failedDial)));
  }

  private static Finding withFailedDial(String cause, String failedDial) {
    Matcher web = WEB_SERVER.matcher(failedDial);
    if (web.find()) {
      return new Finding(
          FindingCode.BOOTSTRAP_FAILING,
          "%s; a web server at %s answered with status %s"
              .formatted(cause, Text.plain(web.group(1)), web.group(2)),
          "check the address. If the node is behind that server, let the server pass TCP through"
              + " without ending TLS, or give the node a wss:// address");
    }
    return new Finding(
        FindingCode.BOOTSTRAP_FAILING,
        cause + (failedDial.isEmpty() ? "" : "; the last dial was to " + Text.plain(failedDial)));
  }

  /** Whether the finding about gone peers already covers every bootstrap node. */
  private static boolean bootstrapsAreReportedGone(Facts facts) {
    NodeStatus status = facts.status();
    List<PeerId> gone = gone(status).stream().map(peer -> peer.info().id()).toList();
    long covered =
        status.peers().stream()
            .filter(peer -> peer.bootstrap() && gone.contains(peer.info().id()))
            .count();
    return status.reachable() > 0
        && covered >= status.network().bootstraps()
        && gone(facts).isPresent();
  }

  /** The authority is a bootstrap node of every member, and from behind NAT it dials them. */
  private static boolean reachesAuthority(Facts facts) {
    return facts.membership().flatMap(MembershipFacts::authority).stream()
        .anyMatch(authority ->
            facts.status().peers().stream()
                .anyMatch(peer -> peer.reachable() && peer.info().id().equals(authority.id())));
  }

  private static Optional<Finding> discovery(Facts facts) {
    Duration max = facts.settings().refreshInterval().multipliedBy(STALE_ROUNDS);
    Instant last = facts.status().discovery().lastSuccess().orElse(facts.settings().startedAt());
    Duration silence = Duration.between(last, facts.now());
    if (facts.status().state() == NetworkState.STANDALONE || silence.compareTo(max) <= 0) {
      return Optional.empty();
    }
    return Optional.of(
        new Finding(
            FindingCode.DISCOVERY_STALE,
            "no peer has sent a list of peers for " + Text.span(silence)));
  }

  private static Optional<Finding> versions(Facts.Sightings seen) {
    List<Map.Entry<String, Integer>> others =
        seen.agents().entrySet().stream()
            .filter(agent -> !agent.getKey().equals(seen.ownAgent()))
            .toList();
    if (others.isEmpty()) {
      return Optional.empty();
    }
    int peers = others.stream().mapToInt(Map.Entry::getValue).sum();
    int all = seen.agents().values().stream().mapToInt(Integer::intValue).sum();
    return Optional.of(
        new Finding(
            FindingCode.VERSION_MIX,
            "this node runs "
                + seen.ownAgent()
                + "; "
                + peers
                + " of "
                + Text.count(all, "linked peer")
                + (peers == 1 ? " runs another version: " : " run other versions: ")
                + Text.plain(
                    others.stream()
                        .limit(MAX_VERSIONS)
                        .map(agent -> agent.getKey() + " (" + agent.getValue() + ")")
                        .collect(Collectors.joining(", ")))));
  }

  private static List<Finding> address(AddressView view) {
    List<Finding> found = new ArrayList<>();
    if (view.verdict() == AddressView.Verdict.PRIVATE) {
      String advice = view.advice();
      found.add(
          new Finding(
              FindingCode.ADDR_UNREACHABLE,
              advice.endsWith(".") ? advice.substring(0, advice.length() - 1) : advice,
              view.fix().isEmpty() ? FindingCode.ADDR_UNREACHABLE.remedy() : view.fix()));
    }
    List<AddressFindings> stun =
        view.findings().stream().filter(told -> told.source() == AddressSource.STUN).toList();
    List<String> failures = stun.stream().flatMap(told -> told.failures().stream()).toList();
    if (!failures.isEmpty() && stun.stream().allMatch(told -> told.found().isEmpty())) {
      found.add(
          new Finding(
              FindingCode.ADDR_STUN_BLOCKED,
              (failures.size() == 1
                      ? "the STUN server did not answer: "
                      : "none of " + failures.size() + " STUN servers answered: ")
                  + Text.plain(failures.getFirst())));
    }
    return found;
  }
}
