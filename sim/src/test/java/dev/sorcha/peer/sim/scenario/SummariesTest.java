package dev.sorcha.peer.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.NodeSummary;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.boundary.SummaryAudience;
import dev.sorcha.peer.core.health.MemberHealth;
import dev.sorcha.peer.core.health.MemberHealth.State;
import dev.sorcha.peer.core.health.NetworkOverview;
import dev.sorcha.peer.core.health.NetworkOverview.LinkState;
import dev.sorcha.peer.core.model.BootstrapNode;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerNames;
import dev.sorcha.peer.sim.world.Network;
import dev.sorcha.peer.sim.world.Sabotage;
import dev.sorcha.peer.sim.world.SimNode;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Every node tells an operator what is wrong anywhere in the network. */
@Tag("system")
final class SummariesTest {

  private static final NodeSummary.Problem LOW_DISK =
      new NodeSummary.Problem("disk.low", "critical", "Disk is almost full", "17 MB free");

  @Test
  void idleNodeAmongFiftySpendsLessThanOneKilobytePerSecond() {
    World world = new World(50).start(60);
    long before = world.network.traffic().summaryBytes();
    int seconds = 300;

    // The time includes the periodic refresh of every summary.
    for (int i = 0; i < seconds / 10; i++) {
      world.run(10);
      assertThat(world.seenFrom(i).headline()).isEqualTo("All 50 members are online");
    }

    long sentAndReceived = 2 * (world.network.traffic().summaryBytes() - before) / 50 / seconds;
    assertThat(sentAndReceived).isBetween(100L, 700L);
    assertThat(world.seenFrom(0).links()).hasSize(50 * 49 / 2);
  }

  @Test
  void siteWithOneLinkIsQuietAndStillSeenAsItIs() {
    World world = new World(2).start(30);
    long before = world.network.traffic().summaryBytes();
    for (int second = 0; second < 120; second++) {
      world.run(1);
      assertThat(world.seenFrom(second % 2).attention()).isZero();
    }
    assertThat((world.network.traffic().summaryBytes() - before) / 120).isLessThan(25);

    world.findings.put(1, LOW_DISK);
    world.run(5);
    assertThat(world.member(world.seenFrom(0), 1).problems()).hasSize(1);

    world.network.vanish(world.node(1));
    world.run(50);
    assertThat(world.member(world.seenFrom(0), 1).state()).isIn(State.SILENT, State.GONE);
  }

  @Test
  void everyNodeNamesEachFailureInTime() {
    World world = new World(12).start(30);
    assertThat(world.seenFrom(0).attention()).isZero();
    world.network.crash(world.node(1));
    world.network.vanish(world.node(2));
    world.findings.put(3, LOW_DISK);
    world.node(4).receive(new Input.Stopping());
    world.run(1);
    world.network.crash(world.node(4));

    world.run(13);

    for (int observer = 5; observer < 12; observer++) {
      NetworkOverview seen = world.seenFrom(observer);
      assertThat(seen.headline()).isEqualTo("4 of 12 members need attention");
      assertThat(world.member(seen, 1).state()).isEqualTo(State.GONE);
      assertThat(world.member(seen, 2).state()).isEqualTo(State.SILENT);
      assertThat(world.member(seen, 3).problems().getFirst().code()).isEqualTo("disk.low");
      assertThat(world.member(seen, 4).state()).isEqualTo(State.LEFT);
    }
  }

  @Test
  void eachSideOfAPartitionSeesTheOtherAsOneGroupUntilItHeals() {
    World world = new World(12).start(30);

    world.network.cut();
    world.run(14);

    for (int observer = 0; observer < 12; observer++) {
      NetworkOverview seen = world.seenFrom(observer);
      assertThat(seen.groupCount()).isEqualTo(2);
      assertThat(seen.attention()).isEqualTo(6);
      assertThat(seen.links()).filteredOn(link -> link.state() == LinkState.BROKEN).hasSize(36);
      assertThat(seen.links()).filteredOn(link -> link.state() == LinkState.UP).hasSize(15);
    }
    world.network.heal();
    world.run(60);
    assertThat(world.seenFrom(0).headline()).isEqualTo("All 12 members are online");
  }

  @Test
  void ownLinkIsNotShownAsUpOnceItHasEnded() {
    World world = new World(2).start(30);

    world.network.crash(world.node(1));
    world.run(2);

    assertThat(world.seenFrom(0).links())
        .extracting(NetworkOverview.Link::state)
        .containsExactly(LinkState.BROKEN);
  }

  @Test
  void lagOfAMemberThatRefusesLargeTransactionsIsUnknown() {
    World world = new World(2);
    world.findings.put(1, new NodeSummary.Problem("transactions.too-large", "warning", "", ""));
    world.start(30);

    assertThat(world.seenFrom(0).behind()).filteredOn(it -> it.isEmpty()).hasSize(1);
  }

