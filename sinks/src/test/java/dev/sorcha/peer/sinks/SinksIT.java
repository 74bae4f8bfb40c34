package dev.sorcha.peer.sinks;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.sorcha.peer.client.OutgoingMessage;
import dev.sorcha.peer.client.PeerClient;
import dev.sorcha.peer.client.Receipt;
import dev.sorcha.peer.node.NodeServices;
import dev.sorcha.peer.node.PeerNode;
import dev.sorcha.peer.sinks.Destination.Entry;
import dev.sorcha.peer.sinks.Destination.Stored;
import dev.sorcha.peer.support.Command;
import dev.sorcha.peer.test.SinkNodes;
import dev.sorcha.peer.test.TestNetwork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Sinks as programs beside a real node, with the configurations of their page. */
@Timeout(300)
@Tag("system")
final class SinksIT {

  @RegisterExtension final TestNetwork network = TestNetwork.of(1).withApi();
  @TempDir Path root;
  private final List<Program> started = new ArrayList<>();
  private PeerClient client;

  @BeforeEach
  void begin() throws Exception {
    client = PeerClient.builder().dataFolder(network.node(0).dataFolder()).build();
  }

  @AfterEach
  void end() {
    client.close();
    started.forEach(Program::close);
  }

  private Program sink(Destination destination) throws IOException {
    return sink(destination, "");
  }

  private Program sink(Destination destination, String lines) throws IOException {
    Program sink = Program.sink(root, network.node(0).dataFolder(), destination, lines);
    started.add(sink);
    return sink;
  }

  /** Returns the transactions in the node's order. */
  private List<Entry> submit(int from, int to) throws Exception {
    List<CompletionStage<Receipt>> all =
        IntStream.range(from, to)
            .mapToObj(number -> client.submit(("order " + number).getBytes(UTF_8)))
            .toList();
    List<Entry> accepted = new ArrayList<>();
    for (CompletionStage<Receipt> each : all) {
      Receipt receipt = each.toCompletableFuture().get(60, TimeUnit.SECONDS);
      accepted.add(new Entry(receipt.sequence(), receipt.hash()));
    }
    accepted.sort(Comparator.comparingLong(Entry::sequence));
    return accepted;
  }

  private static void awaitAll(List<Entry> accepted, Destination destination) throws Exception {
    await()
        .atMost(60, TimeUnit.SECONDS)
        .until(() -> destination.entries().size() >= accepted.size());
    assertThat(destination.entries()).isEqualTo(accepted);
  }

  /** Restarts the node as if it had lost the end of its log, and submits two transactions. */
  private List<Entry> submitAfterALoss(List<Entry> accepted) throws Exception {
    long last = accepted.getLast().sequence();
    SinkNodes.running(network.node(0)).close();
    Files.writeString(
        network.node(0).dataFolder().resolve("sequence.mark"),
        String.format(Locale.ROOT, "%019d\n", 50_000));
    network.restart(0);
    List<Entry> next = submit(-2, 0);
    String gap = "{\"after\":" + last + ",\"through\":50000,\"cause\":\"lost\"}";
    return List.of(new Entry(50_001, next.getFirst().hash(), gap), next.getLast());
  }

  @Test
  void filesHaveEachTransactionAndGapOnceAfterKills() throws Exception {
    FileDestination folder = new FileDestination(root.resolve("orders"));
    Program sink = sink(folder);
    List<Entry> accepted = new ArrayList<>(submit(0, 500));
    await().atMost(60, TimeUnit.SECONDS).until(() -> !folder.entries().isEmpty());
    sink.restart();
    accepted.addAll(submit(500, 1_000));
    network.restart(0);
    accepted.addAll(submit(1_000, 1_500));

    awaitAll(accepted, folder);
    assertThat(Base64.getDecoder().decode(folder.data().getFirst())).asString().startsWith("order");

    List<Entry> afterTheLoss = submitAfterALoss(accepted);
    sink.awaitText("sorcha-peer subscribers resume archive", 1);
    assertThat(folder.entries()).as("until the operator has accepted the loss").isEqualTo(accepted);
    NodeServices.of(SinkNodes.running(network.node(0))).subscribers().resume("archive");
    accepted.addAll(afterTheLoss);
    awaitAll(accepted, folder);

    sink(new FileDestination(root.resolve("others")));
    assertThat(sink.exitCode()).as("exit code after another sink took its name").isEqualTo(6);
    assertThat(sink.output()).contains("SUBSCRIBER_TAKEN");
  }

