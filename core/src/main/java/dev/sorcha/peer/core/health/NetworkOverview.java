package dev.sorcha.peer.core.health;

import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.boundary.SharedSummary;
import dev.sorcha.peer.core.health.MemberHealth.State;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerNames;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;

/**
 * The whole network as one node sees it. The dashboard and the command both show this.
 *
 * @param members those that need attention first, and otherwise in the order of their names
 * @param groups for each member, 0 if it is online, revoked or a leaf. Members that were linked to
 *     each other and fell silent together share a higher number: they are probably the other side
 *     of a partition
 */
public record NetworkOverview(List<MemberHealth> members, List<Link> links, List<Integer> groups) {

  /** The last signs of life of nodes that are cut off together lie this close. A guess. */
  private static final Duration TOGETHER = Duration.ofSeconds(10);

  public NetworkOverview {
    members = List.copyOf(members);
    links = List.copyOf(links);
    groups = List.copyOf(groups);
  }

  /** A link between the members at two indexes, the lower one first. */
  public record Link(int from, int to, LinkState state) {}

  public enum LinkState {
    UP,
    /** One end is not online, or this node is one end and has lost the link. */
    BROKEN,
    /** Neither end is online, and the link is the last one that they reported. */
    UNKNOWN;

    /** The name in JSON. */
    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * Combines the summaries with what this node knows about its own peers.
   *
   * @param admitted the present members of a private network; otherwise empty
   * @param leaves those of them that are leaves
   */
  public static NetworkOverview of(
      NodeStatus status,
      Report.Summaries summaries,
      Collection<PeerId> admitted,
      Collection<PeerId> leaves,
      PeerNames names,
      Instant now) {
    List<MemberHealth> members =
        ArchiveAgreement.withProblems(
                new MemberStates(status, summaries, leaves, now).all(admitted))
            .stream()
            .sorted(
                Comparator.comparing(
                        (MemberHealth member) -> member.severity().orElse(Severity.INFO))
                    .reversed()
                    .thenComparing(member -> names.text(member.id()))
                    .thenComparing(MemberHealth::id))
            .toList();
    List<Link> links = links(members, status);
    return new NetworkOverview(members, links, groups(members, links));
  }

  /** The same for a node that was removed. Nobody answers it, which says nothing about them. */
  public NetworkOverview ofRemoved(PeerId self) {
    List<MemberHealth> own = members.stream().filter(it -> it.id().equals(self)).toList();
    return new NetworkOverview(own, List.of(), List.of(0));
  }

  private static List<Link> links(List<MemberHealth> members, NodeStatus status) {
    // A summary can be seconds old, but this node knows at once that a link of its own has ended.
    Set<PeerId> unlinked = new LinkedHashSet<>();
    status.network().absent().forEach(peer -> unlinked.add(peer.info().id()));
    members.stream().filter(MemberHealth::isLeaf).forEach(leaf -> unlinked.add(leaf.id()));
    status.leaves().forEach(unlinked::remove);
    unlinked.remove(status.self());
    Map<Integer, Integer> indexes = new LinkedHashMap<>();
    for (int i = 0; i < members.size(); i++) {
      indexes.put(SharedSummary.linkTo(members.get(i).id()), i);
    }
    Set<Link> links = new LinkedHashSet<>();
    for (int one = 0; one < members.size(); one++) {
      for (int peer : members.get(one).links()) {
        Integer other = indexes.get(peer);
        if (other != null && other != one) {
          List<PeerId> ends = List.of(members.get(one).id(), members.get(other).id());
          LinkState state =
              ends.contains(status.self()) && ends.stream().anyMatch(unlinked::contains)
                  ? LinkState.BROKEN
                  : state(members.get(one), members.get(other));
          links.add(new Link(Math.min(one, other), Math.max(one, other), state));
        }
      }
    }
    return List.copyOf(links);
  }

  private static LinkState state(MemberHealth one, MemberHealth other) {
    if (one.isOnline() && other.isOnline()) {
      return LinkState.UP;
    }
    return one.isOnline() || other.isOnline() ? LinkState.BROKEN : LinkState.UNKNOWN;
  }

  private static List<Integer> groups(List<MemberHealth> members, List<Link> links) {
    List<List<Integer>> neighbours = new ArrayList<>();
    members.forEach(_ -> neighbours.add(new ArrayList<>()));
    for (Link link : links) {
      if (fellSilentTogether(members.get(link.from()), members.get(link.to()))) {
        neighbours.get(link.from()).add(link.to());
        neighbours.get(link.to()).add(link.from());
      }
    }
    int[] groups = new int[members.size()];
    int last = 0;
    for (int first = 0; first < groups.length; first++) {
      MemberHealth head = members.get(first);
      if (!head.isOnline()
          && !head.isLeaf()
          && head.state() != State.REVOKED
          && groups[first] == 0) {
        last++;
        ArrayDeque<Integer> open = new ArrayDeque<>(List.of(first));
        while (!open.isEmpty()) {
          int member = open.remove();
          if (groups[member] == 0) {
            groups[member] = last;
            open.addAll(neighbours.get(member));
          }
        }
      }
    }
    return Arrays.stream(groups).boxed().toList();
  }

