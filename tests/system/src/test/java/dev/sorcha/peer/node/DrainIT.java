package dev.sorcha.peer.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.api.Bearer;
import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.support.ApiClient;
import dev.sorcha.peer.wire.node.v1.DrainRequest;
import dev.sorcha.peer.wire.node.v1.DrainResponse;
import dev.sorcha.peer.wire.node.v1.NodeServiceGrpc;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the end of a node: a drain hands over the outbox, and every stop takes at most ten seconds.
 */
@Timeout(value = 180, unit = TimeUnit.SECONDS)
@Tag("system")
final class DrainIT {

  /** Guarantee D9. */
  private static final Duration STOPPED_WITHIN = Duration.ofSeconds(10);

  @TempDir Path root;

  @Test
  void drainEndsWhenPeersHoldEverySubmission() throws Exception {
    try (Nodes others = new Nodes(root)) {
      PeerNode birch = others.start("birch");
      Path data = root.resolve("alder");
      List<Transaction> accepted = new ArrayList<>();
      try (NodeProcess node =
          NodeProcess.run(data, "--bootstrap", birch.peerAddress().toString())) {
        assertThat(node.isReady()).as(node.output()).isTrue();
        for (int i = 0; i < 200; i++) {
          Transaction transaction = Nodes.transaction(500, i);
          accepted.add(transaction);
          assertThat(node.submit(transaction.bytes())).isEqualTo(202);
        }
        List<String> lines = drain(node, "").body().lines().toList();

        assertThat(lines)
            .last()
            .asString()
            .isEqualTo(
                "{\"schema\":\"drain/v1\",\"state\":\"drained\",\"waiting\":0,\"entries\":[]}");
        assertThat(node.exitCode()).isZero();
      }
      assertThat(accepted).allSatisfy(tx -> assertThat(Nodes.find(birch, tx.id())).isPresent());
      await().atMost(Nodes.SOON).until(() -> Nodes.status(birch).reachable() == 0);
      assertThat(QueueFileAudit.queued(data)).isZero();
    }
  }

  @Test
  void drainTimeoutListsAndKeepsRemainingTransactions() throws Exception {
    Path data = root.resolve("lonely");
    byte[] body = "alone".getBytes(StandardCharsets.UTF_8);
    try (NodeProcess node = NodeProcess.run(data)) {
      assertThat(node.submit(body)).isEqualTo(202);
      HttpResponse<String> answer = drain(node, "{\"atMostMillis\":1500}");

      assertThat(answer.body().lines().toList())
          .hasSizeBetween(2, 3)
          .first()
          .asString()
          .contains("\"state\":\"draining\",\"waiting\":1,");
      assertThat(answer.body())
          .contains("\"state\":\"left\",\"waiting\":1,")
          .contains("\"hash\":\"" + TxId.hash(body).hex() + "\"");
      assertThat(node.exitCode()).isZero();
    }
    assertThat(QueueFileAudit.queued(data)).isOne();
  }

  @Test
  void drainingNodeRefusesSubmissions() throws Exception {
    Path data = root.resolve("draining");
    try (NodeProcess node = NodeProcess.run(data)) {
      assertThat(node.submit(new byte[] {1})).isEqualTo(202);
      assertThat(drain(node, "{\"atMostMillis\":\"soon\"}").statusCode()).isEqualTo(400);
      assertThat(drain(node, "{\"atMostMillis\":-1}").statusCode()).isEqualTo(400);
      assertThat(node.submit(new byte[] {2})).isEqualTo(202);
      ApiClient api = node.client();
      var request = api.posting("/api/v1/drain", "{\"atMostMillis\":600000}".getBytes(UTF_8));
      CompletableFuture<HttpResponse<String>> drained =
          api.sendAsync(request, BodyHandlers.ofString());
      await()
          .atMost(Nodes.SOON)
          .until(() -> node.get("/api/v1/status").contains("\"draining\":true"));

      assertThat(node.submit(new byte[] {3})).isEqualTo(503);
      assertThat(drained).isNotDone();
      long before = System.nanoTime();
      assertThat(node.stop()).isZero();
      assertThat(Duration.ofNanos(System.nanoTime() - before)).isLessThan(STOPPED_WITHIN);
    }
    assertThat(QueueFileAudit.queued(data)).isEqualTo(2);
  }

  @Test
  void drainedEmbeddedNodeWaitsForItsOwner() throws Exception {
    try (Nodes nodes = new Nodes(root)) {
      NodeSettings settings = nodes.settings("elm").with(it -> it.localListeners = true);
      PeerNode node = nodes.start(settings);
      Transaction transaction = Nodes.transaction(10, 1);
      Nodes.submit(node, transaction);
      ManagedChannel channel =
          NettyChannelBuilder.forAddress("127.0.0.1", node.apiGrpcPort().orElseThrow())
              .usePlaintext()
              .build();
      try {
        List<DrainResponse> said = new ArrayList<>();
        NodeServiceGrpc.newBlockingStub(channel)
            .withInterceptors(Bearer.of(ApiClient.token(root.resolve("elm"))))
            .drain(DrainRequest.newBuilder().setAtMost(100).build())
            .forEachRemaining(said::add);

        assertThat(said.getLast().getState()).isEqualTo("left");
        assertThat(said.getLast().getEntriesList())
            .extracting(entry -> entry.getHash())
            .containsExactly(transaction.id().hex());
      } finally {
        channel.shutdownNow();
      }
      node.awaitStop();
      assertThat(node.leftByDrain().orElseThrow().queue().waiting()).isOne();
    }
  }

  /** Guarantee D9, with many slow operations pending. */
  @Test
  void busyNodeStopsWithinTenSecondsWithoutLosses() throws Exception {
    Path data = root.resolve("busy");
    SubmitLog log = new SubmitLog();
    // An address reserved for documentation, which never answers.
    try (NodeProcess node = NodeProcess.run(data, "--bootstrap", "192.0.2.1:5001");
        HttpSubscriber reader = new HttpSubscriber(node.api(), node.token());
        Submitters submitters = new Submitters(node, log)) {
      assertThat(reader.begin("subscriber=app&after=0")).isEqualTo(200);
      submitters.start(4, 2_048, new Random(5).nextLong());
      await().atMost(Nodes.SOON).until(() -> log.acknowledged().size() > 100);
      long before = System.nanoTime();
      assertThat(node.stop()).isZero();
      Duration took = Duration.ofNanos(System.nanoTime() - before);
      System.out.printf("stopped in %d ms%n", took.toMillis());
      assertThat(took).isLessThan(STOPPED_WITHIN);
    }
    assertThat(data.resolve("node.json")).doesNotExist();
    assertThat(QueueFileAudit.queued(data)).isGreaterThanOrEqualTo(log.acknowledged().size());
  }

  private static HttpResponse<String> drain(NodeProcess node, String body) throws Exception {
    return node.client().post("/api/v1/drain", body);
  }
}
