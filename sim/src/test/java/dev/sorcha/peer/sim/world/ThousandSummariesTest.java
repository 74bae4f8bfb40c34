package dev.sorcha.peer.sim.world;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Dialect;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LinkId;
import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.boundary.NodeSummary;
import dev.sorcha.peer.core.boundary.Router;
import dev.sorcha.peer.core.boundary.SharedSummary;
import dev.sorcha.peer.core.boundary.SummaryAudience;
import dev.sorcha.peer.core.health.MemberHealth;
import dev.sorcha.peer.core.health.NetworkOverview;
import dev.sorcha.peer.core.model.NetworkState;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerNames;
import dev.sorcha.peer.core.summary.Summaries;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Spreads summaries among 1,000 nodes, each of which dials eight others. Only that state machine
 * runs, because whole cores would take many minutes.
 */
@Tag("long")
final class ThousandSummariesTest {

  private static final int NODES = 1_000;
  private static final Duration ONE_WAY = Duration.ofMillis(50);

  private final Random random = new Random(7);
  private final Agenda agenda = new Agenda();
  private final List<Node> nodes = new ArrayList<>();
  private long bytes;

  @Test
  void everyNodeNamesAFrozenMemberAndALowDiskWithinFifteenSeconds() {
    for (int index = 0; index < NODES; index++) {
      nodes.add(new Node(index));
    }
    for (Node node : nodes) {
      for (int dial = 0; dial < 8; dial++) {
        Node other = nodes.get((node.index + 1 + random.nextInt(NODES - 1)) % NODES);
        node.links.put(other.id, other);
        other.links.put(node.id, node);
      }
      agenda.after(Duration.ofMillis(random.nextInt(1_000)), () -> node.check(List.of()));
    }
    run(20);
    Node frozen = nodes.get(1);
    Node full = nodes.get(2);

    bytes = 0;
    frozen.isFrozen = true;
    full.check(List.of(new NodeSummary.Problem("disk.low", "critical", "Disk is almost full", "")));
    run(14);

    Duration longest = Duration.ZERO;
    for (Node observer : nodes.subList(3, NODES)) {
      for (SharedSummary.Aged aged : observer.summaries.report(agenda.now()).all()) {
        if (!aged.shared().id().equals(frozen.id) && aged.silence().compareTo(longest) > 0) {
          longest = aged.silence();
        }
      }
      if (observer.index % 20 == 0) {
        NetworkOverview seen = observer.overview();
        assertThat(seen.headline()).isEqualTo("2 of 1000 members need attention");
        assertThat(seen.members().subList(0, 2))
            .extracting(MemberHealth::id)
            .containsExactlyInAnyOrder(frozen.id, full.id);
      }
    }
    assertThat(longest)
        .as("the longest silence of a live member")
        .isLessThan(Duration.ofSeconds(12));
    assertThat(2 * bytes / NODES / 14).as("bytes per second and node").isLessThan(10_000);
  }

  private void run(int seconds) {
    long end = agenda.nowNanos() + Duration.ofSeconds(seconds).toNanos();
    while (agenda.nextNanos() <= end) {
      agenda.runNext();
    }
  }

  private final class Node implements Summaries.Peers, Router {
    final int index;
    final PeerId id;
    final Summaries summaries;
    final Map<PeerId, Node> links = new LinkedHashMap<>();
    boolean isFrozen;

    Node(int index) {
      this.index = index;
      this.id = Network.idOf(7, index);
      this.summaries = new Summaries(id, this, random);
    }

    void check(List<NodeSummary.Problem> findings) {
      NodeSummary summary =
          new NodeSummary(
              "node-" + index,
              "0.5.0",
              false,
              false,
              Instant.EPOCH,
              findings.isEmpty() ? "healthy" : "unhealthy",
              findings,
              List.of(),
              new NodeSummary.Figures(0, 0, 1, 2, 0, 0, Optional.empty()),
              List.of(),
              0,
              Optional.empty());
      Input.SummaryMade made = new Input.SummaryMade(summary, SummaryAudience.PEERS, List.of());
      step(out -> summaries.onMade(made, agenda.now(), out));
    }

    void step(Consumer<Effects> action) {
      if (isFrozen) {
        return;
      }
      Effects out = new Effects(this);
      action.accept(out);
      for (Effect effect : out.written()) {
        if (effect instanceof Effect.Schedule(var delay, _)) {
          agenda.after(delay, () -> step(next -> summaries.onDue(agenda.now(), next)));
        } else if (effect instanceof Effect.Send(var link, _, Frame.Summary frame, _)) {
          Node to = nodes.get((int) link.value());
          bytes += WireSize.of(frame, true);
          agenda.after(
              ONE_WAY, () -> to.step(next -> to.summaries.onFrame(id, frame, agenda.now(), next)));
        }
      }
    }

    NetworkOverview overview() {
      NodeStatus status =
          new NodeStatus(
              id,
              NetworkState.ONLINE,
              "",
              NodeStatus.Queue.EMPTY,
              0,
              0,
              new NodeStatus.Network(0, 0, 0, List.of(), Optional.empty()),
              new NodeStatus.Discovery(
                  NodeStatus.Phase.ACTIVE, 0, Optional.empty(), Optional.empty(), Optional.empty()),
              List.of());
      return NetworkOverview.of(
          status,
          summaries.report(agenda.now()),
          List.of(),
          List.of(),
          PeerNames.NONE,
          agenda.now());
    }

    @Override
    public Route route(PeerId peer) {
      return new Route.Stream(
          new LinkId(Objects.requireNonNull(links.get(peer)).index), Dialect.OURS);
    }

    @Override
    public List<PeerId> connected() {
      return List.copyOf(links.keySet());
    }

    @Override
    public boolean isIn(SummaryAudience audience, PeerId peer) {
      return links.containsKey(peer);
    }

    @Override
    public boolean isMetered() {
      return false;
    }

    @Override
    public Duration pause() {
      return Duration.ZERO;
    }

    @Override
    public boolean isAnswering(PeerId peer, Instant now) {
      return true;
    }

    @Override
    public boolean isRemoved(PeerId peer) {
      return false;
    }
  }
}