  @Test
  void webhookGetsEachTransactionInOrderAfterFailures() throws Exception {
    AtomicInteger calls = new AtomicInteger();
    try (WebhookDestination webhook =
        new WebhookDestination(() -> calls.incrementAndGet() % 7 == 3 ? 503 : 200)) {
      sink(webhook);

      awaitAll(submit(0, 20), webhook);
      assertThat(webhook.accepted)
          .allSatisfy(call -> {
            assertThat(call.signature()).isEqualTo(signature(call));
            assertThat(call.token()).isEqualTo("Bearer token");
          });
    }
  }

  private static String signature(WebhookDestination.Call call) throws Exception {
    Mac mac = Mac.getInstance("HmacSHA256");
    mac.init(new SecretKeySpec("secret".getBytes(UTF_8), "HmacSHA256"));
    mac.update((call.hash() + "." + call.time() + "." + call.body()).getBytes(UTF_8));
    return "v1," + Base64.getEncoder().encodeToString(mac.doFinal());
  }

  @Test
  void natsHasEachTransactionAndGapOnceAfterKills() throws Exception {
    assumeTrue(NatsDestination.isInstalled(), "nats-server is not installed");
    try (NatsDestination nats = NatsDestination.start(root.resolve("nats"))) {
      Program sink = sink(nats, "on-gap: continue\n");
      List<Entry> accepted = new ArrayList<>(submit(0, 300));
      await().atMost(60, TimeUnit.SECONDS).until(() -> !nats.entries().isEmpty());
      sink.restart();
      accepted.addAll(submit(300, 600));
      nats.server().orElseThrow().restart();

      await()
          .atMost(60, TimeUnit.SECONDS)
          .ignoreExceptions()
          .until(() -> !nats.entries().isEmpty());
      awaitAll(accepted, nats);

      accepted.addAll(submit(600, 2_000));
      nats.disturb();
      awaitAll(accepted, nats);

      accepted.addAll(submitAfterALoss(accepted));
      awaitAll(accepted, nats);
    }
  }

  @Test
  void kafkaHasEachTransactionAndGapOnceAfterKills() throws Exception {
    try (KafkaDestination kafka = KafkaDestination.start(root.resolve("kafka"))) {
      Program sink = sink(kafka, "on-gap: continue\n");
      List<Entry> accepted = new ArrayList<>(submit(0, 300));
      await().atMost(60, TimeUnit.SECONDS).until(() -> !kafka.entries().isEmpty());
      sink.restart();
      accepted.addAll(submit(300, 600));
      kafka.server().orElseThrow().restart();
      accepted.addAll(submit(600, 900));
      kafka.awaitRestarted();

      awaitAll(accepted, kafka);

      accepted.addAll(submitAfterALoss(accepted));
      awaitAll(accepted, kafka);
    }
  }

  /** Publishes three messages. Before the last, the sink is killed and the index is rebuilt. */
  private List<Stored> assertForwardsMessagesOnce(
      Destination destination, Callable<List<Stored>> stored) throws Exception {
    String note = " Nats-Msg-Id: 5 € + 100% ";
    OutgoingMessage first =
        OutgoingMessage.of("5").withHeader("nats-msg-id", note).withHeader("sorcha-topic", "");
    client.topic("stock.eu").publish(first).toCompletableFuture().get();
    client.topic("stock.eu").publish("").toCompletableFuture().get();
    Program sink =
        Program.sink(root, network.node(0).dataFolder(), destination, "topics: stock.*\n");
    started.add(sink);
    await().atMost(90, TimeUnit.SECONDS).until(() -> stored.call().size() >= 2);
    sink.kill();
    TopicSinkTest.rebuildIndex(network);
    client.topic("stock.eu").publish("5").toCompletableFuture().get();
    sink.start();

    await().atMost(90, TimeUnit.SECONDS).until(() -> stored.call().size() >= 3);
    List<Stored> all = stored.call();
    assertThat(all).extracting(Stored::text).containsExactly("5", "", "5");
    assertThat(all).extracting(it -> it.headers().get("sorcha-id")).doesNotHaveDuplicates();
    assertThat(all.getFirst().headers())
        .containsEntry("sorcha-topic", "stock.eu")
        .containsEntry("sorcha-origin", network.node(0).id())
        .containsEntry("sorcha-number", "1")
        .containsEntry("sorcha-order", "next")
        .containsEntry("sorcha-header-nats-msg-id", note)
        .containsEntry("sorcha-header-sorcha-topic", "")
        .containsKeys("sorcha-standing", "sorcha-epoch", "sorcha-published-at");
    return all;
  }

