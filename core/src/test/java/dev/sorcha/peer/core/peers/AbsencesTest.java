package dev.sorcha.peer.core.peers;

import static dev.sorcha.peer.core.Samples.address;
import static dev.sorcha.peer.core.Samples.info;
import static dev.sorcha.peer.core.Samples.peer;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.NodeStatus.Absent;
import dev.sorcha.peer.core.boundary.NodeStatus.Presence;
import dev.sorcha.peer.core.boundary.NodeStatus.Signs;
import dev.sorcha.peer.core.model.NetworkState;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.peers.PeersFixture.Conduct;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Lost peers stay visible and count against the network state. */
final class AbsencesTest {

  private final PeersFixture bench = new PeersFixture();

  @BeforeEach
  void elevenPeersAreLinked() {
    bench.others = Optional.of(Conduct.ANSWERS);
    bench.starts();
    for (int i = 1; i <= 11; i++) {
      bench.linksTo(info(i));
    }
    bench.passes(Duration.ofSeconds(1));
  }

  private List<Absent> absent() {
    return bench.directory.network(bench.now).absent();
  }

  private void crashes(int number) {
    bench.conducts.put(peer(number), Conduct.NOT_LISTENING);
    bench.goesDown(peer(number));
    bench.fails(peer(number), 4);
    assertThat(bench.knows(peer(number))).isFalse();
  }

  private void ticks(Map<PeerId, Instant> silent) {
    bench.directory.onSilent(silent, bench.now, bench.out());
  }

  @Test
  @Tag("system")
  void crashedPeerStaysVisibleForThreeDays() {
    Instant lastSeen = bench.now;
    crashes(1);
    assertThat(absent())
        .singleElement()
        .satisfies(it -> {
          assertThat(it.info()).isEqualTo(info(1));
          assertThat(it.presence()).isEqualTo(Presence.GONE);
          assertThat(it.since()).isBetween(lastSeen.minusSeconds(1), lastSeen);
          assertThat(it.nextTry()).isPresent();
        });
    bench.passes(Duration.ofHours(71));
    ticks(Map.of());
    assertThat(absent()).hasSize(1);
    bench.passes(Duration.ofHours(1));
    ticks(Map.of());
    assertThat(absent()).isEmpty();
  }

  @Test
  void departedPeerKeepsItsFirstSightingAndShowsItsLastFailure() {
    Instant firstSeen = bench.rowOf(peer(1)).firstSeen();
    bench.passes(Duration.ofMinutes(1));
    crashes(1);
    assertThat(absent().getFirst().firstSeen()).isEqualTo(firstSeen);
    assertThat(absent().getFirst().lastFailure()).isNotEmpty();

    PeersFixture next = bench.restartedAt(bench.now.plusSeconds(60), MembershipConfig.DEFAULT);
    next.others = Optional.of(Conduct.ANSWERS);
    next.conducts.put(peer(1), Conduct.NOT_LISTENING);
    assertThat(next.directory.network(next.now).absent().getFirst().lastFailure()).isEmpty();
    next.passes(Duration.ofMinutes(10));
    assertThat(next.directory.network(next.now).absent().getFirst().lastFailure()).isNotEmpty();
  }

  @Test
  void peerThatSaidGoodbyeHasLeft() {
    bench.directory.onGoodbye(peer(1));
    crashes(1);
    assertThat(absent()).extracting(Absent::presence).containsExactly(Presence.LEFT);
    PeersFixture next = bench.restartedAt(bench.now.plusSeconds(60), MembershipConfig.DEFAULT);
    assertThat(next.directory.network(next.now).absent())
        .extracting(Absent::presence)
        .containsExactly(Presence.LEFT);
  }

  @Test
  void gonePeerIsGoneAfterARestart() {
    crashes(1);
    PeersFixture next = bench.restartedAt(bench.now.plusSeconds(60), MembershipConfig.DEFAULT);
    assertThat(next.directory.network(next.now).absent())
        .extracting(Absent::presence)
        .containsExactly(Presence.GONE);
  }

