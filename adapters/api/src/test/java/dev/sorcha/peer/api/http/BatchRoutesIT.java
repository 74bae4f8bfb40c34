package dev.sorcha.peer.api.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.api.ApiTestNode;
import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.BodyMemory;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.support.ApiClient;
import java.io.ByteArrayOutputStream;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Tests the binary routes for many transactions at a time. */
@Timeout(value = 60, unit = TimeUnit.SECONDS)
@Tag("system")
final class BatchRoutesIT {

  private static final int LARGEST = 3 << 20;

  @AutoClose private final ApiTestNode node = new ApiTestNode();
  private final HttpApi api = node.apis.http(new BodyMemory(LARGEST));

  /** A transaction of an answer; without bytes if they were pruned. */
  private record Read(long sequence, String hash, String text) {}

  private ApiClient client() {
    return ApiClient.at(api.uri() + "/api/v1/transactions/batch").withToken(node.apis.token());
  }

  private HttpResponse<byte[]> get(String query) throws Exception {
    return client().get(query, BodyHandlers.ofByteArray());
  }

  private HttpResponse<byte[]> post(byte[] body, String... headers) throws Exception {
    ApiClient client = client().withHeaders(headers);
    return client.send(client.posting("", body), BodyHandlers.ofByteArray());
  }

  private static byte[] batch(String... bodies) {
    ByteArrayOutputStream batch = new ByteArrayOutputStream();
    for (String body : bodies) {
      byte[] bytes = body.getBytes(UTF_8);
      batch.writeBytes(ByteBuffer.allocate(4).putInt(bytes.length).array());
      batch.writeBytes(bytes);
    }
    return batch.toByteArray();
  }

  private static List<JsonNode> outcomes(HttpResponse<byte[]> answer) {
    assertThat(answer.statusCode()).isEqualTo(200);
    return new JsonMapper().readTree(answer.body()).valueStream().toList();
  }

  private static void assertProblem(HttpResponse<byte[]> answer, int status, String code) {
    assertThat(answer.statusCode()).isEqualTo(status);
    assertThat(new String(answer.body(), UTF_8)).contains("\"code\":\"" + code + "\"");
  }

  private List<Read> read(String query) throws Exception {
    HttpResponse<byte[]> answer = get(query);
    assertThat(answer.statusCode()).isEqualTo(200);
    assertThat(answer.headers().firstValue("Content-Type")).contains("application/octet-stream");
    return parse(answer.body());
  }

  private static List<Read> parse(byte[] body) {
    List<Read> all = new ArrayList<>();
    ByteBuffer rest = ByteBuffer.wrap(body);
    while (rest.hasRemaining()) {
      long sequence = rest.getLong();
      byte[] hash = new byte[32];
      rest.get(hash);
      byte[] bytes = new byte[rest.getInt()];
      rest.get(bytes);
      all.add(new Read(sequence, TxId.ofDigest(hash).hex(), new String(bytes, UTF_8)));
    }
    return all;
  }

  @Test
  void answersForEachTransactionInOrder() throws Exception {
    List<JsonNode> outcomes = outcomes(post(batch("one", "", "two", "one")));

    assertThat(outcomes).hasSize(4);
    assertThat(outcomes.get(0).toString())
        .isEqualTo(
            "{\"schema\":\"submit/v1\",\"hash\":\""
                + TxId.hash("one".getBytes(UTF_8)).hex()
                + "\",\"sequence\":1,\"already\":false}");
    assertThat(outcomes.get(1).get("code").asString()).isEqualTo("EMPTY");
    assertThat(outcomes.get(1).get("status").asInt()).isEqualTo(400);
    assertThat(outcomes.get(2).get("sequence").asLong()).isEqualTo(2);
    assertThat(outcomes.get(3).get("already").asBoolean()).isTrue();
  }

  @Test
  void fullOutboxRefusesOnlyWhatDoesNotFit() throws Exception {
    node.fillAt(2);

    List<JsonNode> outcomes = outcomes(post(batch("one", "two", "three", "one")));

    assertThat(outcomes)
        .extracting(outcome -> outcome.path("code").asString(""))
        .containsExactly("", "", "QUEUE_FULL", "");
  }

  @Test
  void busyNodeIsReportedForEachTransaction() throws Exception {
    node.core.overload();

    assertThat(outcomes(post(batch("one", "two"))))
        .extracting(outcome -> outcome.get("code").asString())
        .containsExactly("BUSY", "BUSY");
  }

  @Test
  void invalidBatchSubmitsNothing() throws Exception {
    byte[] good = batch("one", "two");

    assertProblem(post(Arrays.copyOf(good, good.length - 1)), 400, "BAD_REQUEST");
    assertProblem(post(Arrays.copyOf(good, good.length + 3)), 400, "BAD_REQUEST");
    assertProblem(post(new byte[] {-1, -1, -1, -1, 1}), 400, "BAD_REQUEST");
    assertProblem(post(new byte[0]), 400, "EMPTY");
    assertThat(node.lastSequence()).isZero();
  }

