package dev.sorcha.peer.app.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpHandler;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.core.model.TxId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests how long-running commands continue after an interruption. */
@Timeout(60)
@Tag("system")
final class ReconnectingCommandsIT {

  private static final String STREAM = "/api/v1/transactions/stream";
  private static final String ACKNOWLEDGE = "/api/v1/subscribers/app/ack";
  private static final HttpHandler HANG_UP = _ -> {};
  private static final HttpHandler BAD_GATEWAY = exchange -> FakeNode.json(exchange, 502, "<html>");

  @AutoClose private FakeNode node;

  @BeforeEach
  void start(@TempDir Path folder) throws IOException {
    node = new FakeNode(folder);
  }

  @Test
  void watchWaitsForANodeBehindAProxy() {
    script(STREAM, delivery(1, "a", 0), BAD_GATEWAY, delivery(2, "b", 0));

    assertThat(run("", "watch --after 0 --count 2").lines()).hasSize(2);
  }

  @Test
  void watchReportsAGapOnceAndWithoutWaitingForATransaction() {
    String gap = "event: gap\ndata: {\"after\":7,\"through\":7,\"cause\":\"absent\"}\n\n";
    List<String> queries = script(STREAM, answer(gap), answer(gap), refusal(500, "INTERNAL"));

    assertThat(run("", "watch --after 7").err())
        .containsOnlyOnce("transactions after sequence 7 may be missing (cause: absent)");
    assertThat(queries).allMatch(it -> it.contains("gaps=true"));
  }

  @Test
  void watchStopsAtADefectOfTheNode() {
    script(STREAM, delivery(1, "a", 0), refusal(500, "INTERNAL"));

    assertThat(run("", "watch --after 0").exitCode()).isEqualTo(ExitCode.FAILED);
  }

  @Test
  void onlyTheSameTransactionCountsAsARepeat() {
    script(
        STREAM, delivery(1, "a", 0), delivery(1, "a", 0), delivery(1, "b", 0), delivery(2, "c", 0));
    script(ACKNOWLEDGE, HANG_UP, refusal(409, "NOT_SENT"), answer("{}"));

    assertThat(run("", "watch --subscriber app --after 0 --count 2").lines())
        .containsExactly("1  " + hash("a") + "  1  local", "1  " + hash("b") + "  1  local");
  }

  @Test
  void acknowledgementNamesTheRewindOfItsDelivery() {
    script(STREAM, delivery(1, "a", 0), delivery(1, "a", 77));
    List<String> queries = script(ACKNOWLEDGE, refusal(409, "SUBSCRIBER_MOVED"), answer("{}"));

    assertThat(run("", "watch --subscriber app --after 0 --count 2").err())
        .contains("'app' was moved");
    assertThat(queries).containsExactly("rewoundAt=0", "rewoundAt=77");
  }

  @Test
  void deliveriesThatArriveTogetherShareAnAcknowledgement() {
    script(STREAM, answer(rows(1, 100, "")));
    List<Long> acknowledged = acknowledgements(answer("{}"));

    assertThat(run("", "watch --subscriber app --count 99").lines()).hasSize(99);
    assertThat(acknowledged).hasSizeLessThan(99).endsWith(99L);
  }

  @Test
  void retriesAndRewoundDeliveriesAreAcknowledgedSeparately() {
    String retry = ",\"retry\":true";
    script(
        STREAM,
        answer(
            rows(5, 6, ",\"rewoundAt\":77") + rows(7, 8, "") + rows(1, 2, retry) + rows(9, 9, "")));
    List<Long> acknowledged = acknowledgements(answer("{}"));

    assertThat(run("", "watch --subscriber app --count 7").lines()).hasSize(7);
    assertThat(acknowledged).containsSubsequence(6L, 8L, 1L, 2L, 9L);
  }

  @Test
  void lostAcknowledgementRepeatsNoLine() {
    script(STREAM, answer(rows(1, 5, "")));
    List<Long> acknowledged = acknowledgements(HANG_UP, answer("{}"));

    assertThat(run("", "watch --subscriber app --count 5").lines())
        .hasSize(5)
        .doesNotHaveDuplicates();
    assertThat(acknowledged).hasSizeGreaterThan(1).endsWith(5L);
  }

