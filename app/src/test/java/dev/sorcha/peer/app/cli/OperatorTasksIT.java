package dev.sorcha.peer.app.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.api.model.SubscriberJson;
import dev.sorcha.peer.app.cli.client.NodeClient;
import dev.sorcha.peer.app.cli.json.CliJson;
import dev.sorcha.peer.app.cli.terminal.Console;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.node.PeerNode;
import dev.sorcha.peer.node.StartException;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** An operator's everyday tasks, with real nodes and the commands that the screens recommend. */
@Timeout(180)
@Tag("system")
final class OperatorTasksIT {
  private static final Duration SOON = Duration.ofSeconds(60);

  private Path root;
  @AutoClose private LocalNodes nodes;
  private PeerNode shop;

  @BeforeEach
  void start(@TempDir Path folder) throws StartException {
    root = folder;
    nodes = new LocalNodes(root);
    ok("network create trade --name shop");
    shop = nodes.start("shop", _ -> {});
  }

  @Test
  void orderIsFoundByTimeAndContentAndFetchedByItsShortHash() {
    submit("order 16\norder 17: tea\u001b[2J\norder 18");

    String line = ok("list --since yesterday").lines().get(2);
    String hash = line.split(" +", -1)[2];

    assertThat(line).endsWith("order 17: tea\\u001b[2J");
    assertThat(ok("get " + hash).out()).isEqualTo("order 17: tea\u001b[2J");
    assertThat(onTerminal("get " + hash).out())
        .contains("hash      " + hash, "via       local", "tea\\u001b[2J");
    assertThat(json(ok("get " + hash + " -o json")).path("sequence").asInt()).isEqualTo(2);
    assertThat(ok("tx " + hash).out()).contains(hash);
    assertThat(ok("trace " + hash).out()).contains(hash);
    assertThat(ok("list --since 2d --until 1d").out()).isEmpty();
    assertThat(run("get 000000").exitCode()).isEqualTo(ExitCode.NOT_FOUND);
  }

  @Test
  void envelopeIsShownAsItsMessages() {
    submit("plain");
    String envelope =
        json(ok("publish orders tea --header till=3 -o json")).path("envelope").asString();
    feed("a\nb\n", "publish stock.eu --lines");

    List<String> lines = ok("list").lines();
    String id = lines.get(2).split(" +", -1)[2];

    assertThat(contents(lines))
        .containsExactly("plain", "(orders) [till=3] tea", "(stock.eu) a", "(stock.eu) b");
    assertThat(contents(ok("list --last 1").lines())).containsExactly("(stock.eu) b");
    assertThat(ok("list --topic orders --since 1h").out())
        .contains("ORIGIN", id + "  shop ")
        .doesNotContain("stock.eu");
    assertThat(ok("get " + id).out()).isEqualTo("tea");
    assertThat(onTerminal("get " + id).out()).contains("origin     shop", "header     till=3");
    assertThat(onTerminal("get " + envelope.substring(0, 10)).out())
        .contains(id, "orders  shop  [till=3] tea");
    assertThat(TxId.hash(ok("get " + envelope).outBytes()).hex()).isEqualTo(envelope);
    assertThat(ok("tx " + id).out()).contains(envelope);
  }

  @Test
  void messageHasOneShortIdInAllCommands() {
    ok("publish orders rice");
    ok("subscribe orders --subscriber till --after 0 --count 1");

    List<String> lines = onTerminal("publish orders tea --wait strict --timeout 1ms").lines();
    String id = lines.getFirst().split(" ", -1)[0];

    assertThat(id).hasSize(10);
    assertThat(lines).hasSize(2).allMatch(line -> line.startsWith(id));
    String fullId = json(ok("get " + id + " -o json")).path("id").asString();
    for (String command :
        List.of(
            "list",
            "outbox",
            "tx " + id,
            "tx " + fullId,
            "trace " + fullId,
            "subscribers show till",
            "subscribers skip till",
            "subscribers rejected till",
            "events")) {
      assertThat(ok(command).out()).as(command).contains(id).doesNotContain(fullId);
    }
  }

  @Test
  void listReadsAllPagesAndShortensLargeBodies() {
    submit(
        IntStream.range(0, 300)
            .mapToObj(i -> i + "é".repeat(3_000))
            .collect(Collectors.joining("\n")));

    assertThat(ok("list").lines()).hasSize(21);
    assertThat(ok("list --last 290").lines()).hasSize(291);
    assertThat(ok("list --since 1h -o json").lines())
        .hasSize(300)
        .allMatch(line -> line.contains("\"truncated\":true,\"text\":"));
    assertThat(onTerminal("list --last 1").lines().getLast()).contains("299é").hasSizeLessThan(500);
  }

  @Test
  void stuckSubscriberIsExplainedSkippedAndRetried() throws Exception {
    submit("order 1\norder 2\norder 3");
    String billing = "watch --subscriber billing --since 1h --raw --count 1";
    assertThat(ok(billing).out()).isEqualTo("order 1");
    reportFailure(2, "unknown article");

    String notes = ok("subscribers").err();
    assertThat(notes).contains("billing is stuck at", "unknown article");
    assertThat(follow(notes, "show").out()).contains("order 2", "unknown article");

    CommandRun skipped = follow(notes, "skip");
    assertThat(ok(billing).out()).isEqualTo("order 3");
    assertThat(ok("subscribers").err()).contains("billing has rejected 1 transaction");
    assertThat(ok("subscribers rejected billing").out())
        .contains("position 2", "unknown article", "order 2");

    assertThat(follow(skipped.err(), "retry").out()).isEqualTo("retrying  1 item\n");
    assertThat(ok(billing).out()).isEqualTo("order 2");
    assertThat(ok("subscribers rejected billing").out()).isEmpty();
    assertThat(run("subscribers skip billing").exitCode()).isEqualTo(ExitCode.NOT_FOUND);
  }

