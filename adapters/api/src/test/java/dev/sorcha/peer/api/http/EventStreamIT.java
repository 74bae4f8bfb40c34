package dev.sorcha.peer.api.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.api.ApiSamples;
import dev.sorcha.peer.api.ApiTestNode;
import dev.sorcha.peer.api.RawHttp;
import dev.sorcha.peer.api.listener.OpenStreams;
import dev.sorcha.peer.api.service.reading.DeliveryFeed;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.support.ApiClient;
import java.io.IOException;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(value = 120, unit = TimeUnit.SECONDS)
final class EventStreamIT {

  private static final Duration HEARTBEAT = Duration.ofMillis(100);

  /** Three times the documented limit, but less than the idle time of a stream. */
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

  @AutoClose private final ApiTestNode node = new ApiTestNode();
  private final List<RawHttp> clients = new ArrayList<>();
  private HttpApi api = node.apis.http(ApiTestNode.loopback(0), HEARTBEAT);

  @Test
  void sendsStoredThenNewTransactions() throws IOException {
    deliver(2);
    RawHttp stream = stream("?after=0");

    assertThat(stream.lineFrom("id:")).isEqualTo("id: 1");
    assertThat(stream.line()).isEqualTo("event: transaction");
    assertThat(stream.line())
        .isEqualTo(
            "data: {\"sequence\":1,\"hash\":\""
                + TxId.hash("tx 1".getBytes(UTF_8)).hex()
                + "\",\"size\":4,\"receivedAt\":"
                + node.receivedAt(1)
                + ",\"from\":\""
                + ApiSamples.OTHER.hex()
                + "\"}");
    assertThat(stream.lineFrom("id:")).isEqualTo("id: 2");
    deliver(1);
    assertThat(stream.lineFrom("id:")).isEqualTo("id: 3");
  }

  /** Otherwise the reader would miss all deliveries up to that sequence. */
  @Test
  void refusesACursorAheadOfTheNode() throws IOException {
    deliver(2);

    assertThat(refused("?after=3"))
        .startsWith("HTTP/1.1 410 ")
        .contains("CURSOR_AHEAD", "cursor: 3 (expected: <= 2)", "begin with after=0");
    assertThat(refused("?after=3&subscriber=new")).contains("CURSOR_AHEAD");
    assertThat(stream("?after=2").lineFrom(":")).isEqualTo(":");
  }

  /** An application may have seen transactions that the node lost in a power cut. */
  @Test
  void acceptsACursorFromBeforeAPowerLoss() throws IOException {
    deliver(2);
    api.close();
    try (ApiTestNode restarted = node.afterCrash(_ -> true)) {
      api = restarted.apis.http(ApiTestNode.loopback(0), HEARTBEAT);
      long highest = restarted.store.maxAssignedSequence();

      assertThat(highest).isGreaterThan(restarted.lastSequence());
      assertThat(stream("?after=" + highest).lineFrom(":")).isEqualTo(":");
      assertThat(refused("?after=" + (highest + 1))).contains("CURSOR_AHEAD");
    }
  }

  @Test
  void sendsSeveralBatches() throws Exception {
    int many = 2 * DeliveryFeed.MAX_ROWS + 10;
    deliver(many);
    ApiClient client = node.apis.client(api);

    try (Stream<String> lines =
        client.get("/api/v1/transactions/stream?after=0", BodyHandlers.ofLines()).body()) {
      assertThat(lines.filter(line -> line.startsWith("id:")).limit(many))
          .isEqualTo(IntStream.rangeClosed(1, many).mapToObj(i -> "id: " + i).toList());
    }
  }

  @Test
  void startsWithNewTransactionsWithoutACursor() throws IOException {
    deliver(5);
    RawHttp stream = stream("");
    stream.lineFrom(":");
    deliver(1);

    assertThat(stream.lineFrom("id:")).isEqualTo("id: 6");
  }

  @Test
  void resumesAfterTheLastEventId() throws IOException {
    deliver(9);
    RawHttp stream = stream("?after=2", "Last-Event-ID: 7");

    assertThat(stream.lineFrom("id:")).isEqualTo("id: 8");
  }