  @Test
  void returnedPeerIsNotAbsent() {
    crashes(1);
    bench.linksTo(info(1));
    assertThat(absent()).isEmpty();
    assertThat(bench.rowOf(peer(1)).presence()).isEqualTo(Presence.ANSWERS);
  }

  @Test
  void removedPeerStaysForgottenDespiteHearsay() {
    crashes(1);
    assertThat(bench.directory.remove(peer(1), bench.out())).isTrue();
    bench.directory.refresh(bench.now, bench.out());
    bench.goesDown(peer(2));
    bench.tells(peer(2), address(2).host(), info(1));
    assertThat(absent()).isEmpty();
    bench.passes(Duration.ofHours(2));
    ticks(Map.of());
    assertThat(absent()).isEmpty();
    assertThat(bench.knows(peer(1))).isFalse();
  }

  /** Seven peers are left, more than the minimum of five. */
  @Test
  void losingAThirdOfThePeersDegradesTheNodeForTenMinutes() {
    for (int i = 1; i <= 3; i++) {
      bench.goesDown(peer(i));
    }
    assertThat(bench.directory.state()).isEqualTo(NetworkState.ONLINE);
    bench.goesDown(peer(4));
    assertThat(bench.directory.state()).isEqualTo(NetworkState.DEGRADED);
    assertThat(bench.directory.stateReason())
        .isEqualTo("7 of 11 peers answer, 0 silent, 4 gone in the last 10 minutes");
    for (int i = 1; i <= 4; i++) {
      bench.conducts.put(peer(i), Conduct.NOT_LISTENING);
    }
    bench.passes(Duration.ofMinutes(11));
    ticks(Map.of());
    assertThat(bench.directory.state()).isEqualTo(NetworkState.ONLINE);
  }

  @Test
  void peersThatSaidGoodbyeDoNotDegradeTheNode() {
    for (int i = 1; i <= 6; i++) {
      bench.directory.onGoodbye(peer(i));
      bench.goesDown(peer(i));
    }
    assertThat(bench.directory.state()).isEqualTo(NetworkState.ONLINE);
  }

  @Test
  void nodeIsOnlineAgainWhenAllSilentPeersAnswerBetweenTwoTicks() {
    Map<PeerId, Instant> silent = new LinkedHashMap<>();
    for (int i = 1; i <= 5; i++) {
      silent.put(peer(i), bench.now.minusSeconds(12));
    }
    ticks(silent);
    silent.keySet().forEach(peer -> bench.directory.onContact(peer, bench.now));
    ticks(Map.of());

    assertThat(bench.directory.state()).isEqualTo(NetworkState.ONLINE);
  }

  @Test
  void silentPeersDegradeTheNodeUntilTheyAreHeard() {
    Map<PeerId, Instant> silent = new LinkedHashMap<>();
    for (int i = 1; i <= 5; i++) {
      silent.put(peer(i), bench.now.minusSeconds(12));
    }
    ticks(silent);
    assertThat(bench.directory.state()).isEqualTo(NetworkState.DEGRADED);
    assertThat(bench.directory.stateReason())
        .isEqualTo("6 of 11 peers answer, 5 silent, 0 gone in the last 10 minutes");
    assertThat(bench.rowOf(peer(1)).signs())
        .isEqualTo(
            new Signs(
                Presence.SILENT,
                Optional.of(bench.now.minusSeconds(12)),
                Optional.empty(),
                Optional.empty()));
    bench.directory.onContact(peer(1), bench.now);
    assertThat(bench.rowOf(peer(1)).presence()).isEqualTo(Presence.ANSWERS);
    ticks(Map.of());
    assertThat(bench.directory.state()).isEqualTo(NetworkState.ONLINE);
  }