  @Test
  void batchAboveALimitIsRefusedAsAWhole() throws Exception {
    String[] max =
        IntStream.range(0, BatchRoutes.MAX).mapToObj(Integer::toString).toArray(String[]::new);
    String[] more = Arrays.copyOf(max, max.length + 1);
    more[max.length] = "one more";
    String largest = "x".repeat(BatchRoutes.MAX_BYTES - 4);

    assertProblem(post(batch(more)), 413, "TOO_LARGE");
    assertProblem(post(batch(largest + "x")), 413, "TOO_LARGE");
    assertThat(node.lastSequence()).isZero();
    assertThat(outcomes(post(batch(max)))).hasSize(BatchRoutes.MAX);
    assertThat(outcomes(post(batch(largest)))).hasSize(1);
  }

  @Test
  void refusesACompressedBatch() throws Exception {
    assertProblem(post(batch("one"), "Content-Encoding", "gzip"), 415, "WRONG_CONTENT_ENCODING");
  }

  @Test
  void readsTransactionsAfterACursor() throws Exception {
    post(batch("one", "two", "three"));

    assertThat(read("?after=1&limit=1"))
        .containsExactly(new Read(2, TxId.hash("two".getBytes(UTF_8)).hex(), "two"));
    assertThat(read("")).extracting(Read::text).containsExactly("one", "two", "three");
    assertThat(read("?after=3")).isEmpty();
  }

  @Test
  void waitingReadEndsWithTheNextTransaction() throws Exception {
    CompletableFuture<HttpResponse<byte[]>> waiting =
        client().sendAsync(client().request("?after=0&wait=20"), BodyHandlers.ofByteArray());
    await().until(() -> api.streams() == 1);
    node.deliver("one".getBytes(UTF_8));

    assertThat(parse(waiting.get().body())).extracting(Read::text).containsExactly("one");
    assertThat(api.streams()).isZero();
    assertThat(read("?after=1&wait=1")).isEmpty();
  }

  @Test
  void answerEndsBeforeOneMebibyte() throws Exception {
    String half = "x".repeat(BatchRoutes.MAX_BYTES / 2);
    String large = "y".repeat(2 * BatchRoutes.MAX_BYTES);
    for (String body : List.of(half, half + "2", large, "last")) {
      node.deliver(body.getBytes(UTF_8));
    }

    assertThat(read("?after=0")).extracting(Read::text).containsExactly(half);
    assertThat(read("?after=1")).extracting(Read::text).containsExactly(half + "2");
    assertThat(read("?after=2")).extracting(Read::text).containsExactly(large);
    assertThat(read("?after=3")).extracting(Read::text).containsExactly("last");
  }

  @Test
  void refusesInvalidParametersAndOldCursors() throws Exception {
    node.deliver(Stream.of("one", "two", "three").map(text -> text.getBytes(UTF_8)).toList());
    node.pruneBefore(3);

    assertProblem(get("?after=-1"), 400, "BAD_CURSOR");
    assertProblem(get("?limit=1025"), 400, "BAD_PARAMETER");
    assertProblem(get("?wait=21"), 400, "BAD_PARAMETER");
    assertProblem(get("?wait=soon"), 400, "BAD_PARAMETER");
    assertProblem(get("?after=1"), 410, "CURSOR_TOO_OLD");
    assertProblem(get("?after=9"), 410, "CURSOR_AHEAD");
  }

  @Test
  void readOnlyNodeRefusesEachTransaction() throws Exception {
    node.refuse(Report.Refusal.READ_ONLY);

    assertThat(outcomes(post(batch("one"))).getFirst().get("code").asString())
        .isEqualTo("READ_ONLY");
  }

  @Test
  void cursorZeroAndSkipPrunedStartAtWhatIsStoredAndReportTheGap() throws Exception {
    node.deliver(Stream.of("one", "two", "three").map(text -> text.getBytes(UTF_8)).toList());
    node.pruneBefore(3);

    assertThat(read("?after=0")).extracting(Read::text).containsExactly("three");
    assertThat(read("?after=1&skipPruned=true")).extracting(Read::text).containsExactly("three");
    assertThat(get("").headers().firstValue("Sorcha-Gap"))
        .contains("{\"after\":0,\"through\":2,\"cause\":\"pruned\"}");
  }

  @Test
  void namedSubscriberReadsAfterItsLastAcknowledgement() throws Exception {
    node.deliver(Stream.of("one", "two", "three").map(text -> text.getBytes(UTF_8)).toList());
    String query = "?subscriber=billing&after=0&limit=2";
    assertThat(read(query)).extracting(Read::text).containsExactly("one", "two");
    assertThatThrownBy(() ->
            node.services().acknowledgements().acknowledge("billing", 3, OptionalLong.empty()))
        .as("the third was not sent")
        .isInstanceOf(ApiException.class);

    node.services().acknowledgements().acknowledge("billing", 2, OptionalLong.empty());

    assertThat(read(query + "&wait=5")).extracting(Read::text).containsExactly("three");
    assertProblem(get(query + "&shared=true"), 400, "BAD_PARAMETER");
  }
}
