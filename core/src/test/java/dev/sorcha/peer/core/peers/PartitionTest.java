package dev.sorcha.peer.core.peers;

import static dev.sorcha.peer.core.Samples.START;
import static dev.sorcha.peer.core.Samples.address;
import static dev.sorcha.peer.core.Samples.info;
import static dev.sorcha.peer.core.Samples.peer;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Failure;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.model.NetworkState;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.peers.PeersFixture.Conduct;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Two signs make a suspicion of a partition, and silent peers stay while there are many. */
final class PartitionTest {

  private final PeersFixture bench = new PeersFixture();

  /** A node with twenty live links and no other peers. */
  private void network() {
    network(20);
  }

  private void network(int links) {
    bench.others = Optional.of(Conduct.ANSWERS);
    bench.starts();
    for (int i = 1; i <= links; i++) {
      bench.linksTo(info(i));
    }
    bench.passes(Duration.ofMinutes(2));
  }

  private void linksFallSilent(int from, int to) {
    for (int i = from; i <= to; i++) {
      bench.conducts.put(peer(i), Conduct.SILENT);
      bench.goesDown(peer(i), true, false);
      bench.dialFails(address(i), Failure.Kind.TIMED_OUT);
    }
  }

  private int suspected() {
    return bench.happened(NodeEvent.PartitionSuspected.class).size();
  }

  private int over() {
    return bench.happened(NodeEvent.PartitionOver.class).size();
  }

  @Test
  void twoSignsCauseSuspicion() {
    network();
    linksFallSilent(1, 8);
    bench.passes(Duration.ofSeconds(6));
    assertThat(suspected()).isEqualTo(1);
    assertThat(bench.directory.network(bench.now).partitionSigns())
        .containsExactly(
            "8 of 20 links fell silent within 60 s", "8 of 20 peers did not answer within 60 s");
    assertThat(bench.directory.network(bench.now).partitionSince()).isPresent();
    bench.passes(Duration.ofSeconds(6));
    assertThat(suspected()).isEqualTo(1);
  }

  /** The manual states these sizes. */
  @ParameterizedTest
  @CsvSource({"2, 2, 0", "3, 2, 0", "3, 3, 1", "5, 3, 1", "10, 3, 1", "11, 3, 0"})
  void suspicionNeedsThreeSilentPeersAndThirtyPercent(int peers, int silent, int suspicions) {
    network(peers);
    linksFallSilent(1, silent);
    bench.passes(Duration.ofSeconds(6));
    assertThat(suspected()).isEqualTo(suspicions);
  }

  /** In a network of this size, lost peers alone do not count. */
  @Test
  void suspectedPartitionDegradesTheNode() {
    network(80);
    assertThat(bench.directory.state()).isEqualTo(NetworkState.ONLINE);
    linksFallSilent(1, 32);
    bench.passes(Duration.ofSeconds(6));
    assertThat(suspected()).isEqualTo(1);
    bench.directory.onSilent(Map.of(), bench.now, bench.out());
    assertThat(bench.directory.state()).isEqualTo(NetworkState.DEGRADED);
  }

  @Test
  void oneSignCausesNoSuspicion() {
    network();
    for (int i = 1; i <= 8; i++) {
      bench.goesDown(peer(i), true, false);
    }
    bench.passes(Duration.ofSeconds(30));
    assertThat(suspected()).isZero();
  }

  @Test
  void peersReachedByOthersAreNoSign() {
    network();
    for (int i = 1; i <= 8; i++) {
      bench.goesDown(peer(i), true, true);
      bench.dialFails(address(i), Failure.Kind.TIMED_OUT);
    }
    bench.passes(Duration.ofSeconds(6));
    assertThat(suspected()).isZero();
  }

  /** A host that answers "nothing listens here" was reached. */
  @Test
  void stoppedProcessesAreNoPartition() {
    network();
    for (int i = 1; i <= 8; i++) {
      bench.conducts.put(peer(i), Conduct.NOT_LISTENING);
      bench.goesDown(peer(i), false, false);
      bench.dialFails(address(i), Failure.Kind.NOT_LISTENING);
    }
    bench.passes(Duration.ofMinutes(12));
    assertThat(suspected()).isZero();
    assertThat(bench.directory.known()).isEqualTo(12);
  }

  @Test
  void keepsSilentPeersDuringPartition() {
    network();
    linksFallSilent(1, 8);
    bench.passes(Duration.ofHours(2));
    assertThat(bench.directory.known()).isEqualTo(20);
    assertThat(bench.happened(NodeEvent.PeerRemoved.class)).isEmpty();
    assertThat(over()).isZero();

    for (int i = 1; i <= 8; i++) {
      bench.conducts.put(peer(i), Conduct.ANSWERS);
    }
    // One peer is back, so the others are tried at once.
    bench.reached(info(1));
    bench.passes(Duration.ofSeconds(20));
    for (int i = 1; i <= 8; i++) {
      assertThat(bench.rowOf(peer(i)).failures()).isZero();
    }
    bench.passes(Duration.ofMinutes(2));
    assertThat(over()).isEqualTo(1);
    assertThat(bench.directory.network(bench.now).partitionSigns()).isEmpty();
  }

  @Test
  void removesFewSilentPeersAsUsual() {
    network();
    linksFallSilent(1, 5);
    bench.passes(Duration.ofMinutes(20));
    assertThat(bench.directory.known()).isEqualTo(15);
    assertThat(bench.departed()).isEqualTo(5);
  }

