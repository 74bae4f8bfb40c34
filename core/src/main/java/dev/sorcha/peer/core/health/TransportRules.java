package dev.sorcha.peer.core.health;

import dev.sorcha.peer.core.boundary.NodeStatus.PeerView;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Findings about the transports by which peers are reached. */
final class TransportRules {

  /** Least number of reachable peers for a statement about most of them. */
  private static final int MIN_FOR_MAJORITY = 2;

  /** Peers that are named in one sentence. */
  private static final int MAX_NAMED = 3;

  private TransportRules() {}

  static List<Finding> of(Facts facts) {
    List<PeerRoute> routes = PeerRoute.of(facts.status().peers(), facts.carriers());
    return Stream.of(
            oneWay(facts, routes),
            cut(facts),
            mostlyUnlinked(facts, routes).or(() -> indirect(facts, routes)))
        .flatMap(Optional::stream)
        .toList();
  }

  /** One working peer is enough, because it relays for the others. */
  private static Optional<Finding> oneWay(Facts facts, List<PeerRoute> routes) {
    if (routes.isEmpty() || !routes.stream().allMatch(route -> route.connection().isOneWay())) {
      return Optional.empty();
    }
    return Optional.of(
        new Finding(
            FindingCode.PROTO_ONE_WAY,
            "no transaction can pass, because no peer has called this node back: "
                + describe(facts, routes),
            FindingCode.PROTO_ONE_WAY.remedy()
                + (routes.getFirst().connection().refusesStreams()
                    ? ""
                    : "; or else " + routes.getFirst().fix(facts.settings().streamsPreferred()))));
  }

  /** Includes peers that are between two links, so that the finding does not come and go. */
  private static Optional<Finding> cut(Facts facts) {
    List<String> peers =
        facts.status().peers().stream()
            .filter(peer -> peer.connection().isCutOften())
            .map(PeerView::info)
            .map(peer -> facts.names().label(peer.id()))
            .toList();
    return peers.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new Finding(
                FindingCode.PROTO_LINKS_CUT,
                "links keep ending within 10 s: those to " + listed(peers, ", ")));
  }

  private static Optional<Finding> mostlyUnlinked(Facts facts, List<PeerRoute> routes) {
    List<PeerRoute> unlinked = routes.stream().filter(route -> !route.isLinked()).toList();
    if (!facts.settings().streamsPreferred()
        || routes.size() < MIN_FOR_MAJORITY
        || 2 * unlinked.size() <= routes.size()) {
      return Optional.empty();
    }
    String paths =
        unlinked.stream()
            .collect(Collectors.groupingBy(PeerRoute::path, TreeMap::new, Collectors.counting()))
            .entrySet()
            .stream()
            .map(path -> path.getValue() + " by " + path.getKey())
            .collect(Collectors.joining(", "));
    return Optional.of(
        new Finding(
            FindingCode.PROTO_FALLBACK,
            unlinked.size()
                + " of "
                + routes.size()
                + " peers are reached without a stream: "
                + paths,
            unlinked.getFirst().fix(true)
                + "; 'sorcha-peer netcheck' shows how each peer is reached"));
  }

  /** Names the peers that are not on a direct stream, the improvable ones first. */
  private static Optional<Finding> indirect(Facts facts, List<PeerRoute> all) {
    boolean streams = facts.settings().streamsPreferred();
    List<PeerRoute> routes =
        all.stream()
            .filter(route -> !route.isDirect() || (streams && !route.isLinked()))
            .sorted(Comparator.comparing(PeerRoute::isLinked))
            .toList();
    if (routes.isEmpty()) {
      return Optional.empty();
    }
    String fix = routes.getFirst().fix(streams);
    return Optional.of(
        new Finding(
            FindingCode.PROTO_INDIRECT,
            describe(facts, routes),
            fix.isEmpty() ? FindingCode.PROTO_INDIRECT.remedy() : fix));
  }

  private static String describe(Facts facts, List<PeerRoute> routes) {
    return listed(
        routes.stream()
            .map(route -> facts.names().label(route.peer()) + " is reached by " + route.words())
            .toList(),
        "; ");
  }

  private static String listed(List<String> items, String separator) {
    return items.stream().limit(MAX_NAMED).collect(Collectors.joining(separator))
        + (items.size() > MAX_NAMED ? separator + "and others" : "");
  }
}