  @Test
  void nodeWhoseOnlyPeerCrashedIsOfflineUntilThePeerIsForgotten() {
    PeersFixture two = new PeersFixture();
    two.starts();
    two.linksTo(info(1));
    two.goesDown(peer(1));
    two.fails(peer(1), 4);
    two.directory.assess(two.out());
    assertThat(two.knows(peer(1))).isFalse();
    assertThat(two.directory.state()).isEqualTo(NetworkState.OFFLINE);
    assertThat(two.directory.stateReason()).isEqualTo("none of the known peers can be reached");
    two.directory.remove(peer(1), two.out());
    two.directory.assess(two.out());
    assertThat(two.directory.state()).isEqualTo(NetworkState.STANDALONE);
  }

  /** Returns a node without a bootstrap node whose only peer has stopped and left the table. */
  private static PeersFixture leftAlone() {
    PeersFixture two = new PeersFixture();
    two.starts();
    two.linksTo(info(1));
    two.conducts.put(peer(1), Conduct.NOT_LISTENING);
    two.directory.onGoodbye(peer(1));
    two.goesDown(peer(1));
    two.fails(peer(1), 4);
    assertThat(two.knows(peer(1))).isFalse();
    return two;
  }

  private static NetworkState stateOf(PeersFixture node) {
    node.directory.onSilent(Map.of(), node.now, node.out());
    node.directory.assess(node.out());
    return node.directory.state();
  }

  @Test
  void nodeWhoseOnlyPeerSaidGoodbyeIsOfflineUntilThePeerReturns() {
    PeersFixture two = leftAlone();
    assertThat(stateOf(two)).isEqualTo(NetworkState.OFFLINE);

    two.linksTo(info(1));

    assertThat(stateOf(two)).isEqualTo(NetworkState.ONLINE);
  }

  @Test
  void nodeIsStillOfflineAfterMonthsUntilItsPeerIsRemoved() {
    PeersFixture node = leftAlone();
    for (int restarts = 0; restarts < 2; restarts++) {
      node = node.restartedAt(node.now.plus(Duration.ofDays(40)), MembershipConfig.DEFAULT);
      node.conducts.put(peer(1), Conduct.NOT_LISTENING);
      node.passes(Duration.ofMinutes(10));

      assertThat(stateOf(node)).isEqualTo(NetworkState.OFFLINE);
      assertThat(node.directory.network(node.now).absent())
          .extracting(Absent::info)
          .containsExactly(info(1));
    }

    node.directory.remove(peer(1), node.out());

    assertThat(stateOf(node)).isEqualTo(NetworkState.STANDALONE);
    assertThat(stateOf(node.restartedAt(node.now, MembershipConfig.DEFAULT)))
        .isEqualTo(NetworkState.STANDALONE);
  }

  @Test
  void hubStaysOfflineWhileItsMeteredPeerIsAway() {
    PeersFixture hub = new PeersFixture();
    hub.starts();
    hub.directory.onClaim(
        info(peer(1), "", 0), address(1).host(), Optional.empty(), hub.now, hub.out());
    hub.directory.onPeerUp(peer(1), hub.now, hub.out());
    hub.directory.onGoodbye(peer(1));
    hub.goesDown(peer(1));
    hub.now = hub.now.plus(Duration.ofDays(7));

    assertThat(stateOf(hub)).isEqualTo(NetworkState.OFFLINE);
  }

  @Test
  void latencyIsTheLeastOfTheLastFiveRoundTrips() {
    for (int millis : List.of(1, 500, 9, 7, 8, 300)) {
      bench.directory.onRoundTrip(peer(1), Duration.ofMillis(millis), bench.now);
    }
    Signs signs = bench.rowOf(peer(1)).signs();
    assertThat(signs.latency()).contains(Duration.ofMillis(7));
    assertThat(signs.measuredAt()).contains(bench.now);
  }
}
