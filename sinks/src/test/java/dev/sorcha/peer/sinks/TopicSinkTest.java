package dev.sorcha.peer.sinks;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.api.service.reading.StartPoint;
import dev.sorcha.peer.client.Delivery;
import dev.sorcha.peer.client.Message;
import dev.sorcha.peer.client.NamedSubscriber;
import dev.sorcha.peer.client.OutgoingMessage;
import dev.sorcha.peer.client.PeerClient;
import dev.sorcha.peer.client.PublishReceipt;
import dev.sorcha.peer.node.NodeServices;
import dev.sorcha.peer.support.ApiClient;
import dev.sorcha.peer.test.SinkNodes;
import dev.sorcha.peer.test.TestNetwork;
import dev.sorcha.peer.topics.envelope.Envelope;
import dev.sorcha.peer.topics.envelope.EnvelopeHeader;
import dev.sorcha.peer.topics.envelope.EnvelopeSigner;
import dev.sorcha.peer.topics.envelope.KnownSignatures;
import dev.sorcha.peer.topics.envelope.MessageBatch;
import dev.sorcha.peer.topics.envelope.MessageContent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** File sinks beside a real node that has messages. */
@Timeout(120)
@Tag("system")
final class TopicSinkTest {

  @RegisterExtension final TestNetwork network = TestNetwork.of(1).withApi();
  @TempDir Path root;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final List<Forwarder> started = new ArrayList<>();
  private PeerClient client;

  @BeforeEach
  void connect() throws IOException {
    client = PeerClient.builder().dataFolder(network.node(0).dataFolder()).build();
  }

  @AfterEach
  void stop() {
    started.forEach(Forwarder::stop);
    threads.close();
    client.close();
  }

  /** Restarts the first node without its index and bookmarks, so that it repeats all messages. */
  static void rebuildIndex(TestNetwork network) throws IOException {
    SinkNodes.running(network.node(0)).close();
    try (Stream<Path> files = Files.walk(network.node(0).dataFolder())) {
      List<Path> index =
          files.filter(it -> it.getFileName().toString().startsWith("topics.db")).toList();
      assertThat(index).isNotEmpty();
      for (Path file : index) {
        Files.delete(file);
      }
    }
    Path database = network.node(0).dataFolder().resolve("tx_queue.db");
    try (Connection on = DriverManager.getConnection("jdbc:sqlite:" + database);
        Statement statement = on.createStatement()) {
      statement.execute("UPDATE subscribers SET bookmark_sequence = NULL");
    } catch (SQLException e) {
      throw new IOException(e);
    }
    network.restart(0);
  }

  /** Starts a sink that writes to the folder with its name. */
  private Future<?> start(String name, String lines) throws Exception {
    return start(name, lines, UnaryOperator.identity());
  }

  private Future<?> start(String name, String lines, UnaryOperator<Sink.Opener> replacement)
      throws Exception {
    String text =
        "subscriber: %s\nfile: {folder: '%s'}\n%s".formatted(name, root.resolve(name), lines);
    Settings settings =
        new SettingsFile(Files.writeString(root.resolve("sink.yaml"), text)).read(Map.of());
    return start(settings, replacement.apply(settings.opener()));
  }

  private Future<?> start(Settings settings, Sink.Opener opener) throws Exception {
    Forwarder forwarder =
        new Forwarder(
            settings.reading(client, client.subscriber(settings.subscriberName())),
            settings.terms(),
            opener,
            settings.rejectionPolicy(client),
            Secrets.of(settings));
    started.add(forwarder);
    return threads.submit(() -> {
      forwarder.run();
      return null;
    });
  }

