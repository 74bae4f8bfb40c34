package dev.sorcha.peer.api.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.api.ApiTestNode;
import dev.sorcha.peer.api.RawHttp;
import dev.sorcha.peer.api.service.BodyMemory;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.Delivery;
import dev.sorcha.peer.store.delivery.Rejection;
import dev.sorcha.peer.store.delivery.RejectionRows;
import dev.sorcha.peer.support.ApiClient;
import java.io.IOException;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Tests how an operator looks at transactions, moves a subscriber and retries what it rejected. */
@Timeout(value = 60, unit = TimeUnit.SECONDS)
@Tag("system")
final class ReplayIT {

  private static final String BILLING = "/subscribers/billing";
  private static final String STREAM =
      "/transactions/stream?subscriber=billing&after=0&bodies=true";

  @AutoClose private final ApiTestNode node = new ApiTestNode();
  private final String token = node.apis.token();
  private final HttpApi api = node.apis.http(new BodyMemory(10 << 20));

  @BeforeEach
  void deliverOrders() {
    for (int order = 1; order <= 3; order++) {
      node.deliver(("order " + order).getBytes(UTF_8));
    }
  }

  private byte[] send(String method, String path, String body) throws Exception {
    ApiClient client = ApiClient.at(api.uri() + "/api/v1").withToken(token);
    var request = client.request(path).method(method, BodyPublishers.ofString(body));
    return client.send(request, BodyHandlers.ofByteArray()).body();
  }

  private JsonNode get(String path) throws Exception {
    return JsonMapper.shared().readTree(send("GET", path, ""));
  }

  private JsonNode post(String path, String body) throws Exception {
    return JsonMapper.shared().readTree(send("POST", path, body.replace('\'', '"')));
  }

  private RawHttp stream(String route) throws IOException {
    RawHttp stream = node.apis.begin(api, token, "GET /api/v1" + route + " HTTP/1.0");
    stream.lineFrom(":");
    return stream;
  }

  private static List<String> read(RawHttp stream, int count) {
    return Stream.generate(() -> stream.lineFrom("data: ").substring(6))
        .limit(count)
        .map(data -> JsonMapper.shared().readTree(data))
        .map(row -> row.path("text").asString("") + (row.has("retry") ? " again" : ""))
        .toList();
  }

  private List<String> list(String query) throws Exception {
    return get("/transactions?bodies=true&" + query)
        .path("transactions")
        .findValuesAsString("text");
  }

  private JsonNode billing() throws Exception {
    return get("/subscribers").at("/subscribers/0");
  }

  private static String hashOf(String text) {
    return TxId.hash(text.getBytes(UTF_8)).hex();
  }

  /** Returns a time after the three orders and no later than the next transaction. */
  private long laterMillis() {
    await()
        .pollInterval(Duration.ofMillis(1))
        .until(() -> System.currentTimeMillis() > node.receivedAt(3));
    return node.receivedAt(node.deliver("order 4".getBytes(UTF_8)));
  }

  @Test
  void transactionsAreListedByCountTimeAndPrefix() throws Exception {
    long later = laterMillis();

    assertThat(list("last=2")).containsExactly("order 3", "order 4");
    assertThat(list("last=9")).hasSize(4);
    assertThat(list("since=" + later)).containsExactly("order 4");
    assertThat(list("after=1&limit=1")).containsExactly("order 2");
    assertThat(list("prefix=" + hashOf("order 2").substring(0, 7))).containsExactly("order 2");
    assertThat(list("prefix=" + hashOf("order 2"))).containsExactly("order 2");
    assertThat(list("prefix=000000")).isEmpty();
    assertThat(get("/transactions?prefix=abc").path("code").asString()).isEqualTo("BAD_HASH");
    assertThat(get("/transactions?last=1&since=1").path("code").asString())
        .isEqualTo("BAD_PARAMETER");
    try (RawHttp stream = stream("/transactions/stream?bodies=true&since=" + later)) {
      assertThat(read(stream, 1)).containsExactly("order 4");
    }
  }

