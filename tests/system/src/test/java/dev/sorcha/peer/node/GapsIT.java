package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.api.Bearer;
import dev.sorcha.peer.api.service.reading.GapException;
import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.base.facts.Gap;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.node.engine.Storage;
import dev.sorcha.peer.store.Delivery;
import dev.sorcha.peer.store.RepairConfig;
import dev.sorcha.peer.store.backup.Backup;
import dev.sorcha.peer.store.backup.Restore;
import dev.sorcha.peer.store.engine.TransactionStore;
import dev.sorcha.peer.support.ApiClient;
import dev.sorcha.peer.wire.node.v1.NodeServiceGrpc;
import dev.sorcha.peer.wire.node.v1.Sharing;
import dev.sorcha.peer.wire.node.v1.SubscribeRequest;
import dev.sorcha.peer.wire.node.v1.SubscribeResponse;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Whatever a reader of a real node misses reaches it as a gap or a refusal. */
@Timeout(120)
@Tag("system")
final class GapsIT {

  private static final String LOST = "{\"after\":2,\"through\":5000,\"cause\":\"lost\"}";
  private static final String DAMAGED = "{\"after\":1,\"through\":2,\"cause\":\"damaged\"}";

  @TempDir Path root;
  private final List<ManagedChannel> channels = new ArrayList<>();
  private Nodes nodes;
  private PeerNode node;
  private Path folder;

  /** A node with the sequences 1 and 2. */
  @BeforeEach
  void open() throws Exception {
    nodes = new Nodes(root);
    start("alder");
    submit("one");
    submit("two");
  }

  @AfterEach
  void close() {
    channels.forEach(ManagedChannel::shutdownNow);
    node.close();
    nodes.close();
  }

  private void start(String name) throws Exception {
    folder = root.resolve(name);
    node = nodes.start(nodes.settings(name).with(changes -> changes.localListeners = true));
  }

  private static Transaction transaction(String text) {
    return Transaction.of(text.getBytes(StandardCharsets.UTF_8));
  }

  private long submit(String text) {
    return ((Report.Accepted) Nodes.submit(node, transaction(text))).sequence();
  }

  /** Restarts with a mark that says that the log once went up to 5000, and adds 5001. */
  private void loseSequences() throws Exception {
    node.close();
    Files.writeString(folder.resolve("sequence.mark"), String.format(Locale.ROOT, "%019d\n", 5000));
    start("alder");
    assertThat(submit("after the loss")).isEqualTo(5001);
  }

  private ApiClient client() throws IOException {
    return ApiClient.ofNode(node.api().orElseThrow(), folder);
  }

  private HttpResponse<String> get(String path) throws Exception {
    return client().get(path);
  }

  private void post(String path, String json) throws Exception {
    assertThat(client().post(path, json).statusCode()).isEqualTo(200);
  }

  private Stream<String> lines(String query) throws Exception {
    return client().get("/transactions/stream?" + query, BodyHandlers.ofLines()).body();
  }

  /** Returns the data of the first events of a stream. */
  private List<JsonNode> events(String query, int count) throws Exception {
    try (Stream<String> lines = lines(query)) {
      return lines
          .filter(line -> line.startsWith("data: "))
          .limit(count)
          .map(line -> JsonMapper.shared().readTree(line.substring("data: ".length())))
          .toList();
    }
  }

  private NodeServiceGrpc.NodeServiceBlockingStub grpc() throws IOException {
    channels.add(
        Grpc.newChannelBuilderForAddress(
                "127.0.0.1", node.apiGrpcPort().orElseThrow(), InsecureChannelCredentials.create())
            .build());
    return NodeServiceGrpc.newBlockingStub(channels.getLast())
        .withInterceptors(Bearer.of(ApiClient.token(folder)));
  }

  private static List<Long> sequences(List<JsonNode> events) {
    return events.stream().map(event -> event.path("sequence").asLong(0)).toList();
  }

  @Test
  void readerWithItsOwnCursorGetsWhatIsIntactAndLearnsWhereToContinue() throws Exception {
    loseSequences();

    List<JsonNode> events = events("after=0", 3);
    assertThat(sequences(events)).containsExactly(1L, 2L, 0L);
    assertThat(events.getLast().toString())
        .contains("\"code\":\"CURSOR_TOO_OLD\"", "\"gap\":" + LOST, "\"resumeAfter\":5000");
    assertThat(sequences(events("after=5000", 1))).containsExactly(5001L);

    assertThat(get("/transactions/batch?after=0").body()).contains("two").doesNotContain("loss");
    assertThat(get("/transactions/batch?after=2").statusCode()).isEqualTo(410);
    assertThat(get("/transactions/batch?after=2").body()).contains(LOST);

    assertThat(Nodes.deliveriesAfter(node, 0, 10, Duration.ZERO))
        .extracting(Delivery::sequence)
        .containsExactly(1L, 2L);
    assertThatExceptionOfType(GapException.class)
        .isThrownBy(() -> Nodes.deliveriesAfter(node, 2, 10, Duration.ZERO))
        .satisfies(e -> assertThat(e.gap()).isEqualTo(new Gap(2, 5000, Gap.Cause.LOST)));
  }