  /** The network is unplugged, and the process restarts before it is back. */
  @Test
  void restartDuringOutageRemovesNoPeer() {
    network();
    linksFallSilent(1, 20);
    bench.others = Optional.of(Conduct.SILENT);
    bench.passes(Duration.ofMinutes(30));
    assertThat(bench.directory.known()).isEqualTo(20);
    PeersFixture next = bench.restartedAt(bench.now, MembershipConfig.DEFAULT);
    next.others = Optional.of(Conduct.SILENT);
    next.passes(Duration.ofMinutes(30));
    assertThat(next.directory.known()).isEqualTo(20);
  }

  @Test
  @Tag("system")
  void suspicionRetriesDepartedPeersAtOnce() {
    network();
    bench.linksTo(info(30));
    bench.goesDown(peer(30));
    bench.conducts.put(peer(30), Conduct.NOT_LISTENING);
    bench.fails(peer(30), 4);
    bench.passes(Duration.ofDays(2));
    assertThat(bench.departed()).isEqualTo(1);
    bench.conducts.put(peer(30), Conduct.ANSWERS);
    bench.calls.clear();
    linksFallSilent(1, 8);
    bench.passes(Duration.ofSeconds(6));
    assertThat(suspected()).isEqualTo(1);
    bench.passes(Duration.ofSeconds(3));
    assertThat(bench.knows(peer(30))).isTrue();
  }

  // Single signs.

  private final PartitionSigns signs = new PartitionSigns();

  private static List<PeerId> linked(int count) {
    return IntStream.range(0, count).mapToObj(i -> peer(100 + i)).toList();
  }

  @Test
  void silentLinksAreSignForOneMinute() {
    for (int i = 1; i <= 3; i++) {
      signs.onLinkSilent(peer(i), START);
    }
    assertThat(signs.signs(linked(7), 7, 99, START))
        .containsExactly("3 of 10 links fell silent within 60 s");
    assertThat(signs.signs(linked(8), 8, 99, START)).isEmpty();
    assertThat(signs.signs(linked(7), 7, 99, START.plusSeconds(60))).hasSize(1);
    assertThat(signs.signs(linked(7), 7, 99, START.plusSeconds(61))).isEmpty();
  }

  @Test
  void twoLinksAreTooFewForASign() {
    signs.onLinkSilent(peer(1), START);
    signs.onLinkSilent(peer(2), START);
    signs.onLinkSilent(peer(2), START);
    assertThat(signs.signs(linked(0), 0, 0, START)).isEmpty();
  }

  @Test
  void onlyLastOutcomeOfPeerCounts() {
    for (int i = 1; i <= 3; i++) {
      signs.onOutcome(peer(i), true, START);
    }
    assertThat(signs.signs(linked(0), 0, 0, START)).hasSize(1);
    signs.onOutcome(peer(1), false, START);
    assertThat(signs.signs(linked(0), 0, 0, START)).isEmpty();
  }

  @Test
  void fewSilentPeersBesideManyLinksAreNoSign() {
    for (int i = 1; i <= 20; i++) {
      signs.onOutcome(peer(i), i <= 6, START);
    }
    assertThat(signs.signs(linked(49), 49, 52, START)).isEmpty();
    assertThat(signs.signs(linked(0), 0, 52, START))
        .containsExactly("6 of 20 peers did not answer within 60 s");
  }

  @Test
  void networkThatStaysSmallerIsNoSignAfterAnHour() {
    for (int i = 0; i < 18; i++) {
      signs.onTotal(i < 9 ? 100 : 30);
    }
    assertThat(signs.signs(linked(8), 8, 9, START)).hasSize(1);
    assertThat(signs.signs(linked(8), 8, 9, START.plusSeconds(3_599))).hasSize(1);
    assertThat(signs.signs(linked(8), 8, 9, START.plusSeconds(3_600))).isEmpty();
    signs.onTotal(30);
    assertThat(signs.signs(linked(8), 8, 9, START.plusSeconds(3_601))).isEmpty();
  }

  @Test
  void stoppedTrafficIsSign() {
    for (int second = 0; second < 600; second++) {
      for (int i = 0; i < 3; i++) {
        signs.onNewTransaction();
      }
      assertThat(signs.signs(linked(8), 8, 9, START.plusSeconds(second))).isEmpty();
    }
    assertThat(signs.signs(linked(8), 8, 9, START.plusSeconds(611))).isEmpty();
    assertThat(signs.signs(linked(8), 8, 9, START.plusSeconds(622)))
        .containsExactly("almost no new transactions arrive, after many before");
    assertThat(signs.signs(linked(0), 0, 9, START.plusSeconds(633))).isEmpty();
  }

  @Test
  void networkWithoutTrafficGivesNoSign() {
    for (int second = 0; second < 600; second++) {
      assertThat(signs.signs(linked(8), 8, 9, START.plusSeconds(second))).isEmpty();
    }
  }

  @Test
  void linksIntoFewNetGroupsAreSign() {
    assertThat(signs.signs(linked(4), 2, 5, START))
        .containsExactly("all 4 links lead into 2 net groups");
    assertThat(signs.signs(linked(4), 2, 4, START)).isEmpty();
    assertThat(signs.signs(linked(3), 2, 9, START)).isEmpty();
    assertThat(signs.signs(linked(4), 3, 99, START)).isEmpty();
  }

  @Test
  void listsOfSmallerNetworkAreSign() {
    for (int i = 0; i < 9; i++) {
      signs.onTotal(100);
    }
    for (int i = 0; i < 4; i++) {
      signs.onTotal(49);
    }
    assertThat(signs.signs(linked(8), 8, 9, START)).isEmpty();
    signs.onTotal(49);
    assertThat(signs.signs(linked(8), 8, 9, START))
        .containsExactly("peers know 49 peers, after 100 before");
  }
}
