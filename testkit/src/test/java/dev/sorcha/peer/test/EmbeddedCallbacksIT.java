package dev.sorcha.peer.test;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.sorcha.peer.client.Consumer;
import dev.sorcha.peer.client.Delivery;
import dev.sorcha.peer.client.Peer;
import dev.sorcha.peer.client.SubscriberStatus;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.node.StartException;
import dev.sorcha.peer.node.embed.EmbeddedNode;
import dev.sorcha.peer.support.ApiClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An application cannot stop an embedded node, and always learns what happened. */
@Timeout(120)
@Tag("system")
final class EmbeddedCallbacksIT {

  @TempDir Path folder;

  private EmbeddedNode start() throws StartException {
    return EmbeddedNode.builder(folder.resolve("node")).listen("127.0.0.1", 0).start();
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  @Test
  void callbackOfAnEmbeddedNodeMayWaitForTheNode() throws Exception {
    try (EmbeddedNode node = start()) {
      Peer peer = node.connect();
      var both =
          peer.submit(bytes("invoice"))
              .thenApply(_ -> peer.submit(bytes("payment")).toCompletableFuture().join());
      assertThat(both).succeedsWithin(Duration.ofMinutes(1));
    }
  }

  @Test
  void callbacksOfAPeerNodeMayWaitForTheNode() {
    try (TestNetwork network = TestNetwork.of(1).start()) {
      var node = network.node(0).peer();
      Transaction transaction = Transaction.of(bytes("invoice"));
      for (int i = 0; i < 20; i++) {
        assertThat(node.submit(transaction).thenApply(_ -> node.status().join()))
            .succeedsWithin(Duration.ofMinutes(1));
        assertThat(node.status().thenApply(_ -> node.status().join()))
            .succeedsWithin(Duration.ofMinutes(1));
        assertThat(node.statusOf(transaction.id()).thenApply(_ -> node.status().join()))
            .succeedsWithin(Duration.ofMinutes(1));
      }
    }
  }

  @Test
  void errorInOnNextReachesOnError() throws Exception {
    Error defect = new StackOverflowError();
    try (EmbeddedNode node = start()) {
      Peer peer = node.connect();
      peer.submit(bytes("one")).toCompletableFuture().join();
      Recorder<Delivery> failing =
          new Recorder<>(_ -> {
            throw defect;
          });
      peer.deliveriesAfter(0).subscribe(failing);
      assertThatThrownBy(failing.end::join).hasCause(defect);
    }
  }

  @Test
  void closingTheNodeEndsItsConsumersAfterTheirLastAcknowledgement() throws Exception {
    CountDownLatch handled = new CountDownLatch(1);
    Consumer consumer;
    try (EmbeddedNode node = start()) {
      Peer peer = node.connect();
      consumer = peer.subscriber("billing").consume(_ -> handled.countDown());
      peer.submit(bytes("one")).toCompletableFuture().join();
      handled.await();
    }
    consumer.await();
    try (EmbeddedNode node = start()) {
      assertThat(node.connect().subscribers().toCompletableFuture().join())
          .extracting(SubscriberStatus::behind)
          .containsExactly(0L);
    }
  }

  @Test
  void drainEndsTheConsumers() throws Exception {
    try (EmbeddedNode node =
        EmbeddedNode.builder(folder.resolve("node"))
            .listen("127.0.0.1", 0)
            .localApi()
            .set("ApiPort", "0")
            .set("ApiGrpcPort", "0")
            .set("TelemetryPort", "0")
            .start()) {
      Consumer consumer = node.connect().subscriber("billing").consume(_ -> {});
      ApiClient api = ApiClient.ofNode(node.api().orElseThrow(), folder.resolve("node"));

      assertThat(api.post("/drain", "").body()).contains("drained");

      assertThat(CompletableFuture.runAsync(consumer::await)).succeedsWithin(Duration.ofMinutes(1));
    }
  }
}
