package dev.sorcha.peer.core;

import static dev.sorcha.peer.core.Samples.info;
import static dev.sorcha.peer.core.Samples.peer;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.config.NodeConfig;
import dev.sorcha.peer.core.gossip.GossipConfig;
import dev.sorcha.peer.core.members.SampleStatements;
import dev.sorcha.peer.core.model.LeafRights;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Roles;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.core.topics.Envelopes;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A hub that takes 10 kB a second from each leaf. */
final class LeafRateTest {
  private static final PeerId SHOP = peer(2);

  private final TestNode hub =
      new TestNode(
          NodeConfig.defaults(info(500))
              .withGossip(GossipConfig.DEFAULT.withLeafBytesPerSecond(10_000)),
          _ -> Optional.of(new Envelopes.Parsed(SHOP, "sales", () -> true)));
  private int announced;

  LeafRateTest() {
    hub.starts(StoredState.EMPTY);
    link(2);
  }

  @Test
  void floodIsDelayedButFetchedInFullAndInOrder() {
    List<TxId> flood =
        IntStream.range(0, 8).mapToObj(_ -> announce(SHOP, 20_000, 20_000).id()).toList();

    for (TxId next : flood) {
      assertThat(requestsAfter(2, SHOP)).containsExactly(next);
    }
  }

  @Test
  void waitOutlastsTheLinkAndHoldsUpNoOtherLeaf() {
    announce(SHOP, 100_000, 100_000);
    assertThat(requestsAfter(0, SHOP)).hasSize(1);
    hub.peerDown(SHOP);
    link(2);
    link(3);

    announce(SHOP, 100, 100);
    assertThat(requestsAfter(8, SHOP)).isEmpty();
    announce(peer(3), 100, 100);
    assertThat(requestsAfter(0, peer(3))).hasSize(1);
    assertThat(requestsAfter(1, SHOP)).hasSize(1);
  }

  @Test
  void bodyCountsWithItsTrueSize() {
    Transaction large = announce(SHOP, 100_000, 1);
    hub.written();
    hub.serves(SHOP, large);
    announce(SHOP, 100, 100);

    assertThat(requestsAfter(8, SHOP)).isEmpty();
    assertThat(requestsAfter(2, SHOP)).hasSize(1);
  }

  @Test
  void tinyEnvelopesCountAsOneKibibyte() {
    IntStream.range(0, 50).forEach(_ -> announce(SHOP, 10, 10));

    assertThat(requestsAfter(0, SHOP)).hasSize(10);
  }

  @Test
  void statusTellsApartWhatOnlyLeavesHaveAnnounced() {
    announce(SHOP, 100_000, 100_000);
    announce(SHOP, 100, 100);
    Transaction shared = announce(SHOP, 100, 100);
    hub.peerUp(7);
    hub.sends(peer(7), new Frame.Announce(List.of(new Announcement(shared.id(), 100)), false));

    assertThat(hub.status().pulling()).isEqualTo(3);
    assertThat(hub.status().catchingUp().pullingFromLeaves()).isEqualTo(2);
  }

  private void link(int leaf) {
    hub.happens(
        new Input.StatementsKnown(
            List.of(SampleStatements.leaf(leaf, peer(leaf), LeafRights.parse("", "sales")))));
    hub.happens(new Input.Vouched(peer(leaf), Roles.LEAF, Duration.ofDays(1), true));
    hub.peerUp(leaf);
  }

  private Transaction announce(PeerId leaf, int sizeBytes, int claimedBytes) {
    byte[] bytes = new byte[sizeBytes];
    bytes[0] = (byte) announced++;
    Transaction body = Transaction.of(bytes);
    hub.sends(leaf, new Frame.Announce(List.of(new Announcement(body.id(), claimedBytes)), true));
    return body;
  }

  private List<TxId> requestsAfter(int seconds, PeerId leaf) {
    hub.passes(Duration.ofSeconds(seconds));
    return hub.framesTo(leaf, hub.written()).stream()
        .flatMap(frame -> frame instanceof Frame.Get(var ids) ? ids.stream() : Stream.empty())
        .toList();
  }
}
