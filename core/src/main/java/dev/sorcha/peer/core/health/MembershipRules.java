package dev.sorcha.peer.core.health;

import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.boundary.NodeStatus.Absent;
import dev.sorcha.peer.core.boundary.NodeStatus.Presence;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Findings about the authority, the root certificate and the members of a private network. */
final class MembershipRules {

  /** The authority renews the root a year before it expires, so by now something is wrong. */
  private static final Duration ROOT_WARNING = Duration.ofDays(330);

  /** Members that are listed in one sentence. */
  private static final int MAX_LISTED = 3;

  private MembershipRules() {}

  static List<Finding> of(Facts facts) {
    return facts.membership().stream()
        .flatMap(membership ->
            Stream.of(
                authority(facts, membership),
                root(facts, membership),
                unconfirmed(facts, membership),
                names(membership),
                unknownHub(facts, membership),
                forks(facts, membership)))
        .flatMap(Optional::stream)
        .toList();
  }

  private static Optional<Finding> authority(Facts facts, MembershipFacts membership) {
    return membership
        .authority()
        .filter(authority -> !isCutOff(facts.status(), authority.id()))
        .filter(_ -> facts.status().reachable() > 0 || facts.sightings().proxyProblem().isEmpty())
        .flatMap(authority ->
            absence(facts, authority)
                .map(absence -> unreachable(facts, facts.names().label(authority.id()), absence)));
  }

  private static Finding unreachable(Facts facts, String name, String absence) {
    Duration left = Duration.between(facts.wallTime(), facts.machine().certificateUntil());
    return new Finding(
        FindingCode.AUTHORITY_UNREACHABLE,
        "the authority %s %s; this node's certificate %s"
            .formatted(
                name, absence, left.isNegative() ? "has expired" : "expires in " + Text.span(left)),
        facts.isLeaf()
            ? "start that node again; if it is lost for good, let a full member take over"
            : FindingCode.AUTHORITY_UNREACHABLE.remedy());
  }

  /**
   * Whether this node misses more than the authority. The fault is then likely on its own side, and
   * a take-over would be the wrong advice.
   */
  private static boolean isCutOff(NodeStatus status, PeerId authority) {
    Stream<PeerId> expected =
        Stream.concat(
            status.peers().stream().map(peer -> peer.info().id()),
            status.network().absent().stream()
                .filter(peer -> peer.presence() == Presence.GONE)
                .map(peer -> peer.info().id()));
    return !status.network().partitionSigns().isEmpty()
        || (status.reachable() == 0 && expected.anyMatch(peer -> !peer.equals(authority)));
  }

  /** Says how the authority is missing, or nothing if there is no sign that it is. */
  private static Optional<String> absence(Facts facts, MembershipFacts.Authority authority) {
    if (authority.removed()) {
      return Optional.of("was removed from the network");
    }
    // The loss of a link shows minutes before the next periodic check does. But a node with all its
    // links dials nobody, so it would not see the authority return.
    boolean seesReturn = facts.status().reachable() < facts.settings().maxLinks();
    for (Absent peer : facts.status().network().absent()) {
      if (seesReturn && peer.info().id().equals(authority.id())) {
        String span = Text.span(Duration.between(peer.since(), facts.now()));
        return Optional.of(
            peer.presence() == Presence.LEFT
                ? "left " + span + " ago"
                : "has been gone for " + span);
      }
    }
    return authority
        .unreachableSince()
        .map(since ->
            "has not responded for "
                + Text.span(Duration.between(since, facts.wallTime()))
                + (authority.problem().isEmpty()
                    ? ""
                    : " (" + Text.plain(authority.problem()) + ")"));
  }