  @Test
  void restartedNodeReplacesItsSummary() {
    World world = new World(6);
    world.findings.put(3, LOW_DISK);
    world.start(30);
    assertThat(world.seenFrom(0).attention()).isOne();

    world.network.crash(world.node(3));
    world.findings.clear();
    world.run(20);
    world.network.start(world.node(3), world.bootstrap());
    world.run(10);

    assertThat(world.seenFrom(5).headline()).isEqualTo("All 6 members are online");
  }

  /** Such a node ignores the frames. */
  @Test
  void nodeThatDoesNotShareIsOnlineWithoutASummaryAndLearnsNothing() {
    World world = new World(6);
    world.notSharing.add(2);
    world.start(240);

    MemberHealth quiet = world.member(world.seenFrom(0), 2);

    assertThat(quiet.state()).isEqualTo(State.ONLINE);
    assertThat(quiet.problems())
        .extracting(MemberHealth.Problem::code)
        .containsExactly("member.no-summary");
    assertThat(world.seenFrom(0).attention()).isZero();
    assertThat(world.seenFrom(2).members()).filteredOn(one -> one.summary().isPresent()).hasSize(1);
  }

  @Test
  void nodeThatStopsSharingIsNotReportedDead() {
    World world = new World(6).start(30);

    world.network.crash(world.node(2));
    world.notSharing.add(2);
    world.run(3);
    world.network.start(world.node(2), world.bootstrap());
    world.run(12);

    MemberHealth downgraded = world.member(world.seenFrom(0), 2);
    assertThat(downgraded.state()).isEqualTo(State.ONLINE);
    assertThat(downgraded.summary()).isEmpty();
  }

  /** Nodes that look at their health every two seconds, as real ones do. */
  private static final class World {
    final Network network;
    final Map<Integer, NodeSummary.Problem> findings = new HashMap<>();
    final Set<Integer> notSharing = new HashSet<>();
    private long now;

    World(int size) {
      network =
          new Network(
              new Crowd(7, Sabotage.NONE).honest(size).cast("SummariesTest", Duration.ofHours(1)),
              Sabotage.NONE);
    }

    SimNode node(int index) {
      return network.nodes().get(index);
    }

    List<BootstrapNode> bootstrap() {
      return List.of(new BootstrapNode(node(0).address(), Optional.empty()));
    }

    World start(int seconds) {
      for (SimNode node : network.nodes()) {
        network
            .agenda()
            .at(
                Duration.ofMillis(17L * node.index()).toNanos(),
                () -> {
                  network.start(node, node.index() == 0 ? List.of() : bootstrap());
                  check(node);
                });
      }
      run(seconds);
      return this;
    }

    private void check(SimNode node) {
      if (node.isUp()) {
        SummaryAudience audience =
            notSharing.contains(node.index()) ? SummaryAudience.NOBODY : SummaryAudience.PEERS;
        node.receive(new Input.SummaryMade(summary(node.index()), audience, List.of()));
      }
      network.agenda().after(Duration.ofSeconds(2).toNanos(), () -> check(node));
    }

    /** The free space changes a little with every look, as on a real machine. */
    private NodeSummary summary(int index) {
      return new NodeSummary(
          "warehouse-frankfurt-" + index,
          "0.5.0-SNAPSHOT",
          false,
          false,
          Instant.parse("2030-01-01T00:00:00Z"),
          findings.containsKey(index) ? "unhealthy" : "healthy",
          Optional.ofNullable(findings.get(index)).stream().toList(),
          List.of(),
          new NodeSummary.Figures(
              0, 0, 400_000_000_000L - now / 1_000, 500_000_000_000L, 0, 0, Optional.empty()),
          List.of(),
          0,
          Optional.empty());
    }

    void run(int seconds) {
      now += Duration.ofSeconds(seconds).toNanos();
      network.agenda().at(now, () -> {});
      network.runUntil(() -> false, now);
    }

    NetworkOverview seenFrom(int index) {
      List<Report> reports = new ArrayList<>();
      network.listen((_, report) -> reports.add(report));
      node(index).receive(new Input.SummariesAsked(network.replies().ask(node(index))));
      Report.Summaries summaries = (Report.Summaries) reports.getFirst();
      return NetworkOverview.of(
          network.statusOf(node(index)),
          summaries,
          List.of(),
          List.of(),
          PeerNames.NONE,
          network.agenda().now());
    }

    MemberHealth member(NetworkOverview seen, int index) {
      PeerId id = node(index).id();
      return seen.members().stream().filter(one -> one.id().equals(id)).findFirst().orElseThrow();
    }
  }
}