  @Test
  void bodyIsCutBetweenCharactersAndBinaryIsBase64() throws Exception {
    node.deliver("東京".getBytes(UTF_8));
    node.deliver(new byte[] {-1, 0});

    JsonNode rows = get("/transactions?last=2&bodyBytes=4").path("transactions");

    assertThat(rows.get(0).toString()).contains("\"text\":\"東\"", "\"truncated\":true");
    assertThat(rows.get(1).toString()).contains("\"data\":\"/wA=\"").doesNotContain("truncated");
    assertThat(get("/transactions").toString()).doesNotContain("text", "data");
  }

  @Test
  void stuckItemIsShownSkippedAndRetriedAfterItWasPruned() throws Exception {
    try (RawHttp stuck = stream(STREAM)) {
      read(stuck, 3);
      post(BILLING + "/ack", "{'sequence':1}");
      post(BILLING + "/failures", "{'sequence':2,'error':'unknown article'}");
      assertThat(billing().at("/next/hash").asString()).isEqualTo(hashOf("order 2"));
      assertThat(billing().at("/failure/error").asString()).isEqualTo("unknown article");

      assertThat(post(BILLING + "/skip", "{'sequence':2}").path("sequence").asLong()).isEqualTo(2);

      assertThat(stuck.lineFrom("event: ")).isEqualTo("event: moved");
    }
    assertThat(post(BILLING + "/skip", "{'sequence':2}").path("code").asString())
        .isEqualTo("NOT_FOUND");
    assertThat(
            post(BILLING + "/failures", "{'sequence':2,'error':'x'}").path("pending").asBoolean())
        .isFalse();
    node.pruneBefore(3);
    assertThat(get(BILLING + "/rejections").at("/rejections/0").toString())
        .contains("skipped by an operator: unknown article", "\"text\":\"order 2\"");
    assertThat(list("prefix=" + hashOf("order 2").substring(0, 8))).containsExactly("order 2");

    try (RawHttp fixed = stream(STREAM)) {
      assertThat(read(fixed, 1)).containsExactly("order 3");
      post(BILLING + "/rejections/retry", "{'all':true}");
      assertThat(read(fixed, 1)).containsExactly("order 2 again");
      post(BILLING + "/ack", "{'sequence':3}");
      assertThat(billing().path("retrying").asInt())
          .as("a later acknowledgement is not enough")
          .isEqualTo(1);
      post(BILLING + "/ack", "{'sequence':2}");
    }
    assertThat(billing().toString())
        .contains("\"acknowledged\":3", "\"rejected\":0", "\"retrying\":0");
  }

  @Test
  void skippedItemIsNamedUntilTheApplicationShowsProgress() throws Exception {
    try (RawHttp hanging = stream(STREAM)) {
      var _ = read(hanging, 1);

      long skipped = post(BILLING + "/skip", "{}").required("sequence").asLong();
      assertThat(billing().path("skipped").asLong()).isEqualTo(skipped);
    }
    try (RawHttp restarted = stream(STREAM)) {
      assertThat(read(restarted, 1)).containsExactly("order 2");
      post(BILLING + "/ack", "{'sequence':2}");
      assertThat(billing().path("skipped").asLong()).isZero();
    }
  }

  @Test
  void retryThatFailsAgainStaysRejectedAndOneThatSucceedsWithdrawsTheVerdict() throws Exception {
    String verdict = "{'hash':'" + hashOf("order 1") + "','accepted':false,'reason':'%s'}";
    try (RawHttp stream = stream(STREAM)) {
      read(stream, 3);
      post(BILLING + "/verdicts", verdict.formatted("first"));
      post(BILLING + "/ack", "{'sequence':3}");

      post(BILLING + "/rejections/retry", "{'positions':[1]}");
      assertThat(read(stream, 1)).containsExactly("order 1 again");
      post(BILLING + "/verdicts", verdict.formatted("second"));
      post(BILLING + "/ack", "{'sequence':1}");
      assertThat(get(BILLING + "/rejections").at("/rejections/0").toString())
          .contains("\"reason\":\"second\"", "\"retrying\":false");

      post(BILLING + "/rejections/retry", "{'positions':[1]}");
      read(stream, 1);
      post(BILLING + "/ack", "{'sequence':1}");
    }
    assertThat(get(BILLING + "/rejections").path("rejections")).isEmpty();
    assertThat(node.services().verdicts().of(TxId.parse(hashOf("order 1")))).isEmpty();
  }

