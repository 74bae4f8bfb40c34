package dev.sorcha.peer.core.peers;

import static dev.sorcha.peer.core.Samples.address;
import static dev.sorcha.peer.core.Samples.info;
import static dev.sorcha.peer.core.Samples.only;
import static dev.sorcha.peer.core.Samples.peer;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.model.NetworkState;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The network state, and the reaction of the node when it is not online. */
final class NetworkHealthTest {

  private final PeersFixture bench = new PeersFixture();

  private List<NetworkState> states() {
    return bench.happened(NodeEvent.StateChanged.class).stream()
        .map(NodeEvent.StateChanged::to)
        .toList();
  }

  @ParameterizedTest
  @CsvSource({
    "0,  0, STANDALONE",
    "1,  0, OFFLINE",
    "1,  1, ONLINE",
    "3,  1, DEGRADED",
    "3,  3, ONLINE",
    "20, 4, DEGRADED",
    "20, 5, ONLINE"
  })
  void stateFollowsFromReachablePeers(int known, int reachable, NetworkState state) {
    bench.starts();
    for (int i = 1; i <= known; i++) {
      bench.reached(info(i));
    }
    for (int i = 1; i <= reachable; i++) {
      bench.comesUp(peer(i));
    }
    bench.directory.assess(bench.out());
    assertThat(bench.directory.state()).isEqualTo(state);
  }

  @Test
  void silentBootstrapNodesMeanOfflineReportedOnce() {
    bench.starts("a:1");
    bench.directory.assess(bench.out());
    bench.directory.assess(bench.out());
    assertThat(states()).containsExactly(NetworkState.OFFLINE);
    assertThat(bench.directory.stateReason()).isEqualTo("no bootstrap node has answered yet");
  }

  @Test
  void publishesEveryTransitionInOrder() {
    bench.starts(address(1).toString());
    bench.linksTo(info(1));
    bench.tells(peer(1), address(1).host(), info(2), info(3));
    bench.linksTo(info(2));
    bench.linksTo(info(3));
    bench.goesDown(peer(3));
    bench.goesDown(peer(2));
    bench.goesDown(peer(1));
    bench.linksTo(info(2));
    assertThat(states())
        .containsExactly(
            NetworkState.OFFLINE,
            NetworkState.ONLINE,
            NetworkState.DEGRADED,
            NetworkState.ONLINE,
            NetworkState.DEGRADED,
            NetworkState.OFFLINE,
            NetworkState.DEGRADED);
    assertThat(bench.directory.stateReason())
        .isEqualTo("1 of 3 peers answer, 0 silent, 2 gone in the last 10 minutes");
  }

  /** An unverified peer that failed a check may not exist. */
  @Test
  void failedUnverifiedPeerIsNotMissed() {
    bench.linksTo(info(1));
    bench.lists(peer(1), address(1).host(), List.of(info(2)));
    assertThat(bench.directory.state()).isEqualTo(NetworkState.DEGRADED);
    bench.fails(peer(2), 1);
    assertThat(bench.directory.state()).isEqualTo(NetworkState.ONLINE);
  }

  @Test
  void searchesForPeersAtOnceBelowMinimum() {
    bench.starts(address(1).toString());
    bench.linksTo(info(1));
    bench.linksTo(info(2));
    bench.passes(Duration.ofMinutes(40));
    assertThat(bench.directory.state()).isEqualTo(NetworkState.ONLINE);
    bench.written();
    bench.goesDown(peer(2));
    assertThat(bench.directory.state()).isEqualTo(NetworkState.DEGRADED);
    List<Effect.Schedule> reminders = only(Effect.Schedule.class, bench.written());
    assertThat(reminders)
        .filteredOn(it -> it.delay().compareTo(Duration.ofSeconds(1)) < 0)
        .extracting(it -> it.timer())
        .contains(new Timer.BootstrapDue(), new Timer.DiscoveryDue(), new Timer.FeelerDue());
  }

  /** A flapping peer must not cause many dials of every bootstrap node. */
  @Test
  void searchBacksOffWhileTooFewAreReachable() {
    bench.starts("a:1");
    bench.passes(Duration.ofMinutes(30));
    assertThat(bench.happened(NodeEvent.BootstrapSilent.class)).hasSizeBetween(10, 20);
  }
}