  private static Optional<Finding> unknownHub(Facts facts, MembershipFacts membership) {
    NodeStatus status = facts.status();
    if (!facts.isLeaf() || status.reachable() == 0) {
      return Optional.empty();
    }
    List<PeerId> unknown = new ArrayList<>(membership.hubs());
    status.peers().forEach(peer -> unknown.remove(peer.info().id()));
    status.network().absent().forEach(peer -> unknown.remove(peer.info().id()));
    boolean hasSpare = membership.hubs().size() - unknown.size() > 1;
    return unknown.stream()
        .findFirst()
        .filter(_ -> !hasSpare)
        .map(hub ->
            new Finding(
                FindingCode.HUB_UNKNOWN,
                "this leaf depends on one hub, because it has no working address for "
                    + facts.names().label(hub)
                    + (unknown.size() == 1
                        ? ""
                        : " or " + Text.count(unknown.size() - 1, "other full member"))));
  }

  private static Optional<Finding> root(Facts facts, MembershipFacts membership) {
    Duration left = Duration.between(facts.wallTime(), membership.rootUntil());
    if (left.compareTo(ROOT_WARNING) >= 0) {
      return Optional.empty();
    }
    return Optional.of(
        new Finding(
            FindingCode.ROOT_EXPIRING,
            "the network's root certificate "
                + (left.isNegative() ? "expired" : "expires in " + Text.span(left) + ",")
                + " on "
                + membership.rootUntil()));
  }

  /** The wait concerns only a node that has leaves to serve, or that invites. */
  private static Optional<Finding> unconfirmed(Facts facts, MembershipFacts membership) {
    List<String> awaited = facts.machine().awaitedMembers();
    if (awaited.isEmpty()
        || (membership.leaves().isEmpty() && membership.authority().isPresent())) {
      return Optional.empty();
    }
    return Optional.of(
        new Finding(
            FindingCode.UNCONFIRMED,
            "since its restore, this node has not compared its member list with that of %s%s"
                .formatted(
                    Text.plain(awaited.getFirst()),
                    awaited.size() == 1 ? "" : " or another full member")));
  }

  private static Optional<Finding> names(MembershipFacts membership) {
    if (new LinkedHashSet<>(membership.names().values()).size() == membership.names().size()) {
      return Optional.empty();
    }
    Map<String, List<PeerId>> byName = new TreeMap<>();
    membership
        .names()
        .forEach((id, name) -> byName.computeIfAbsent(name, _ -> new ArrayList<>()).add(id));
    byName.values().removeIf(ids -> ids.size() == 1);
    return byName.entrySet().stream()
        .findFirst()
        .map(first ->
            new Finding(
                FindingCode.DUPLICATE_NAME,
                "%d members are named %s: %s%s"
                    .formatted(
                        first.getValue().size(),
                        Text.plain(first.getKey()),
                        listed(first.getValue()),
                        byName.size() == 1
                            ? ""
                            : "; " + byName.size() + " names are shared in all")));
  }

  private static Optional<Finding> forks(Facts facts, MembershipFacts membership) {
    PeerId authority =
        membership.authority().map(MembershipFacts.Authority::id).orElse(facts.status().self());
    int count = membership.forked().size();
    return membership.forked().stream()
        .findFirst()
        .map(first ->
            new Finding(
                FindingCode.SEVERAL_KEYS,
                "member %s has %d valid keys: %s%s"
                    .formatted(
                        Text.plain(first.name()),
                        first.keys().size(),
                        listed(first.keys()),
                        count == 1 ? "" : "; " + count + " members are affected in all"),
                first.keys().contains(authority)
                    ? "check the authority's clock, and run 'sorcha-peer network change-key' there,"
                        + " which retires all of these keys"
                    : FindingCode.SEVERAL_KEYS.remedy().replace("NAME", Text.plain(first.name()))));
  }

  private static String listed(List<PeerId> ids) {
    return ids.stream().limit(MAX_LISTED).map(PeerId::shortHex).collect(Collectors.joining(", "))
        + (ids.size() > MAX_LISTED ? ", and others" : "");
  }
}