  @Test
  void retryWaitsUntilTheCursorHasPassedItsItem() throws Exception {
    stream(STREAM).close();
    post(BILLING + "/rejections", "{'position':3}");
    post(BILLING + "/rejections/retry", "{'all':true}");

    try (RawHttp stream = stream(STREAM)) {
      assertThat(read(stream, 3)).containsExactly("order 1", "order 2", "order 3");
      post(BILLING + "/ack", "{'sequence':3}");
      assertThat(read(stream, 1)).containsExactly("order 3 again");
    }
  }

  @Test
  void unacknowledgedRetryComesAgainOnTheNextStream() throws Exception {
    stream(STREAM).close();
    post(BILLING + "/skip", "");
    post(BILLING + "/rejections/retry", "{'all':true}");

    for (int attempt = 0; attempt < 2; attempt++) {
      try (RawHttp stream = stream(STREAM)) {
        assertThat(read(stream, 2)).containsExactly("order 1 again", "order 2");
      }
    }
  }

  @Test
  void rewindEndsTheStreamAndALateAcknowledgementDoesNotUndoIt() throws Exception {
    long later = laterMillis();
    try (RawHttp stream = stream(STREAM)) {
      read(stream, 4);
      post(BILLING + "/ack", "{'sequence':4}");

      assertThat(post(BILLING + "/move", "{'since':" + later + "}").path("behind").asLong())
          .isEqualTo(1);

      assertThat(stream.lineFrom("event: ")).isEqualTo("event: moved");
      assertThat(post(BILLING + "/ack", "{'sequence':4}").path("code").asString())
          .isEqualTo("NOT_SENT");
    }
    try (RawHttp stream = stream(STREAM)) {
      assertThat(read(stream, 1)).containsExactly("order 4");
    }
    assertThat(
            post(BILLING + "/move", "{'since':" + (later + 3_600_000) + "}")
                .path("detail")
                .asString())
        .contains("future");
    assertThat(post(BILLING + "/move", "{'to':'newest'}").path("behind").asLong()).isZero();
    assertThat(post(BILLING + "/move", "{'after':99999999999}").path("code").asString())
        .isEqualTo("CURSOR_AHEAD");
    assertThat(post(BILLING + "/move", "{}").path("code").asString()).isEqualTo("BAD_PARAMETER");
  }

  @ParameterizedTest
  @ValueSource(strings = {"{'to':'oldest'}", "{'since':1}"})
  void rewindBeyondTheOldestReportsWhatWasPrunedAndDoesNotSuspend(String move) throws Exception {
    stream("/transactions/stream?subscriber=billing&after=newest").close();
    node.pruneBefore(3);

    assertThat(post(BILLING + "/move", move).toString())
        .contains("\"previous\":3", "\"pruned\":true", "has pruned earlier items");

    try (RawHttp stream = stream(STREAM)) {
      assertThat(stream.lineFrom("data: "))
          .contains("\"text\":\"order 3\"", "\"cause\":\"pruned\"");
    }
  }

  @Test
  void sharedSubscriberSkipsTheFailingItemAloneAndRetriesIt() throws Exception {
    try (RawHttp worker = stream(STREAM + "&shared=true")) {
      read(worker, 3);
      post(BILLING + "/failures", "{'sequence':2,'error':'unknown article'}");

      assertThat(post(BILLING + "/skip", "").path("sequence").asLong()).isEqualTo(2);
      assertThat(billing().path("behind").asLong()).isEqualTo(2);

      post(BILLING + "/rejections/retry", "{'all':true}");
      assertThat(read(worker, 1)).containsExactly("order 2 again");
      post(BILLING + "/release", "{'sequences':[2],'delayMillis':1}");
      assertThat(read(worker, 1)).containsExactly("order 2 again");
      post(BILLING + "/ack", "{'sequences':[2]}");
    }
    assertThat(billing().toString()).contains("\"behind\":2", "\"rejected\":0", "\"retrying\":0");
  }