  @Test
  void subscribersAreSuspendedAtTheGapAndGetItAgainWithTheNextDelivery() throws Exception {
    loseSequences();

    for (String query : List.of("billing&after=0", "audit&after=0&shared=true")) {
      String name = query.substring(0, query.indexOf('&'));
      assertThat(events("subscriber=" + query, 3).getLast().toString())
          .contains("SUBSCRIBER_SUSPENDED", LOST);
      assertThat(get("/transactions/stream?subscriber=" + query).statusCode()).isEqualTo(409);

      post("/subscribers/" + name + "/resume", "");

      List<JsonNode> events = events("subscriber=" + query, 3);
      assertThat(sequences(events)).containsExactly(1L, 2L, 5001L);
      assertThat(events).extracting(it -> it.path("gap").toString()).containsExactly("", "", LOST);
    }
    assertThat(get("/subscribers").body()).contains("\"behind\":3");
    await()
        .atMost(Nodes.SOON)
        .untilAsserted(() ->
            assertThat(get("/health").body()).contains("delivery.gap", "sequences 3 to 5000"));
  }

  /** Adds sequence 3, and damages the bytes of 2 so that only a read of them reveals it. */
  private void damageUnnoticed() throws Exception {
    submit("three");
    damageUnnoticed("two");
  }

  private void damageUnnoticed(String text) throws Exception {
    node.close();
    // The restart empties the caches.
    List<TransactionStore> opened = new ArrayList<>();
    Storage.Factory recording =
        (dataDir, queueFile, config, sink, committed) -> {
          RepairConfig quick = new RepairConfig(1L << 30, Duration.ofHours(1), Duration.ZERO);
          opened.add(
              TransactionStore.open(dataDir, queueFile, config.withRepair(quick), sink, committed));
          return opened.getFirst();
        };
    NodeSettings settings = nodes.settings("alder").with(changes -> changes.localListeners = true);
    node = Assemblies.withStore(settings, StartupLog.SILENT, recording).start();
    await().atMost(Nodes.SOON).until(() -> opened.getFirst().scrubPasses() > 0);
    Path segment = folder.resolve("tx_queue.db.log/0000000000000000001.log");
    int place = Files.readString(segment, StandardCharsets.ISO_8859_1).indexOf(text);
    try (FileChannel file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
      file.write(ByteBuffer.wrap(new byte[] {'T'}), place);
    }
  }

  @Test
  void subscriberOfMessagesIsToldThatDamageHasSuspendedIt() throws Exception {
    client().post("/topics/orders/messages", "seventeen");
    await().atMost(Nodes.SOON).until(() -> get("/messages?after=0").body().contains("seventeen"));
    damageUnnoticed("seventeen");
    String stream = "/messages/stream?topics=orders&subscriber=billing&after=0";

    // The first stream finds the damage, and the second is refused.
    for (int i = 0; i < 2; i++) {
      assertThat(get(stream).body())
          .contains("SUBSCRIBER_SUSPENDED", "\"cause\":\"damaged\"")
          .doesNotContain("pruned");
    }
  }

  @Test
  void damageFoundWhileAGrpcStreamReadsTheBytesSuspendsItsWorkers() throws Exception {
    damageUnnoticed();
    SubscribeRequest request =
        SubscribeRequest.newBuilder()
            .setSubscriber("billing")
            .setAfter(1)
            .setShared(Sharing.getDefaultInstance())
            .build();

    assertThatExceptionOfType(StatusRuntimeException.class)
        .isThrownBy(grpc().subscribe(request)::next)
        .withMessageContaining("SUBSCRIBER_SUSPENDED")
        .satisfies(e -> assertThat(String.valueOf(e.getTrailers())).contains(DAMAGED));

    post("/subscribers/billing/resume", "");
    SubscribeResponse next = grpc().subscribe(request).next();
    assertThat(next.getSequence()).isEqualTo(3);
    assertThat(next.getGap().getCause()).isEqualTo("damaged");
  }