  @Test
  void natsHasEachMessageOnceAfterAKillAndARebuiltIndex() throws Exception {
    try (NatsDestination nats = NatsDestination.start(root.resolve("nats"))) {
      assertThat(assertForwardsMessagesOnce(nats, nats::messages))
          .allMatch(it -> it.key().equals(it.headers().get("sorcha-id")));
    }
  }

  @Test
  void kafkaHasEachMessageOnceUnderTheKeyOfItsOriginAndTopic() throws Exception {
    try (KafkaDestination kafka = KafkaDestination.start(root.resolve("kafka"))) {
      assertThat(assertForwardsMessagesOnce(kafka, kafka::records))
          .extracting(Stored::key)
          .containsOnly(network.node(0).id() + "/stock.eu");
    }
  }

  /**
   * Of 50 small transactions and the given ones in their middle, only the small ones arrive, also
   * if the others exceed the limit of rejections in a row.
   */
  private void assertRejects(Destination destination, int... sizes) throws Exception {
    List<Entry> accepted = new ArrayList<>(submit(0, 25));
    List<String> tooLarge = new ArrayList<>();
    for (int size : sizes) {
      tooLarge.add(client.submit(new byte[size]).toCompletableFuture().get().hash());
    }
    accepted.addAll(submit(25, 50));
    Program sink =
        Program.sink(
            root,
            network.node(0).dataFolder(),
            destination,
            "on-failure: reject\nmax-attempts: 2\n");
    started.add(sink);

    await()
        .atMost(90, TimeUnit.SECONDS)
        .until(() -> sink.output().contains("rejected transaction"));
    awaitAll(accepted, destination);
    for (String hash : tooLarge) {
      assertThat(sink.output()).contains("rejected transaction " + hash);
    }
  }

  @Test
  void natsRejectsWhatItsHeadersMakeTooLargeForTheServerOrTheStream() throws Exception {
    try (NatsDestination nats = NatsDestination.start(root.resolve("nats"))) {
      int stream = NatsDestination.MAX_MESSAGE_BYTES;
      assertRejects(nats, stream, stream + 1, stream + 2, stream + 3, 1 << 20);
    }
  }

  @Test
  void kafkaRejectsWhatIsTooLargeForTheTopic() throws Exception {
    try (KafkaDestination kafka = KafkaDestination.start(root.resolve("kafka"))) {
      assertRejects(kafka, 1 << 20, (1 << 20) - 1, (1 << 20) - 2, (1 << 20) - 3);
    }
  }

  @Test
  void webhookThatIsGoneEndsTheSinkAfterOneRequest() throws Exception {
    AtomicInteger calls = new AtomicInteger();
    try (WebhookDestination webhook =
        new WebhookDestination(() -> calls.incrementAndGet() == 1 ? 410 : 200)) {
      submit(0, 2);

      assertThat(sink(webhook).exitCode()).isEqualTo(69);
      assertThat(calls).hasValue(1);
    }
  }

  @Test
  void mistakeThatALibraryFindsEndsTheSinkWithItsLineAndWithoutThePassword() throws Exception {
    Path file =
        Files.writeString(
            root.resolve("sink.yaml"),
            """
            subscriber: a
            nats:
              subject: b
              properties: {servers: 'x://u:hunter2@127.0.0.1'}
            """);
    Program sink = Program.java(root.resolve("sink.log"), Main.class.getName(), file.toString());
    started.add(sink);

    assertThat(sink.exitCode()).isEqualTo(78);
    assertThat(sink.output())
        .contains("sink.yaml:4: nats.properties", "***@127.0.0.1")
        .doesNotContain("hunter2");
  }

  @Test
  void jarRunsByItselfAndReportsAMissingConfiguration() throws Exception {
    Path jar = Path.of("target/sorcha-peer-sinks-" + PeerNode.VERSION + ".jar");
    assumeTrue(Files.exists(jar), jar + " is made by Maven's phase 'package'");
    Command.Ended sink = Command.of(Command.JAVA, "-jar", jar, "sink.yaml").run();

    assertThat(sink.output()).contains("sink.yaml: no such file");
    assertThat(sink.exitCode()).isEqualTo(78);
  }
}