  @Test
  void verdictWithoutRoomIsCounted() throws Exception {
    stream(STREAM).close();
    var large =
        new Delivery(
            99, new TxId(1, 0, 0, 0), RejectionRows.MAX_BYTES, Instant.EPOCH, Optional.empty());
    node.store
        .rejections()
        .add(
            new Rejection("billing", large, new byte[0], Optional.empty(), "", 1, false),
            List.of(),
            Rejection.Cause.SET_ASIDE)
        .join();

    JsonNode judged =
        post(
            BILLING + "/verdicts?gaveUp=true",
            "{'hash':'" + hashOf("order 1") + "','accepted':false}");

    assertThat(judged.path("rejected").asBoolean()).isTrue();
    assertThat(billing().path("rejectedWithoutCopy").asInt()).isEqualTo(1);

    post(BILLING + "/rejections/discard", "{'positions':[1],'withoutCopy':2}");
    assertThat(billing().path("rejectedWithoutCopy").asInt()).as("another sum").isEqualTo(1);
    post(BILLING + "/rejections/discard", "{'positions':[1],'withoutCopy':1}");
    assertThat(billing().path("rejectedWithoutCopy").asInt()).isZero();
  }

  @Test
  void largeRejectedTransactionOutlastsPruning() throws Exception {
    String large = "0123456789".repeat(250_000);
    long sequence = node.deliver(large.getBytes(UTF_8));
    node.deliver("newest".getBytes(UTF_8));
    stream("/transactions/stream?subscriber=billing").close();
    post(BILLING + "/rejections", "{'position':" + sequence + "}");

    node.pruneBefore(sequence + 1);

    assertThat(send("GET", "/transactions/" + hashOf(large), "")).isEqualTo(large.getBytes(UTF_8));
    post(BILLING + "/rejections/discard", "{'all':true}");
    assertThat(get("/transactions/" + hashOf(large)).path("code").asString())
        .isEqualTo("NOT_FOUND");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "&shared=true"})
  void discardTakesARetryBackFromItsStream(String sharing) throws Exception {
    stream(STREAM).close();
    post(BILLING + "/skip", "");
    post(BILLING + "/rejections/retry", "{'all':true}");
    try (RawHttp stream = stream(STREAM + sharing)) {
      assertThat(read(stream, 3)).containsExactly("order 1 again", "order 2", "order 3");

      post(BILLING + "/rejections/discard", "{'positions':[1]}");

      assertThat(billing().path("streaming").asBoolean()).isFalse();
      assertThat(stream.lineFrom("event: ")).isEqualTo("event: moved");
    }
    try (RawHttp stream = stream(STREAM + sharing)) {
      assertThat(read(stream, 2)).containsExactly("order 2", "order 3");
    }
  }

  @Test
  void retryHoldsASubscriberUpOnlyAfterTheItemsThatWereSentBeforeIt() throws Exception {
    stream(STREAM).close();
    post(BILLING + "/skip", "");
    try (RawHttp stream = stream(STREAM)) {
      read(stream, 2);
      post(BILLING + "/rejections/retry", "{'all':true}");
      assertThat(read(stream, 1)).containsExactly("order 1 again");
      node.deliver("order 4".getBytes(UTF_8));

      assertThat(billing().at("/next/sequence").asLong()).isEqualTo(2);
      post(BILLING + "/ack", "{'sequence':3}");
      assertThat(billing().at("/next/sequence").asLong()).isEqualTo(1);
    }
  }

  @Test
  void attemptsOfASharedSubscriberAreCountedForEachItem() throws Exception {
    try (RawHttp worker = stream(STREAM + "&shared=true")) {
      read(worker, 3);
      for (int sequence : List.of(2, 3, 2, 3, 2, 3, 3)) {
        post(BILLING + "/failures", "{'sequence':" + sequence + ",'error':'unknown article'}");
      }

      assertThat(billing().path("failure").toString()).contains("\"sequence\":2", "\"attempts\":3");
      post(BILLING + "/ack", "{'sequences':[2]}");
      assertThat(billing().path("failure").toString()).contains("\"sequence\":3", "\"attempts\":4");
    }
  }

  @Test
  void pageOfRejectionsNamesThePositionsOfAll() throws Exception {
    stream(STREAM).close();
    post(BILLING + "/rejections", "{'position':3}");
    post(BILLING + "/rejections", "{'position':1}");

    assertThat(get(BILLING + "/rejections?after=3&positions=true").path("positions"))
        .map(JsonNode::asLong)
        .containsExactly(1L, 3L);
    assertThat(get(BILLING + "/rejections").has("positions")).isFalse();
  }
}