  @Test
  void commandThatFailsAcknowledgesWhatItHasWritten() {
    script(STREAM, answer(rows(1, 3, "") + "event: transaction\ndata: {\n\n"));
    List<Long> acknowledged = acknowledgements(answer("{}"));

    assertThat(run("", "watch --subscriber app").exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(acknowledged).endsWith(3L);
  }

  @Test
  void watchFetchesOnlyTheBodiesThatItsStreamLacks() {
    List<String> queries =
        script(
            STREAM,
            answer(rows(1, 1, ",\"text\":\"1\"") + rows(2, 2, ",\"text\":\"x\"") + rows(3, 3, "")));
    script("/api/v1/transactions/" + hash("2"), answer("2"));
    script("/api/v1/transactions/" + hash("3"), answer("3"));

    assertThat(run("", "watch --raw --after 0 --count 3").out()).isEqualTo("123");
    assertThat(queries).allMatch(it -> it.contains("bodies=true"));
  }

  @Test
  void subscriberThatTheNodeHasLostIsReported() {
    script(STREAM, delivery(1, "a", 0), delivery(9, "b", 0));
    script(ACKNOWLEDGE, answer("{}"));
    script("/api/v1/subscribers/app/release", refusal(404, "NO_SUCH_SUBSCRIBER"));

    CommandRun run = run("", "watch --subscriber app --count 2");

    assertThat(run.exitCode()).isZero();
    assertThat(run.err()).contains("subscriber 'app' was removed", "may have been missed");
  }

  @Test
  void submittedLinesContinueAfterALostConnection() {
    String accepted = "{\"hash\":\"%s\",\"sequence\":%d}";
    script(
        "/api/v1/transactions",
        answer(accepted.formatted(hash("a"), 1)),
        refusal(503, "SHUTTING_DOWN"),
        HANG_UP,
        answer(accepted.formatted(hash("b"), 2)));

    assertThat(run("a\nb\n", "submit --lines -").lines())
        .containsExactly(hash("a") + "  1  new", hash("b") + "  2  new");
  }

  @Test
  void errorOfAProxyLeavesTheOutcomeOfAMessageUnknown() {
    script("/api/v1/topics", BAD_GATEWAY, refusal(503, "DRAINING"));

    assertThat(run("", "publish orders a").err()).contains("the outcome is unknown");
  }

  @Test
  void watchWaitsForAsLongAsAProxyAsks() {
    script(STREAM, delivery(1, "a", 0), unavailable("600"), delivery(2, "b", 0));

    assertThat(run("", "watch --after 0 --count 2 --timeout 3").exitCode())
        .isEqualTo(ExitCode.TIMED_OUT);
  }

  @Test
  void publishStopsIfAProxyAsksForALongerPauseThanItMayWait() {
    List<String> requests =
        script(
            "/api/v1/topics",
            unavailable("Fri, 31 Dec 9999 23:59:59 GMT"),
            refusal(503, "DRAINING"));

    assertThat(run("", "publish orders a").exitCode()).isEqualTo(ExitCode.TRY_LATER);
    assertThat(requests).hasSize(1);
  }

  private static HttpHandler unavailable(String retryAfter) {
    return exchange -> {
      exchange.getResponseHeaders().set("Retry-After", retryAfter);
      FakeNode.json(exchange, 503, "<html>");
    };
  }

  /** Answers with each step in turn and repeats the last. The result collects the queries. */
  private List<String> script(String path, HttpHandler... steps) {
    List<String> queries = new CopyOnWriteArrayList<>();
    node.handle(
        path,
        exchange -> {
          queries.add(String.valueOf(exchange.getRequestURI().getQuery()));
          steps[Math.min(queries.size(), steps.length) - 1].handle(exchange);
        });
    return queries;
  }

  private static HttpHandler delivery(long sequence, String body, long rewoundAt) {
    return answer(
        """
        event: transaction
        data: {"sequence":%d,"hash":"%s","size":1,"rewoundAt":%d}

        """
            .formatted(sequence, hash(body), rewoundAt));
  }

  /** Like {@link #script}, but the result collects the acknowledged sequences. */
  private List<Long> acknowledgements(HttpHandler... steps) {
    List<Long> sequences = new CopyOnWriteArrayList<>();
    node.handle(
        ACKNOWLEDGE,
        exchange -> {
          String request = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
          sequences.add(Long.parseLong(request.replaceAll("\\D", "")));
          steps[Math.min(sequences.size(), steps.length) - 1].handle(exchange);
        });
    return sequences;
  }

  /** Returns the events of transactions whose bodies are their sequences. */
  private static String rows(int first, int last, String members) {
    return IntStream.rangeClosed(first, last)
        .mapToObj(sequence ->
            "event: transaction\ndata: {\"sequence\":%d,\"hash\":\"%s\",\"size\":1%s}\n\n"
                .formatted(sequence, hash(Integer.toString(sequence)), members))
        .collect(Collectors.joining());
  }

  private static HttpHandler answer(String text) {
    return exchange -> FakeNode.json(exchange, 200, text);
  }

  private static HttpHandler refusal(int status, String code) {
    return exchange -> FakeNode.problem(exchange, status, code);
  }

  private static String hash(String body) {
    return TxId.hash(body.getBytes(UTF_8)).hex();
  }

  private CommandRun run(String input, String command) {
    return CommandRun.with(
        input, Map.of("SORCHA_PEER_DATA_DIR", node.folder()), command.split(" "));
  }
}