  private static boolean fellSilentTogether(MemberHealth one, MemberHealth other) {
    Duration apart =
        one.silence().orElse(Duration.ZERO).minus(other.silence().orElse(Duration.ZERO)).abs();
    return isUnreachable(one) && isUnreachable(other) && apart.compareTo(TOGETHER) <= 0;
  }

  private static boolean isUnreachable(MemberHealth member) {
    return !member.isLeaf() && (member.state() == State.SILENT || member.state() == State.GONE);
  }

  /**
   * An upper bound for the transactions that each member lacks; empty where it is unknown. For a
   * member that is away, its neighbours tell. The largest figure counts, because smaller ones may
   * be stale. For leaves, see {@link LeafLags}.
   */
  public List<OptionalLong> behind() {
    Map<Integer, Long> lags = new LinkedHashMap<>();
    for (MemberHealth holder : withoutLeaves()) {
      holder
          .reportedBehind()
          .ifPresent(own ->
              holder
                  .summary()
                  .orElseThrow()
                  .shared()
                  .summary()
                  .lags()
                  .forEach(lag -> lags.merge(lag.member(), lag.transactions() + own, Math::max)));
    }
    return members.stream()
        .map(member -> {
          Long lag = lags.get(SharedSummary.linkTo(member.id()));
          return member.isOnline() || lag == null || member.reports(FindingCode.HISTORY_UNSERVED)
              ? member.reportedBehind()
              : OptionalLong.of(lag);
        })
        .toList();
  }

  /**
   * Like {@link #behind()}, with what this node has yet to send from its outbox. A linked member
   * cannot count that, because it has not heard of it.
   */
  public List<OptionalLong> behind(NodeStatus status, List<Facts.Unread> unread) {
    Map<PeerId, Long> unsent = new LinkedHashMap<>();
    unread.forEach(it -> unsent.put(it.member(), Math.min(it.transactions(), status.outbox())));
    unsent
        .keySet()
        .retainAll(
            status.peers().stream()
                .filter(NodeStatus.PeerView::reachable)
                .map(peer -> peer.info().id())
                .toList());
    List<OptionalLong> behind = new ArrayList<>(behind());
    for (int i = 0; i < behind.size(); i++) {
      long known = unsent.getOrDefault(members.get(i).id(), 0L);
      if (behind.get(i).orElse(known) < known) {
        behind.set(i, OptionalLong.of(known));
      }
    }
    return behind;
  }

  List<MemberHealth> withoutLeaves() {
    return members.stream().filter(member -> !member.isLeaf()).toList();
  }

  public int groupCount() {
    return 1 + groups.stream().mapToInt(Integer::intValue).max().orElse(0);
  }

  /** The number of members with a warning or a critical problem. */
  public int attention() {
    return (int) members.stream().filter(MemberHealth::needsAttention).count();
  }

  /** The same as {@link #headline()}, except that a leaf can speak only of its hubs. */
  public String headlineAt(PeerId self) {
    if (members.stream().noneMatch(member -> member.isLeaf() && member.id().equals(self))) {
      return headline();
    }
    long hubs = withoutLeaves().stream().filter(MemberHealth::isOnline).count();
    return "This leaf reaches " + (hubs == 0 ? "no hub" : Text.count(hubs, "hub"));
  }

  /** The state of the network in one sentence, without a full stop. */
  public String headline() {
    List<MemberHealth> leaves = members.stream().filter(MemberHealth::isLeaf).toList();
    if (leaves.isEmpty()) {
      return headlineOf(members.stream().filter(it -> it.state() != State.REVOKED).toList());
    }
    List<MemberHealth> others = withoutLeaves();
    long troubled = leaves.stream().filter(MemberHealth::needsAttention).count();
    return (others.size() == 1 && !others.getFirst().needsAttention()
            ? "This node is the only hub"
            : headlineOf(others))
        + "; "
        + leaves.stream().filter(MemberHealth::isOnline).count()
        + " of "
        + leaves.size()
        + (leaves.size() == 1 ? " leaf online" : " leaves online")
        + (troubled == 0 ? "" : ", " + troubled + " with problems");
  }

  private static String headlineOf(List<MemberHealth> members) {
    long attention = members.stream().filter(MemberHealth::needsAttention).count();
    int all = members.size();
    long online = members.stream().filter(MemberHealth::isOnline).count();
    if (online == 1 && all > 2 && members.stream().anyMatch(NetworkOverview::isUnreachable)) {
      return "This node reaches none of the " + (all - 1) + " other members";
    }
    if (attention > 0) {
      String verb = attention == 1 ? " needs" : " need";
      return attention + " of " + Text.count(all, "member") + verb + " attention";
    }
    if (online < all) {
      return online
          + " of "
          + all
          + " members "
          + (online == 1 ? "is" : "are")
          + " known to be online";
    }
    return all == 1 ? "This node knows no other member" : "All " + all + " members are online";
  }
}