  @Test
  void damagedRecordStopsReadersUntilAResubmissionRepairsIt() throws Exception {
    damageUnnoticed();

    assertThat(get("/transactions/batch?after=0").body()).endsWith("one");
    assertThat(get("/transactions/batch?after=1").body()).contains("CURSOR_TOO_OLD", DAMAGED);
    assertThat(events("after=0", 2).getLast().toString()).contains(DAMAGED, "\"resumeAfter\":2");
    assertThat(sequences(events("after=2", 1))).containsExactly(3L);
    assertThat(events("subscriber=billing&after=0", 2).getLast().toString())
        .contains("SUBSCRIBER_SUSPENDED", DAMAGED);

    assertThat(submit("two")).isEqualTo(2);

    post("/subscribers/billing/resume", "");
    assertThat(sequences(events("subscriber=billing", 3))).containsExactly(1L, 2L, 3L);
    assertThat(get("/transactions/batch?after=0").body()).contains("one", "two", "three");
  }

  @Test
  void dismissalOfAnotherCauseDismissesNothing() throws Exception {
    loseSequences();
    String request = "{\"code\":\"delivery.gap\",\"cause\":\"%s\"}";
    String cause = new Gap(2, 5000, Gap.Cause.LOST).describe();
    await().atMost(Nodes.SOON).until(() -> get("/health").body().contains('"' + cause + '"'));

    assertThat(client().post("/health/dismiss", request.formatted("an earlier gap")).body())
        .contains("\"dismissed\":false");
    assertThat(client().post("/health/dismiss", request.formatted(cause)).body())
        .contains("\"dismissed\":true");
  }

  @Test
  void grpcStreamEndsWithTheGapInATrailer() throws Exception {
    loseSequences();
    var client = grpc();
    SubscribeRequest request =
        SubscribeRequest.newBuilder().setSubscriber("billing").setAfter(2).build();
    Iterator<SubscribeResponse> stopped = client.subscribe(request);
    assertThatExceptionOfType(StatusRuntimeException.class)
        .isThrownBy(stopped::next)
        .satisfies(e -> assertThat(String.valueOf(e.getTrailers())).contains(LOST));

    post("/subscribers/billing/resume", "");

    assertThat(client.subscribe(request).next().getGap().getCause()).isEqualTo("lost");
  }

  @Test
  void cursorOfAnEarlierRestoreMissesNothingOfTheNextAndIsToldOfIt() throws Exception {
    Path backup = root.resolve("backup");
    Backup.write(folder, folder.resolve(TransactionStore.QUEUE_FILE), backup, _ -> {});
    long cursor = 0;
    for (String life : List.of("first", "second")) {
      node.close();
      Path restored = root.resolve(life);
      Restore.into(backup, restored, restored.resolve(TransactionStore.QUEUE_FILE), _ -> {});
      start(life);
      long next = submit(life);

      assertThat(next).isGreaterThan(cursor).isLessThan(1L << 53);
      HttpResponse<String> page = get("/transactions/batch?after=" + Math.max(2, cursor));
      assertThat(page.body()).endsWith(life);
      assertThat(page.headers().firstValue("Sorcha-Gap").orElseThrow()).contains("restored");
      cursor = next;
    }
    // A page ends before a gap, so that the next one can report it.
    assertThat(get("/transactions/batch?after=0").body()).endsWith("two");
  }

  @Test
  void cursorWithTheHashOfAnotherHistoryIsRefused() throws Exception {
    for (String route : List.of("batch", "stream", "export")) {
      String path = "/transactions/" + route + "?after=1&afterHash=";

      assertThat(get(path + transaction("other").id().hex()).body()).contains("CURSOR_AHEAD");
    }
    assertThat(get("/transactions/batch?after=1&afterHash=" + transaction("one").id().hex()).body())
        .endsWith("two");
  }

  @Test
  void streamWithoutACursorBeginsWithAnId() throws Exception {
    try (Stream<String> lines = lines("")) {
      assertThat(lines.limit(2)).containsExactly("id: 2", "");
    }
  }

  @Test
  void onlyOpenTransactionsOfASharedSubscriberComeAgainAfterRestarts() throws Exception {
    submit("three");
    submit("four");
    String workers = "subscriber=billing&shared=true&after=0";
    events(workers, 4);
    post("/subscribers/billing/ack", "{\"sequences\":[2,4]}");

    node.close();
    start("alder");
    submit("five");
    assertThat(get("/subscribers").body()).contains("\"behind\":3");
    assertThat(sequences(events(workers, 3))).containsExactly(1L, 3L, 5L);
    post("/subscribers/billing/ack", "{\"sequences\":[1,5]}");

    node.close();
    start("alder");
    submit("six");
    assertThat(sequences(events(workers, 2))).containsExactly(3L, 6L);
  }
}
