package dev.sorcha.peer.app.demo;

import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.link.LinkConfig;
import dev.sorcha.peer.node.PeerNode;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Times of discovery in milliseconds, from the start of the last node. The last two are -1 if the
 * demo started without them.
 *
 * @param allKnowHalf until every node knew half of the others
 * @param allKnowAll until every node knew all others
 * @param linked until every node had all its links
 * @param checked until every node had reached the listening address of all linked peers
 */
record DemoDiscovery(long allKnowHalf, long allKnowAll, long linked, long checked) {

  private static final long PAUSE_MILLIS = 20;

  private static final Duration CENSUS_INTERVAL = Duration.ofSeconds(1);

  /**
   * The demo begins without the last links and checks once none has been added for this long. They
   * may take minutes, and gossip needs neither.
   */
  private static final Duration STANDSTILL = Duration.ofSeconds(5);

  Map<String, Object> toJson() {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("allKnowHalfMs", allKnowHalf);
    json.put("allKnowAllMs", allKnowAll);
    json.put("linkedMs", linked);
    json.put("checkedMs", checked);
    return json;
  }

  /** Waits for all four milestones; empty if they take too long. */
  static Optional<DemoDiscovery> await(
      List<PeerNode> nodes, int links, long startedNanos, Duration timeout, StartProgress progress)
      throws InterruptedException {
    int others = nodes.size() - 1;

    Milestone half = new Milestone(status -> status.peers().size() >= (others + 1) / 2);
    Milestone all = new Milestone(status -> status.peers().size() >= others);
    Milestone linked = new Milestone(status -> status.reachable() >= links);
    Milestone checked =
        new Milestone(status -> status.reachable() >= links && unchecked(status) == 0);
    int requiredLinks = links > LinkConfig.DEFAULT.linkAllUpTo() ? links - links / 10 : links;
    Milestone nearlyLinked =
        new Milestone(
            status -> status.peers().size() >= others && status.reachable() >= requiredLinks);
    List<Milestone> milestones = List.of(half, all, nearlyLinked, linked, checked);
    Census census = new Census(links);
    while (System.nanoTime() - startedNanos < timeout.toNanos()) {
      for (Milestone milestone : milestones) {
        milestone.look(nodes, startedNanos);
      }
      census.takeIfDue(nodes);
      boolean leavesStragglers = nearlyLinked.millis >= 0 && census.isAtStandstill();
      if (leavesStragglers || milestones.stream().allMatch(milestone -> milestone.millis >= 0)) {
        return Optional.of(
            new DemoDiscovery(half.millis, all.millis, linked.millis, checked.millis));
      }
      if (linked.millis < 0) {
        progress.reached(StartProgress.Step.LINKED, census.linked);
      } else {
        progress.reached(StartProgress.Step.CHECKED, census.checked);
      }
      Thread.sleep(PAUSE_MILLIS);
    }
    return Optional.empty();
  }

  /** Counts the linked peers whose listening address a node has not tried yet. */
  private static long unchecked(NodeStatus status) {
    return status.peers().stream().filter(peer -> peer.reachable() && !peer.tried()).count();
  }

  /** Counts how far all nodes have got, which a {@link Milestone} does not know. */
  private static final class Census {
    private final int links;
    private long takenAt = System.nanoTime();
    private long grewAt = takenAt;

    /** The highest sum of links and checked addresses so far. */
    private long maxSteps;

    /** The nodes that have all their links, and those that have checked all their linked peers. */
    private int linked;

    private int checked;

    Census(int links) {
      this.links = links;
    }

    void takeIfDue(List<PeerNode> nodes) throws InterruptedException {
      if (System.nanoTime() - takenAt < CENSUS_INTERVAL.toNanos()) {
        return;
      }
      long steps = 0;
      linked = 0;
      checked = 0;
      for (PeerNode node : nodes) {
        NodeStatus status = DemoNetwork.status(node);
        steps += 2L * status.reachable() - unchecked(status);
        linked += status.reachable() >= links ? 1 : 0;
        checked += unchecked(status) == 0 ? 1 : 0;
      }
      takenAt = System.nanoTime();
      grewAt = steps > maxSteps ? takenAt : grewAt;
      maxSteps = Math.max(maxSteps, steps);
    }

    boolean isAtStandstill() {
      return takenAt - grewAt >= STANDSTILL.toNanos();
    }
  }

  /**
   * A condition that becomes true for one node after the other and then stays true. Only the first
   * node without it is asked, because asking all nodes would be a load of its own.
   */
  private static final class Milestone {
    private final Predicate<NodeStatus> reached;
    private int next;
    private long millis = -1;

    Milestone(Predicate<NodeStatus> reached) {
      this.reached = reached;
    }

    void look(List<PeerNode> nodes, long startedNanos) throws InterruptedException {
      while (next < nodes.size() && reached.test(DemoNetwork.status(nodes.get(next)))) {
        next++;
        if (next == nodes.size()) {
          millis = (System.nanoTime() - startedNanos) / 1_000_000;
        }
      }
    }
  }
}
