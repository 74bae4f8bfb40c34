package dev.sorcha.peer.app.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.client.internal.NodeVersion;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.support.TestKeys;
import dev.sorcha.peer.topics.envelope.Envelope;
import dev.sorcha.peer.topics.envelope.EnvelopeHeader;
import dev.sorcha.peer.topics.envelope.EnvelopeSigner;
import dev.sorcha.peer.topics.envelope.KnownSignatures;
import dev.sorcha.peer.topics.envelope.MessageBatch;
import dev.sorcha.peer.topics.envelope.MessageContent;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how the commands about topics handle mistakes, and given answers of a node. */
@Timeout(60)
@Tag("system")
final class TopicAnswersIT {

  private static final String PUBLISHED = "{\"envelope\":\"e\",\"firstNumber\":1,\"count\":1}";

  @AutoClose private FakeNode node;

  @BeforeEach
  void start(@TempDir Path folder) throws IOException {
    node = new FakeNode(folder);
  }

  private CommandRun run(String input, String command) {
    return CommandRun.with(
        input, Map.of("SORCHA_PEER_DATA_DIR", node.folder()), command.split(" "));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          publish orders                              | no message
          publish or/ders a                           | topic:
          publish orders a --file b                   | both given
          publish orders a.txt --lines --file b       | both given
          publish orders a --text b                   | both given
          publish orders --lines tea                  | put --text before it
          submit tea                                  | put --text before it
          submit                                      | no transaction
          submit a --text b                           | several given
          submit --text gr\ufffde                     | the locale's encoding
          publish orders a --header b                 | NAME=VALUE
          publish orders a --header b=1 --header B=2  | given twice
          publish orders a --header b_c=1             | header name
          publish orders a --key é                    | printable ASCII
          publish orders a --expires 1800000000       | a lifetime with a unit
          publish orders a --expires 999999999999d    | a lifetime with a unit
          publish orders a --expires 1969-12-30       | a date and time
          publish orders a --expires 1970-01-21       | a date and time
          publish orders --lines --key k --expires 1m | another deadline
          publish a --lines --linger 1m --expires 1m  | less than the lifetime
          publish orders a --copies 2                 | only with --wait
          publish orders gr\ufffde                    | the locale's encoding
          publish orders a --header b=\ufffd          | the locale's encoding
          subscribe st*ck                             | must stand alone
          subscribe orders --after 0 --last 1         | at most one
          subscribe orders --last 1001                | 1..1000
          subscribers discard shop                    | none given
          subscribers retry shop 7 --all              | both given
          subscribers rewind shop                     | exactly one
          subscribers rewind shop --oldest --after 3  | exactly one
          list --last 5 --since 1h                    | both given
          list --until today                          | only with --since
          list --since soon                           | an age such as 1h
          get abc                                     | at least the first 6
          watch --lines                               | only with --raw
          watch --last 1 --after 0                    | at most one
          topics verify - --origin abcdef             | 64 hex digits
          """)
  void mistakeIsNamedAndNothingIsSent(String command, String message) {
    CommandRun run = run("", command);

    assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(run.err()).contains(message);
    assertThat(node.submissions).hasValue(0);
  }

  @ParameterizedTest
  @ValueSource(strings = {"publish orders a", "subscribe orders", "list", "subscribers skip shop"})
  void missingRouteNamesTheRequiredVersion(String command) {
    node.handle("/api/v1/", exchange -> FakeNode.problem(exchange, 404, "NO_SUCH_PATH"));

    CommandRun run = run("", command);

    assertThat(run.exitCode()).isEqualTo(ExitCode.REFUSED);
    assertThat(run.err()).contains("needs a node of version 0.6.0");
  }

  @ParameterizedTest
  @ValueSource(strings = {"subscribe orders", "watch"})
  void deliveriesOfANodeWithoutTheGateAreRefused(String command) {
    node.handle(
        "/api/v1/",
        exchange -> {
          exchange.getResponseHeaders().remove(NodeVersion.HEADER);
          FakeNode.json(exchange, 200, ":\n\n");
        });

    CommandRun run = run("", command);

    assertThat(run.exitCode()).isEqualTo(ExitCode.REFUSED);
    assertThat(run.err()).contains("older than 0.6.0", "upgrade it");
  }

  @Test
  void unknownOutcomeIsRetriedWithTheSameKey() {
    List<String> keys = new CopyOnWriteArrayList<>();
    node.handle(
        "/api/v1/topics",
        exchange -> {
          keys.add(exchange.getRequestHeaders().getFirst("Idempotency-Key"));
          switch (keys.size()) {
            case 1 -> exchange.close();
            case 2 -> FakeNode.problem(exchange, 503, "BUSY");
            default -> FakeNode.json(exchange, 202, PUBLISHED);
          }
        });

    CommandRun run = run("", "publish orders a");

    assertThat(run.lines()).as(run.err()).containsExactly("e  orders  1  new");
    assertThat(keys).hasSize(3).containsOnly(keys.getFirst());
  }

  @Test
  void lifetimeBecomesOneDeadlineThatRetriesAndTheRemedyRepeat() {
    List<String> queries = new CopyOnWriteArrayList<>();
    node.handle(
        "/api/v1/topics/orders/expiring",
        exchange -> {
          queries.add(exchange.getRequestURI().getQuery());
          FakeNode.problem(exchange, 503, queries.size() == 1 ? "BUSY" : "DRAINING");
        });

    CommandRun run = run("", "publish orders a --key k --expires 10m");

    assertThat(queries).hasSizeGreaterThan(1).containsOnly(queries.getFirst());
    assertThat(Instant.parse(run.err().replaceFirst("(?s).*--key k and --expires (\\S+).*", "$1")))
        .isEqualTo(Instant.ofEpochMilli(Long.parseLong(queries.getFirst().split("=", 2)[1])));
  }

  @Test
  void outcomeThatStaysUnknownIsReportedWithItsKey() {
    List<String> keys = new CopyOnWriteArrayList<>();
    node.handle(
        "/api/v1/topics",
        exchange -> {
          keys.add(exchange.getRequestHeaders().getFirst("Idempotency-Key"));
          FakeNode.problem(exchange, 503, keys.size() == 1 ? "BUSY" : "DRAINING");
        });

    CommandRun run = run("", "publish orders a");

    assertThat(run.exitCode()).isEqualTo(ExitCode.TRY_LATER);
    assertThat(run.err())
        .contains("outcome is unknown", "--key " + keys.getFirst().replace("\"", ""));
  }

  @Test
  void absentNodeIsNoUnknownOutcome() {
    node.crash();

    CommandRun run = run("", "publish orders a");

    assertThat(run.exitCode()).isEqualTo(ExitCode.UNREACHABLE);
    assertThat(run.err()).doesNotContain("unknown");
  }

  @Test
  void linesStopAtTheFirstRefusalAndResumeThere() {
    List<String> accepted = new CopyOnWriteArrayList<>();
    node.handle(
        "/api/v1/topics",
        exchange -> {
          String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
          if (body.length() > 4) {
            FakeNode.problem(exchange, 413, "TOO_LARGE");
          } else {
            accepted.add(body);
            FakeNode.json(exchange, 202, PUBLISHED);
          }
        });
    String text = "a\n\nb\ntoo long\nc\n";

    CommandRun run = run(text, "publish orders --lines");

    assertThat(run.exitCode()).isEqualTo(ExitCode.REFUSED);
    assertThat(run.err())
        .contains("2 messages published; stopped at line 4; resume with --from-line 4");
    assertThat(accepted).containsExactly("a", "b");

    run(text, "publish orders --lines --from-line 5");
    assertThat(accepted).containsExactly("a", "b", "c");
  }

  @Test
  void subscribeResumesAtItsCursorAndShowsWhatIsUnusual() {
    String message =
        """
        event: message
        data: {"position":%d,"id":"m%1$d","topic":"t","order":"%s","text":"x","origin":{"name":"lab","standing":"removed"}%s}

        """;
    String losses =
        ",\"missing\":[{\"epoch\":\"e\",\"first\":2,\"last\":4}],\"gap\":{\"after\":7,\"cause\":\"absent\"}";
    List<String> streams =
        List.of(
            "id: 7\n\n",
            "id: 7\n\n" + message.formatted(9, "next", losses),
            message.formatted(10, "late", ""));
    List<String> queries = new CopyOnWriteArrayList<>();
    node.handle(
        "/api/v1/messages/stream",
        exchange -> {
          queries.add(exchange.getRequestURI().getQuery());
          FakeNode.json(exchange, 200, streams.get(queries.size() - 1));
        });

    CommandRun run = run("", "subscribe t --count 2");

    assertThat(queries)
        .containsExactly(
            "topics=t&gaps=true",
            "topics=t&after=7&afterId=&gaps=true",
            "topics=t&after=9&afterId=m9&gaps=true");
    assertThat(run.lines())
        .containsExactly(
            "1970-01-01T00:00:00.000Z  t  lab (removed)  x",
            "1970-01-01T00:00:00.000Z  t  lab (removed)  (late) x");
    assertThat(run.err())
        .contains(
            "missing from lab (removed) in t: messages 2-4 of epoch e",
            "after position 7 may be missing (cause: absent)");
  }

  @Test
  void topicsFitAndMentionWhatTheyLeaveOut() {
    String origin = "{\"name\":\"a-member-with-a-long-name\",\"standing\":\"member\"}";
    node.answer(
        "/api/v1/topics",
        """
        {"waiting":2,"invalid":1,"topics":[{"name":"%s","messages":9000000000,"bytes":70000000,\
        "fromStrangers":3,"origins":[%2$s,%2$s,%2$s]}]}\
        """
            .formatted("t".repeat(128), origin));

    CommandRun run = run("", "topics");

    assertThat(run.lines().getLast())
        .hasSizeLessThanOrEqualTo(80)
        .matches("t+\\.\\.\\.t+ +9000000000 +70 MB +- +3 nodes");
    assertThat(run.err()).contains("3 messages of keys", "2 envelopes", "1 invalid envelope");
  }

  @Test
  void waitsShowTheirOriginAndNumbers() {
    node.answer(
        "/api/v1/topics/waiting",
        """
        {"truncated":true,"waits":[{"topic":"stock","origin":{"name":"mill","standing":"member"},\
        "messages":4,"lacking":[{"first":7,"last":9}],"stalledMillis":120000,"awaitsArchive":true}]}\
        """);

    CommandRun run = run("", "topics waiting");

    assertThat(run.lines().getLast()).matches("stock +mill +4 +7-9 \\(from an archive\\) +2.*");
    assertThat(run.err()).contains("more waits");
  }

  @ParameterizedTest
  @CsvSource({"acme, false, true", "other, false, false", "former, true, true"})
  void listShowsOnlyEnvelopesOfTheOwnNetworkAsMessages(
      String network, boolean isIndexed, boolean isMessage) throws Exception {
    var content = new MessageContent(ByteString.copyFromUtf8("hello"), Map.of());
    byte[] envelope =
        Envelope.seal(
                network,
                new EnvelopeHeader("orders", 1, 1, 0, 0, 1, 0),
                List.of(new MessageBatch("", "", List.of(content))),
                new EnvelopeSigner(TestKeys.pair("mill"), new KnownSignatures()))
            .bytes();
    String row =
        "{\"sequence\":1,\"hash\":\"%s\",\"size\":%d,\"from\":\"\",\"data\":\"%s\"}"
            .formatted(
                TxId.hash(envelope).hex(),
                envelope.length,
                Base64.getEncoder().encodeToString(envelope));
    answerWith("/api/v1/status", "{\"networkName\":\"acme\"}");
    answerWith("/api/v1/transactions", "{\"transactions\":[" + row + "]}");
    answerWith("/api/v1/messages", isIndexed ? "{\"messages\":[{}]}" : "{\"messages\":[]}");
    CommandRun run = run("", "list --last 1 -o json");
    assertThat(run.out()).as(run.err()).contains(TxId.hash(envelope).hex());
    assertThat(run.out().contains("\"topic\"")).isEqualTo(isMessage);
  }

  private void answerWith(String path, String json) {
    node.handle(
        path,
        exchange -> {
          try (exchange) {
            byte[] body = json.getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
          }
        });
  }
}
