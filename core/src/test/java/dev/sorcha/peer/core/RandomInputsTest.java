package dev.sorcha.peer.core;

import static dev.sorcha.peer.core.Samples.info;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.StoredPeer;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.boundary.Usage;
import dev.sorcha.peer.core.config.NodeConfig;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.peers.MembershipConfig;
import dev.sorcha.peer.seeds.Seeds;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Random inputs in random order: bounds hold, and no periodic timer is duplicated. */
@Tag("system")
final class RandomInputsTest {

  private static final int STEPS = 100_000;
  private static final int MAX_ROWS = 60;
  private static final int MAX_DEPARTED = 30;

  /** A small table, so that every bound is reached. */
  private static NodeConfig small() {
    return NodeConfig.defaults(info(500))
        .withMembership(
            MembershipConfig.DEFAULT.withMaxPeers(MAX_ROWS).withMaxDeparted(MAX_DEPARTED));
  }

  static int[] seeds() {
    return Seeds.of(1, 4);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  @Tag("random")
  void boundsHold(long seed) {
    RandomWorld world = new RandomWorld(small(), seed);
    Map<Class<?>, Integer> most = new HashMap<>();
    int departedEver = 0;
    int rowsEver = 0;
    for (int step = 1; step <= STEPS; step++) {
      world.step();
      String at = "seed " + seed + ", step " + step;
      if (step % 20 == 0) {
        world.reminders().forEach((kind, count) -> most.merge(kind, count, Math::max));
      }
      long pings =
          world.calls.stream().filter(call -> call.request() instanceof Request.Ping).count();
      assertThat(pings).as(at).isLessThanOrEqualTo(10);
      assertThat(world.dials).as(at).hasSizeLessThanOrEqualTo(10 + 2);
      if (step % 500 == 0) {
        world.saves();
        NodeStatus status = world.status();
        rowsEver = Math.max(rowsEver, status.peers().size());
        departedEver = Math.max(departedEver, status.network().departed());
        agree(at, world, status);
      }
    }
    assertThat(rowsEver).isGreaterThan(20);
    assertThat(departedEver).isPositive();
    // Two periodic timers that are never brought forward.
    assertThat(most)
        .containsEntry(Timer.RefreshDue.class, 1)
        .containsEntry(Timer.LinksDue.class, 1);
    assertThat(most.get(Timer.PeersSaveDue.class)).isLessThanOrEqualTo(2);
    // A timer that is brought forward leaves its old one behind until that fires.
    for (Class<?> kind :
        List.of(
            Timer.DiscoveryDue.class,
            Timer.FeelerDue.class,
            Timer.BootstrapDue.class,
            Timer.DepartedDue.class)) {
      assertThat(most.getOrDefault(kind, 0)).as("seed %d: %s", seed, kind).isLessThan(30);
    }
  }

  /** Each peer is either in the table or among the departed, and disk and memory agree. */
  private static void agree(String at, RandomWorld world, NodeStatus status) {
    assertThat(status.usages())
        .as(at)
        .allSatisfy(one -> assertThat(one.used()).isBetween(0L, one.limit()))
        .extracting(Usage::resource)
        .containsExactlyInAnyOrder(Usage.Resource.values());
    assertThat(status.peers()).as(at).hasSizeLessThanOrEqualTo(MAX_ROWS);
    assertThat(status.network().departed()).as(at).isLessThanOrEqualTo(MAX_DEPARTED);
    Set<PeerId> rows =
        status.peers().stream()
            .filter(row -> row.info().hasAddress())
            .map(row -> row.info().id())
            .collect(Collectors.toSet());
    Map<Boolean, Set<PeerId>> stored =
        world.disk.values().stream()
            .collect(
                Collectors.partitioningBy(
                    row -> row.standing() == StoredPeer.Standing.DEPARTED,
                    Collectors.mapping(row -> row.info().id(), Collectors.toSet())));
    assertThat(stored.get(false)).as(at).containsExactlyInAnyOrderElementsOf(rows);
    assertThat(stored.get(true)).as(at).hasSize(status.network().departed());
    assertThat(status.peers())
        .as(at)
        .filteredOn(NodeStatus.PeerView::tried)
        .allSatisfy(row -> assertThat(row.reachedAt()).isPresent());
  }
}