  @Test
  void sinkCanLetTheNodeCountTheRejectionsBeyondAnOriginsShare() throws Exception {
    for (int i = 0; i < 3; i++) {
      network.node(0).publish("scans", OutgoingMessage.of(new byte[8 << 20]));
    }
    String text = "subscriber: erp\ntopics: scans\ncount-excess-rejections: true";
    Settings settings =
        new SettingsFile(Files.writeString(root.resolve("sink.yaml"), text)).read(Map.of());
    NamedSubscriber erp = settings.reading(client, client.subscriber("erp")).startAfter(0);

    erp.consume(delivery -> erp.reject(delivery, "unusable").toCompletableFuture().get());

    var subscribers = NodeServices.of(SinkNodes.running(network.node(0))).subscriberControl();
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> subscribers.views().getFirst().rejectedWithoutCopy() == 1);
  }

  @Test
  void expiredMessageIsWrittenOnlyOnRequestAndThenWithItsDeadlineAndFlag() throws Exception {
    network
        .node(0)
        .publish(
            "stock", OutgoingMessage.of("5").withExpiry(Instant.ofEpochMilli(1_000_000_000_007L)));
    publish("stock", "4");
    var _ = start("valve", "topics: stock");
    var _ = start("erp", "topics: stock\non-expired: forward");

    assertThat(awaitLines("valve/messages", "4")).hasSize(1);
    assertThat(awaitLines("erp/messages", "4"))
        .satisfiesExactly(
            line ->
                assertThat(line.toString())
                    .contains("\"expiresAt\":1000000000007,\"expired\":true"),
            line -> assertThat(line.toString()).doesNotContain("expire"));
  }

  @Test
  void sinkThatStartsAtTheNewestLeavesTheStoredMessagesOut() throws Exception {
    publish("stock", "5");
    var _ = network.node(0).awaitMessages("stock", 1);
    var _ = start("news", "topics: stock\nafter: newest");
    await().until(() -> !client.subscribers().toCompletableFuture().join().isEmpty());
    publish("stock", "4");

    assertThat(awaitLines("news/messages", "4")).hasSize(1);
  }

  @Test
  void newBridgeToABrokerNeedsAStartButAKnownOneDoesNot() throws Exception {
    String text =
        "subscriber: mqtt\ntopics: stock\nmqtt: {url: 'mqtt://127.0.0.1', to-broker: out}";
    Settings settings =
        new SettingsFile(Files.writeString(root.resolve("sink.yaml"), text)).read(Map.of());
    Sink.Opener files =
        () -> new FileSink(root, "messages", 1_000, Optional.empty(), InstantSource.system());

    assertThatThrownBy(start(settings, files)::get).hasMessageContaining("after: missing");
    assertThat(client.subscribers().toCompletableFuture().join()).isEmpty();

    client.topic("stock").subscriber("mqtt").consume(_ -> {}).close();
    publish("stock", "5");
    var _ = start(settings, files);
    assertThat(awaitLines("messages", "5")).hasSize(1);
  }

  @Test
  void messageThatExpiresWhileAnotherIsReportedIsCountedAndNotLost() throws Exception {
    List.of("early", "past", "last").forEach(text -> publish("stock", text));
    List<String> stored = new CopyOnWriteArrayList<>();
    Sink sink =
        new Sink() {
          private boolean hasRejected;

          @Override
          public int maxBatchSize() {
            return Written.MAX;
          }

          @Override
          public boolean isTooLate(Delivery delivery) {
            String text = new String(delivery.bytes(), UTF_8);
            hasRejected |= text.equals("past");
            return hasRejected && !text.equals("last");
          }

          @Override
          public void write(List<Item> items, Written after) {
            // The first message may have come in a batch of its own, before the second one.
            items.stream()
                .map(it -> new String(it.bytes(), UTF_8))
                .forEach(text -> stored.add(hasRejected ? text : "in time"));
          }

          @Override
          public void close() {}
        };
    var _ = start("erp", "topics: stock", _ -> () -> sink);

    await().atMost(Duration.ofMinutes(1)).until(() -> stored.contains("last"));
    assertThat(stored).doesNotContain("early", "past");
    assertThat(rejections("erp").get("rejections")).isEmpty();
    var subscribers = NodeServices.of(SinkNodes.running(network.node(0))).subscriberControl();
    await().until(() -> subscribers.views().getFirst().expired() == 3 - stored.size());
  }

  @Test
  void rewindWritesTheMessagesAgain() throws Exception {
    network.node(0).publish("stock", "5");
    network.node(0).publish("stock", "4");
    var _ = start("replay", "topics: stock");
    awaitLines("replay/messages", "4");
    await().until(() -> client.subscribers().toCompletableFuture().join().getFirst().behind() == 0);

    NodeServices.of(SinkNodes.running(network.node(0)))
        .subscriberControl()
        .move("replay", new StartPoint.After(0, ""));
    network.node(0).publish("stock", "3");

    assertThat(awaitLines("replay/messages", "3"))
        .map(TopicSinkTest::text)
        .containsExactly("5", "4", "5", "4", "3");
  }

  @Test
  void rewindReachesASinkThatIsStoppedAndOutlastsARestartOfTheNode() throws Exception {
    publish("stock", "5");
    Future<?> first = start("replay", "topics: stock");
    awaitLines("replay/messages", "5");
    started.getFirst().stop();
    first.get();

    NodeServices.of(SinkNodes.running(network.node(0)))
        .subscriberControl()
        .move("replay", new StartPoint.After(0, ""));
    network.restart(0);
    publish("stock", "4");
    var _ = start("replay", "topics: stock");

    List<JsonNode> lines = awaitLines("replay/messages", "4");
    assertThat(lines).map(TopicSinkTest::text).containsExactly("5", "5", "4");
    assertThat(lines).map(it -> it.has("rewoundAt")).containsExactly(false, true, false);
  }

  @Test
  void retryAfterANewerMessageIsWrittenAsLate() throws Exception {
    var services = NodeServices.of(SinkNodes.running(network.node(0)));
    client.topic("stock").subscriber("erp").consume(_ -> {}).close();
    publish("stock", "5");
    publish("stock", "3");
    await().until(() -> services.subscriberControl().views().getFirst().behind() == 2);
    services.subscriberControl().skip("erp", OptionalLong.empty());
    var _ = start("erp", "topics: stock");
    awaitLines("erp/messages", "3");

    services.rejections().retry("erp", List.of());

    assertThat(awaitLines("erp/messages", "5").getLast().toString())
        .contains("\"retry\":true", "\"order\":\"late\"");
  }

  @Test
  void gapThatIsReportedEarlyIsWrittenWithTheNextMessage() throws Exception {
    publish("stock", "5");
    SinkNodes.running(network.node(0)).close();
    Files.writeString(
        network.node(0).dataFolder().resolve("sequence.mark"),
        String.format(Locale.ROOT, "%019d\n", 50_000));
    network.restart(0);
    publish("news", "after the loss");
    var _ = start("erp", "topics: stock");
    awaitLines("erp/messages", "5");
    await()
        .until(
            () -> client.subscribers().toCompletableFuture().join().getFirst(),
            it -> it.behind() == 0 && it.pendingGap().isPresent());

    publish("stock", "4");
    publish("stock", "3");

    assertThat(awaitLines("erp/messages", "3"))
        .map(it -> it.at("/gap/cause").asString(""))
        .containsExactly("", "lost", "");
  }

  /** Returns the lines of a file as soon as the last one has this payload. */
  private List<JsonNode> awaitLines(String file, String last) {
    return await()
        .atMost(Duration.ofMinutes(1))
        .ignoreExceptions()
        .until(
            () ->
                Files.readAllLines(root.resolve(file + "-00000001.jsonl")).stream()
                    .map(JsonMapper.shared()::readTree)
                    .toList(),
            lines -> !lines.isEmpty() && text(lines.getLast()).equals(last));
  }

  private static String text(JsonNode line) {
    return new String(Base64.getDecoder().decode(line.get("data").asString()), UTF_8);
  }

  private PublishReceipt publish(String topic, String text) {
    return client.topic(topic).publish(text).toCompletableFuture().join();
  }

  @Test
  void fileHasTheSelectedMessagesWithTheirOriginAndHeaders() throws Exception {
    String note = "\",\"data\":\"Köln \\ 😀";
    PublishReceipt receipt =
        client
            .topic("stock.eu")
            .publish(OutgoingMessage.of("5").withHeader("a-note", note))
            .toCompletableFuture()
            .join();
    publish("other", "unselected");
    publish("stock.eu", "5");
    publish("orders", "");

    var _ = start("sink", "topics: [orders, stock.*]");

    List<JsonNode> lines = awaitLines("sink/messages", "");
    assertThat(lines).map(TopicSinkTest::text).containsExactly("5", "5", "");
    JsonNode first = lines.getFirst();
    assertThat(first.propertyNames())
        .containsExactly(
            "position",
            "id",
            "topic",
            "origin",
            "keyStatus",
            "epoch",
            "number",
            "order",
            "publishedAt",
            "application",
            "envelope",
            "idempotencyKey",
            "requestIndex",
            "headers",
            "data");
    assertThat(first.at("/topic").asString()).isEqualTo("stock.eu");
    assertThat(first.at("/origin/id").asString()).isEqualTo(network.node(0).id());
    assertThat(first.at("/origin/standing").asString()).isEqualTo("unknown");
    assertThat(first.at("/epoch").asString()).isEqualTo(receipt.epoch());
    assertThat(first.at("/headers/a-note").asString()).isEqualTo(note);
  }

  @Test
  void rebuiltIndexRepeatsNothingInTheFile() throws Exception {
    List<String> texts =
        IntStream.rangeClosed(1, 2 * Written.MAX).mapToObj(Integer::toString).toList();
    var _ = start("sink", "topics: stock");
    texts.stream()
        .map(client.topic("stock")::publish)
        .toList()
        .forEach(it -> it.toCompletableFuture().join());
    awaitLines("sink/messages", texts.getLast());

    rebuildIndex(network);
    publish("stock", "last");

    List<JsonNode> lines = awaitLines("sink/messages", "last");
    assertThat(lines.subList(0, lines.size() - 1)).map(TopicSinkTest::text).isEqualTo(texts);
    assertThat(lines.getLast().get("position").asInt()).isGreaterThan(2 * texts.size());
  }

  @Test
  void restartedSinkFindsItsMessagesInTheFile() throws Exception {
    var message = Deliveries.message(1, Message.Order.NEXT, Map.of(), List.of());
    try (Sink sink =
        new FileSink(root, "messages", 1_000, Optional.empty(), InstantSource.system())) {
      sink.write(List.of(new Item(message, Optional.empty())), Written.NONE);
    }

    try (Sink sink =
        new FileSink(root, "messages", 1_000, Optional.empty(), InstantSource.system())) {
      assertThat(sink.written().orElseThrow().hasUnderItsSequence(message)).isTrue();
    }
  }

  @Test
  void sinkOfTransactionsWritesEnvelopesOnlyOnRequest() throws Exception {
    String envelope = publish("stock", "5").envelope();
    String plain = network.node(0).submit("plain".getBytes(UTF_8));

    var _ = start("all", "skip-envelopes: false");
    var _ = start("plain", "");

    assertThat(awaitLines("all/transactions", "plain"))
        .map(it -> it.get("hash").asString())
        .containsExactly(envelope, plain);
    assertThat(awaitLines("plain/transactions", "plain")).hasSize(1);
  }

  @Test
  void messageAfterNewerOnesIsRejectedUnlessTheSinkForwardsIt() throws Exception {
    KeyPairGenerator keys = KeyPairGenerator.getInstance("EC");
    keys.initialize(256);
    KeyPair key = keys.generateKeyPair();
    EnvelopeSigner origin = new EnvelopeSigner(key, new KnownSignatures());
    network.node(0).submit(envelope(origin, 1, "new"));
    network.node(0).submit(envelope(origin, 1, "old"));
    network.node(0).submit(envelope(origin, 2, "last"));

    var _ = start("careful", "topics: stock");
    var _ = start("marking", "topics: stock\non-late: forward");

    assertThat(awaitLines("careful/messages", "last"))
        .map(TopicSinkTest::text)
        .containsExactly("new", "last");
    assertThat(rejections("careful").at("/rejections/0/message/text").asString()).isEqualTo("old");
    assertThat(awaitLines("marking/messages", "last"))
        .map(it -> it.get("order").asString())
        .containsExactly("next", "reused", "next");
    assertThat(rejections("marking").get("rejections")).isEmpty();
  }

  private static byte[] envelope(EnvelopeSigner origin, long number, String text) {
    var header = new EnvelopeHeader("stock", 1, number, 0, 0, System.currentTimeMillis(), 0);
    var content = new MessageContent(ByteString.copyFromUtf8(text), Map.of());
    return Envelope.seal("", header, List.of(new MessageBatch("", "", List.of(content))), origin)
        .bytes();
  }

  private JsonNode rejections(String name) throws Exception {
    var node = network.node(0);
    ApiClient api = ApiClient.ofNode(node.api().orElseThrow(), node.dataFolder());
    return JsonMapper.shared().readTree(api.get("/subscribers/" + name + "/rejections").body());
  }

  @Test
  void sinkWritesOnlyTheMessagesOfItsOrigins() throws Exception {
    var hub = network.join();
    publish("prices", "1");
    hub.publish("prices", "250");

    var _ = start("all", "topics: prices");
    var _ = start("hub", "topics: prices\norigins: '" + hub.id() + "'");

    assertThat(awaitLines("all/messages", "250")).hasSize(2);
    assertThat(awaitLines("hub/messages", "250"))
        .map(it -> it.path("keyStatus").asString())
        .containsExactly("unknown");
    assertThatThrownBy(start("keys", "topics: prices\nvalid-keys-only: true")::get)
        .hasMessageContaining("open network");
  }
}
