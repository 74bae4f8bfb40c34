package dev.sorcha.peer.test;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.client.Peer;
import dev.sorcha.peer.client.PeerClient;
import dev.sorcha.peer.client.PeerException;
import dev.sorcha.peer.client.Receipt;
import dev.sorcha.peer.client.Wait;
import dev.sorcha.peer.node.NodeServices;
import dev.sorcha.peer.node.local.LocalPeers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Many transactions at a time through the Java client, over HTTP and inside the node. */
@Tag("system")
@Timeout(180)
final class TransactionBatchesIT {
  @RegisterExtension final TestNetwork network = TestNetwork.of(1).withApi();

  private Peer connect(boolean isEmbedded) throws IOException {
    return isEmbedded
        ? new LocalPeers(network.node(0)::peer).connect()
        : PeerClient.builder().dataFolder(network.node(0).dataFolder()).build();
  }

  private static CompletableFuture<Receipt> submit(Peer peer, int number, Wait wait) {
    return peer.submit(("entry " + number).getBytes(UTF_8), wait).toCompletableFuture();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void waitForCopiesKeepsTheOrderAndHoldsUpNoLaterTransaction(boolean isEmbedded) throws Exception {
    try (Peer peer = connect(isEmbedded)) {
      List<CompletableFuture<Receipt>> receipts = new ArrayList<>();
      IntStream.range(0, 1_500).forEach(it -> receipts.add(submit(peer, it, Wait.copies(2))));
      receipts.add(peer.submit(new byte[2 << 20], Wait.copies(2)).toCompletableFuture());
      var empty = peer.submit(new byte[0], Wait.copies(2)).toCompletableFuture();
      receipts.add(submit(peer, -1, Wait.none()));

      // The node is alone, so the waits go on for 20 seconds.
      var _ = receipts.getLast().get();
      assertThat(receipts.getFirst()).isNotDone();
      network.join();

      assertThat(receipts.stream().map(it -> it.join().sequence())).isSorted();
      assertThat(receipts).noneMatch(it -> it.join().already());
      assertThatThrownBy(empty::get).hasCauseInstanceOf(PeerException.class);
    }
  }

  @Test
  void consumerGetsBodiesInsideAndBesideItsStreamInOrder() throws Exception {
    List<byte[]> sent = new ArrayList<>();
    for (int size : List.of(1, 4_096, 4_097, 2, 100_000, 3)) {
      sent.add("\n".repeat(size).getBytes(UTF_8));
    }
    BlockingQueue<byte[]> handled = new LinkedBlockingQueue<>();
    try (Peer peer = connect(false)) {
      sent.stream().map(peer::submit).toList().forEach(it -> it.toCompletableFuture().join());

      peer.subscriber("ledger").consume(delivery -> handled.add(delivery.bytes()));

      for (byte[] expected : sent) {
        assertThat(handled.take()).isEqualTo(expected);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void consumerOfTransactionsGetsTheWindowThatItAsksFor(boolean isEmbedded) throws Exception {
    CountDownLatch resume = new CountDownLatch(1);
    try (Peer peer = connect(isEmbedded)) {
      IntStream.range(0, 300)
          .mapToObj(it -> submit(peer, it, Wait.none()))
          .toList()
          .forEach(CompletableFuture::join);
      peer.subscriber("usual").consume(_ -> resume.await());
      peer.subscriber("wide").window(280).consume(_ -> resume.await());
      peer.subscriber("widest").window(16_384).consume(_ -> resume.await());

      await()
          .untilAsserted(() ->
              assertThat(NodeServices.of(network.node(0).peer()).subscriberControl().views())
                  .extracting(it -> it.streams().unacknowledged())
                  .containsExactlyInAnyOrder(256, 280, 300));
      resume.countDown();
    }
  }
}