  @Test
  void sendsHeartbeatsWhileIdle() throws IOException {
    RawHttp stream = stream("?after=0");

    assertThat(stream.lineFrom(":")).isEqualTo(":");
    assertThat(stream.lineFrom(":")).isEqualTo(":");
  }

  @ParameterizedTest
  @ValueSource(strings = {"-1", "x", "", "1.5", "99999999999999999999"})
  void refusesAnInvalidCursor(String cursor) throws IOException {
    assertThat(refused("?after=" + cursor))
        .startsWith("HTTP/1.1 400 ")
        .contains("\"code\":\"BAD_CURSOR\"");
  }

  @Test
  void refusesACursorBeforeAGap() throws IOException {
    deliver(9);
    node.pruneBefore(5);

    assertThat(refused("?after=3"))
        .startsWith("HTTP/1.1 410 ")
        .contains("\"code\":\"CURSOR_TOO_OLD\"", "begin with after=4");
    assertThat(stream("?after=4").lineFrom("id:")).isEqualTo("id: 5");
  }

  @Test
  void prunedUnreadRowsEndTheStreamWithAReason() throws IOException {
    CompletableFuture<Void> pruned = new CompletableFuture<>();
    node.monitor.onHandedOver(pruned::join);
    deliver(1);
    RawHttp stream = stream("?after=0");
    assertThat(stream.lineFrom("event:")).isEqualTo("event: transaction");

    deliver(3);
    node.pruneBefore(3);
    pruned.complete(null);

    assertThat(stream.lineFrom("event:")).isEqualTo("event: lagged");
    assertThat(stream.line()).contains("\"code\":\"CURSOR_TOO_OLD\"");
  }

  @Test
  void detectsADisconnectedReader() throws IOException {
    RawHttp stream = stream("?after=0");
    stream.lineFrom(":");
    assertThat(api.streams()).isEqualTo(1);

    stream.vanish();

    await().atMost(ApiSamples.SOON).until(() -> api.streams() == 0);
  }

  @Test
  void refusesStreamsAboveTheLimit() throws IOException {
    for (int i = 0; i < OpenStreams.MAX; i++) {
      stream("?after=0").lineFrom(":");
    }

    assertThat(refused("?after=0"))
        .startsWith("HTTP/1.1 429 ")
        .contains("\"code\":\"TOO_MANY_STREAMS\"", "Retry-After");

    clients.getFirst().vanish();
    await().atMost(ApiSamples.SOON).until(() -> api.streams() < OpenStreams.MAX);
    stream("?after=0").lineFrom(":");
  }

  @Test
  void endsItsStreamsWhenItCloses() throws IOException {
    RawHttp idle = stream("?after=0");
    idle.lineFrom(":");
    long begun = System.nanoTime();

    api.close();

    assertThat(Duration.ofNanos(System.nanoTime() - begun)).isLessThan(CLOSE_TIMEOUT);
    assertThat(idle.rest()).endsWith("0\n");
  }

  private void deliver(int count) {
    long last = node.lastSequence();
    node.deliver(
        LongStream.rangeClosed(last + 1, last + count)
            .mapToObj(sequence -> ("tx " + sequence).getBytes(UTF_8))
            .toList());
  }

  private RawHttp stream(String query, String... headers) throws IOException {
    String line = "GET /api/v1/transactions/stream" + query + " HTTP/1.1";
    RawHttp client = node.apis.begin(api, node.apis.token(), line, headers);
    clients.add(client);
    assertThat(client.line()).startsWith("HTTP/1.1 200 ");
    assertThat(client.lineFrom("Content-Type")).contains("text/event-stream");
    return client;
  }

  private String refused(String query) throws IOException {
    return RawHttp.exchange(
        api.port(),
        "GET /api/v1/transactions/stream" + query + " HTTP/1.1",
        "Host: 127.0.0.1:" + api.port(),
        "Authorization: Bearer " + node.apis.token());
  }
}
