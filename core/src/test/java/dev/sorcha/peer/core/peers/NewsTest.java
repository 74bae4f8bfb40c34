package dev.sorcha.peer.core.peers;

import static dev.sorcha.peer.core.Samples.info;
import static dev.sorcha.peer.core.Samples.peer;
import static dev.sorcha.peer.core.peers.PeersFixture.PUBLIC;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Failure;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.model.PeerInfo;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Linked peers receive newly reached peers as news, within bounds. */
final class NewsTest {

  private static final Duration PAUSE = Duration.ofMillis(200);

  private final PeersFixture bench = new PeersFixture();

  private void isAsked(int by) {
    bench.directory.lists().onAskPeers(peer(by), Frame.MAX_PEERS, bench.now, bench.out());
  }

  /** The news sent since the last call. */
  private List<Frame.Peers> told() {
    return bench.sent().stream()
        .filter(Frame.Peers.class::isInstance)
        .map(Frame.Peers.class::cast)
        .toList();
  }

  private static List<PeerInfo> infos(int from, int until) {
    List<PeerInfo> infos = new ArrayList<>();
    for (int i = from; i < until; i++) {
      infos.add(info(i));
    }
    return infos;
  }

  @Test
  void sendsNewlyReachedPeersToListeners() {
    bench.starts();
    bench.linksTo(info(1));
    isAsked(1);
    told();
    bench.reached(info(2));
    bench.reached(info(3));
    bench.passes(PAUSE);
    assertThat(told()).containsExactly(new Frame.Peers(List.of(info(2), info(3)), 3));
  }

  @Test
  void hearsayIsNoNews() {
    bench.starts();
    bench.linksTo(info(1));
    isAsked(1);
    told();
    bench.lists(peer(1), PUBLIC, List.of(info(2)));
    bench.passes(PAUSE);
    assertThat(told()).isEmpty();
  }

  @Test
  void sendsNewsOnlyToPeersThatAsked() {
    bench.starts();
    bench.linksTo(info(1));
    bench.reached(info(2));
    bench.passes(PAUSE);
    assertThat(told()).isEmpty();
  }

  @Test
  void newsEndsWithLink() {
    bench.starts();
    bench.linksTo(info(1));
    isAsked(1);
    told();
    bench.goesDown(peer(1));
    bench.comesUp(peer(1));
    bench.reached(info(2));
    bench.passes(PAUSE);
    assertThat(told()).isEmpty();
  }

  /** Otherwise a renewed link would carry no news. */
  @Test
  void asksAgainAfterReconnection() {
    bench.starts();
    bench.linksTo(info(1));
    bench.goesDown(peer(1));
    bench.comesUp(peer(1));
    assertThat(bench.sent().stream().filter(Frame.AskPeers.class::isInstance)).hasSize(2);
  }

  @Test
  void omitsPeerThatFailsBeforeNewsIsSent() {
    bench.starts();
    bench.linksTo(info(1));
    isAsked(1);
    told();
    bench.reached(info(2));
    bench.pingFails(peer(2), Failure.Kind.TIMED_OUT);
    bench.passes(PAUSE);
    assertThat(told()).isEmpty();
  }

  @Test
  void boundsWaitingNewsToOneList() {
    bench.starts();
    bench.linksTo(info(1));
    isAsked(1);
    infos(2, 150).forEach(bench::reached);
    bench.passes(PAUSE);
    assertThat(told().getLast().peers()).hasSize(Frame.MAX_PEERS);
  }

  /** The refresh interval makes rows due for another request, which must not end the news. */
  @Test
  void acceptsNewsWhileLinkLives() {
    bench.starts();
    bench.linksTo(info(1));
    bench.lists(peer(1), PUBLIC, List.of());
    bench.passes(Duration.ofHours(1));
    bench.lists(peer(1), PUBLIC, List.of(info(2)));
    assertThat(bench.knows(peer(2))).isTrue();
    bench.goesDown(peer(1));
    bench.lists(peer(1), PUBLIC, List.of(info(3)));
    assertThat(bench.knows(peer(3))).isFalse();
  }

  /** The allowance is two lists at once. Requested lists do not count. */
  @Test
  void ignoresNewsAboveAllowance() {
    bench.starts();
    bench.linksTo(info(1));
    bench.lists(peer(1), PUBLIC, infos(1_000, 1_010));
    for (int i = 0; i < 4; i++) {
      bench.lists(peer(1), PUBLIC, infos(2_000 + 100 * i, 2_100 + 100 * i));
    }
    assertThat(bench.directory.known()).isLessThanOrEqualTo(1 + 10 + News.BURST);
    int known = bench.directory.known();
    bench.lists(peer(1), PUBLIC, infos(3_000, 3_001));
    assertThat(bench.directory.known()).isEqualTo(known);
  }

  @Test
  void allowanceRecoversWithTime() {
    bench.starts();
    bench.linksTo(info(1));
    bench.lists(peer(1), PUBLIC, List.of());
    for (int i = 0; i < 2; i++) {
      List<PeerInfo> same = new ArrayList<>();
      for (int j = 0; j < Frame.MAX_PEERS; j++) {
        same.add(info(1));
      }
      bench.lists(peer(1), PUBLIC, same);
    }
    bench.lists(peer(1), PUBLIC, List.of(info(2)));
    assertThat(bench.knows(peer(2))).isFalse();
    bench.now = bench.now.plusSeconds(2);
    bench.lists(peer(1), PUBLIC, List.of(info(2)));
    assertThat(bench.knows(peer(2))).isTrue();
  }
}
