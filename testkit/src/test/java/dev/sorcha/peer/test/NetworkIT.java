package dev.sorcha.peer.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.core.boundary.NodeStatus.PeerView;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.model.BootstrapNode;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.Transaction;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests networks of real nodes with sockets, TLS and stores. */
@Tag("system")
final class NetworkIT {

  @Test
  void transactionReachesEveryNodeByteForByte() {
    try (TestNetwork network = TestNetwork.of(3).start()) {
      for (int size : new int[] {1, 1024, 900 << 10}) {
        byte[] bytes = RandomBytes.of(size, size);
        String hash = network.node(1).submit(bytes);
        network.awaitEverywhere(hash);
        assertThat(network.nodes()).allSatisfy(node -> assertThat(node.find(hash)).contains(bytes));
      }
    }
  }

  @Test
  void nodesWithOneBootstrapAddressFindEachOther() {
    try (TestNetwork network = TestNetwork.of(6).with(NetworkIT::knowsOnlyTheFirst).start()) {
      assertThat(network.nodes())
          .allSatisfy(node ->
              assertThat(node.status().peers())
                  .extracting(peer -> peer.info().id().hex())
                  .containsExactlyInAnyOrderElementsOf(
                      network.nodes().stream()
                          .filter(other -> other != node)
                          .map(TestNode::id)
                          .toList()));
    }
  }

  private static void knowsOnlyTheFirst(int number, NodeSettings.Changes changes) {
    changes.bootstrap = changes.bootstrap.stream().limit(1).toList();
  }

  /** As in containers. Only a list from the named node tells the others of each other. */
  @Test
  void nodesThatDialledAHostNameFindEachOther() {
    try (TestNetwork network =
        TestNetwork.of(3)
            .with(NetworkIT::knowsOnlyTheFirst)
            .with((number, changes) ->
                changes.bootstrap =
                    changes.bootstrap.stream()
                        .map(first -> new PeerAddress("localhost", first.address().port()))
                        .map(named -> new BootstrapNode(named, Optional.empty()))
                        .toList())
            .start()) {
      assertThat(network.nodes()).hasSize(3);
    }
  }

  /** Peers use only the links that this node opens. */
  @Test
  void nodeWithoutInboundConnectionsParticipates() {
    try (TestNetwork network =
        TestNetwork.of(3)
            .with((number, changes) -> changes.externalHost = number == 2 ? "127.77.77.77" : "")
            .start()) {
      TestNode hidden = network.node(2);
      network.awaitEverywhere(hidden.submit(RandomBytes.of(2_000, 1)));
      network.awaitEverywhere(network.node(1).submit(RandomBytes.of(2_000, 2)));
      assertThat(network.node(0).status().peers())
          .filteredOn(view -> view.info().id().hex().equals(hidden.id()))
          .extracting(PeerView::path)
          .containsExactly("stream in");
    }
  }

  @Test
  void outboxEmptiesWhenPeersHoldItsEntries() {
    try (TestNetwork network = TestNetwork.of(1).start()) {
      TestNode alder = network.node(0);
      String alone = alder.submit(RandomBytes.of(500, 3));
      assertThat(alder.status().outbox()).isEqualTo(1);
      network.join();
      network.awaitEverywhere(alone);
      network.await(() -> alder.status().outbox() == 0);
    }
  }

  @Test
  void restartedNodeKeepsIdentityAndTransactions() {
    try (TestNetwork network = TestNetwork.of(1).start()) {
      TestNode alder = network.node(0);
      String id = alder.id();
      byte[] bytes = RandomBytes.of(700, 4);
      String hash = alder.submit(bytes);

      network.restart(0);

      assertThat(alder.id()).isEqualTo(id);
      assertThat(alder.find(hash)).contains(bytes);
      assertThat(alder.status().outbox()).isEqualTo(1);
      assertThat(alder.peer().submit(Transaction.of(bytes)))
          .succeedsWithin(TestNode.TIMEOUT)
          .isInstanceOfSatisfying(
              Report.Accepted.class, repeated -> assertThat(repeated.already()).isTrue());
    }
  }
}