  @ParameterizedTest
  @CsvSource({"submit - --lines, watch", "publish orders --lines, subscribe orders"})
  void runningReaderGetsARetryAndReplaysTheLastHour(String write, String read) throws Exception {
    feed("a\nb\nc\n", write);
    String billing = read + " --subscriber billing --after 0 --raw --timeout 100 --count ";
    ok(billing + 1);
    assertThat(ok("subscribers show billing").out()).containsPattern("content +b");
    ok("subscribers skip billing");

    var out = new ByteArrayOutputStream();
    var console =
        new Console(
            InputStream.nullInputStream(),
            new PrintStream(out, true, UTF_8),
            new PrintStream(new ByteArrayOutputStream(), true, UTF_8),
            environment(),
            false);
    var reader = new FutureTask<>(() -> Cli.run(console, (billing + 5).split(" ")));
    Thread.ofVirtual().start(reader);
    await("the reader has caught up")
        .atMost(SOON)
        .until(() -> out.size() == 1 && billing("behind") == 0);
    ok("subscribers retry billing");
    await("the retry is acknowledged").atMost(SOON).until(() -> billing("retrying") == 0);
    assertThat(ok("subscribers rewind billing --since 1h").out())
        .contains(write.startsWith("publish") ? "3 messages behind" : "3 transactions behind");

    assertThat(reader.get()).isZero();
    assertThat(out.toString(UTF_8)).isEqualTo("cbabc");
    assertThat(billing("rejected")).isZero();
  }

  @Test
  void watchHasContentInAPipeOnlyOnRequest() {
    submit("a\nb\\n");
    String hash = TxId.hash("b\\n".getBytes(UTF_8)).hex();
    String last = "watch --last 1 --count 1";

    assertThat(ok(last).out()).isEqualTo("2  " + hash + "  3  local\n");
    assertThat(ok(last + " -o json").out())
        .matches(
            "\\{\"schema\":\"watch/v1\",\"from\":\"\",\"hash\":\""
                + hash
                + "\",\"receivedAt\":\\d+,\"sequence\":2,\"size\":3}\n");
    assertThat(ok(last + " --content").out()).endsWith("  local  b\\\\n\n");
    assertThat(json(ok(last + " --content -o json")).path("text").asString()).isEqualTo("b\\n");
    assertThat(ok("watch --since 1h --count 2 --raw --lines").out()).isEqualTo("a\nb\\n\n");
  }

  @Test
  void screensNameAMemberAndSayWhatItLacksWhileItIsAway() throws StartException {
    String invitation =
        ok("network invite --name depot --address 127.0.0.1:" + shop.peerAddress().port())
            .out()
            .strip();
    assertThat(nodes.run("depot", "network", "join", invitation).exitCode()).isZero();
    PeerNode depot = nodes.start("depot", _ -> {});
    assertThat(
            nodes
                .run(
                    "depot",
                    "submit",
                    root.resolve("depot/node.json").toString(),
                    "--wait",
                    "strict",
                    "--copies",
                    "2")
                .exitCode())
        .isZero();

    assertThat(onTerminal("watch --last 1 --count 1").lines())
        .satisfiesExactly(
            heading -> assertThat(heading).matches("TIME +HASH +VIA +CONTENT"),
            line -> assertThat(line).matches("[-\\d]{10} [:\\d]{8}  \\w{10}  depot +\\{.*"));

    depot.close();
    submit("a\nb\nc");

    await("the row of depot shows what it lacks")
        .atMost(SOON)
        .untilAsserted(() ->
            assertThat(ok("members").out())
                .containsPattern("(?m)^depot +\\w+ +left +\\S+( tx)? +[34] tx "));
    CommandRun ping = run("ping depot");
    assertThat(ping.out()).as(ping.err()).startsWith("no reply from depot");
  }

  private void reportFailure(long sequence, String error) throws Exception {
    String token = Files.readString(root.resolve("shop/api.token")).strip();
    try (NodeClient client = new NodeClient(shop.api().orElseThrow(), token, "test", null)) {
      client.post(
          "/api/v1/subscribers/billing/failures",
          new SubscriberJson.Failed(sequence, error),
          SubscriberJson.FailureNoted.class);
    }
  }

  /** Runs the command with this verb that a screen recommends. */
  private CommandRun follow(String screen, String verb) {
    MatchResult command =
        Pattern.compile("'sorcha-peer (subscribers " + verb + " [^']*)'")
            .matcher(screen)
            .results()
            .findFirst()
            .orElseThrow();
    return ok(command.group(1));
  }

  private long billing(String figure) {
    return json(ok("subscribers show billing -o json")).required(figure).asLong();
  }

  private static List<String> contents(List<String> table) {
    return table.stream().skip(1).map(line -> line.split(" +", 5)[4]).toList();
  }

  private void submit(String lines) {
    feed(lines + "\n", "submit - --lines");
  }

  private CommandRun onTerminal(String command) {
    return CommandRun.onTerminal((command + " --data-dir " + root.resolve("shop")).split(" "));
  }

  private CommandRun run(String command) {
    return CommandRun.with("", environment(), command.split(" "));
  }

  private CommandRun ok(String command) {
    return feed("", command);
  }

  private CommandRun feed(String input, String command) {
    CommandRun run = CommandRun.with(input, environment(), command.split(" "));
    assertThat(run.exitCode()).as("%s: %s", command, run.err()).isZero();
    return run;
  }

  private Map<String, String> environment() {
    return Map.of("SORCHA_PEER_DATA_DIR", root.resolve("shop").toString());
  }

  private static JsonNode json(CommandRun run) {
    return CliJson.parse(run.outBytes());
  }
}
