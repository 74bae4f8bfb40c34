package dev.sorcha.peer.app.cli;

import static java.util.Collections.nCopies;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.app.cli.terminal.TerminalSize;
import dev.sorcha.peer.base.exchange.FileHead;
import dev.sorcha.peer.base.exchange.TransactionWriter;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how commands present given answers of a node. */
@Timeout(60)
@Tag("system")
final class NodeAnswersIT {

  private static final String OFFLINE =
      "\"findings\":[{\"severity\":\"critical\",\"code\":\"net.offline\"}]";

  private static final String HASH = TxId.hash(new byte[] {1}).hex();

  @TempDir private Path folder = Path.of("");
  @AutoClose private FakeNode node;

  @BeforeEach
  void start() throws IOException {
    node = new FakeNode(folder);
  }

  private CommandRun run(String... command) {
    String[] all = new String[command.length + 2];
    System.arraycopy(command, 0, all, 0, command.length);
    all[command.length] = "--data-dir";
    all[command.length + 1] = node.folder();
    return CommandRun.of(all);
  }

  @Test
  void offlineNodePassesTheProbe() {
    node.answer("/api/v1/health", "{\"verdict\":\"unhealthy\"," + OFFLINE + "}");

    CommandRun probe = run("health", "--probe", "--api", node.api());

    assertThat(probe.out()).isEqualTo("unhealthy\n");
    assertThat(probe.exitCode()).isZero();
  }

  @Test
  void probeNeedsNoToken() throws IOException {
    Files.delete(folder.resolve("api.token"));
    Files.writeString(
        folder.resolve("node.json"),
        "{\"api\":\"%s\",\"telemetry\":\"%s\"}".formatted(node.api(), node.api()));
    node.answer("/livez", "{}");
    node.answer("/readyz", "{" + OFFLINE + "}");

    assertThat(run("health", "--probe").out()).isEqualTo("unhealthy\n");
  }

  @Test
  void importSaysThatTheNodePrunesTransactions() throws IOException {
    Path file = folder.resolve("file");
    try (OutputStream out = Files.newOutputStream(file)) {
      PeerId writer = new PeerId("a".repeat(64));
      TransactionWriter transactions =
          TransactionWriter.begin(
              out, new FileHead(FileHead.Kind.TRANSACTIONS, 1, writer, "", 0, 0, 0, 0));
      transactions.add(1, 1, Transaction.of(new byte[] {1}));
      transactions.end(1, 0);
    }
    node.answer(
        "/api/v1/transactions/import", "{\"stored\":1,\"known\":0,\"after\":5,\"first\":7}");

    CommandRun run = run("import", "--offer-old", file.toString());

    assertThat(run.exitCode()).isZero();
    assertThat(run.err()).contains("the import exceeds the node's retention limit");
  }

  @Test
  void healthWaitsForAConnectingNode() {
    node.answer("/api/v1/health", "{\"verdict\":\"connecting\"}", "{\"verdict\":\"healthy\"}");

    assertThat(run("health", "--wait", "30").out()).startsWith("HEALTHY");
  }

  @Test
  void noteIsNoProblem() {
    node.answer(
        "/api/v1/health",
        "{\"verdict\":\"healthy\",\"summary\":\"a note\",\"findings\":[{\"severity\":\"info\"}]}");

    assertThat(run("health").lines().getFirst()).isEqualTo("HEALTHY  no problems found.");
  }

  @Test
  void queueExplainsEachStage() {
    node.look("\"submissions\":{\"reason\":\"no peer is connected\"}");
    node.answer(
        "/api/v1/queue",
        "{\"waiting\":3,\"capacity\":9,\"entries\":[{\"stage\":\"queued\"},{\"stage\":\"offered\"},{\"stage\":\"confirming\"}]}");

    assertThat(run("outbox").lines())
        .satisfiesExactly(
            heading -> assertThat(heading).endsWith("REASON"),
            queued -> assertThat(queued).endsWith("no peer is connected"),
            offered -> assertThat(offered).endsWith("announced; waiting for acknowledgements"),
            confirming ->
                assertThat(confirming).endsWith("stored by enough peers; still spreading"));
  }

  @Test
  void traceWithHopsIsOneJsonDocument() {
    String path = "/api/v1/transactions/" + HASH;
    node.answer(
        path + "/trace",
        "{\"schema\":\"trace/v1\",\"held\":true,\"hops\":{\"schema\":\"hops/v1\",\"hops\":[]}}");

    assertThat(run("trace", HASH, "--output", "json").lines())
        .containsExactly(
            "{\"schema\":\"trace/v1\",\"held\":true,\"hops\":{\"schema\":\"hops/v1\",\"hops\":[]}}");
  }

  @Test
  void raisedFindingShowsOnlyItsCause() {
    node.answer(
        "/api/v1/events",
        "{\"events\":[{\"code\":\"finding-raised\",\"fields\":{\"code\":\"net.offline\",\"cause\":\"no"
            + " peer answers\",\"remedy\":\"wait\"}}]}");

    assertThat(run("events").lines())
        .singleElement()
        .asString()
        .endsWith("finding-raised         net.offline: no peer answers");
  }

  /** A copied command without the folder would reach another node. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          top --count 1 | see 'sorcha-peer dead OPTIONS'
          submit --wait all --timeout 1ms FILE | 'sorcha-peer tx HASH OPTIONS' shows their progress
          peers | 'sorcha-peer health OPTIONS' says why
          """)
  void recommendedCommandNamesTheNode(String command, String advice) throws IOException {
    String file = Files.write(folder.resolve("file"), new byte[] {1}).toString();
    node.look("\"submissions\":{\"waiting\":0,\"refused\":1}");
    node.answer("/api/v1/metrics", "{}");
    node.answer("/api/v1/events", "{}");
    node.answer("/api/v1/transactions/" + HASH + "/status", "{\"connected\":1}");

    CommandRun run = run(command.replace("FILE", file).split(" "));

    assertThat(run.out() + run.err())
        .contains(advice.replace("OPTIONS", "--data-dir " + node.folder()));
  }

  @Test
  void absentAndSilentPeersAreCounted() {
    node.look("\"answering\":1,\"network\":{\"gone\":2}");
    node.answer("/api/v1/metrics", "{}");
    node.answer("/api/v1/events", "{}");

    assertThat(run("top", "--count", "1").out()).contains("4 of 5 peers reachable, 2 gone");
    assertThat(run("status").out()).contains("; only 1 answer; 2 gone");
  }

  @Test
  void topFillsTheTerminalWithWholeLines() {
    String event = "{\"fields\":{\"text\":\"" + "x".repeat(300) + "\"}}";
    node.answer("/api/v1/metrics", "{}");
    node.answer("/api/v1/events", "{\"events\":[" + String.join(",", nCopies(500, event)) + "]}");
    TerminalSize size = TerminalSize.current();

    CommandRun run = CommandRun.onTerminal("top", "--count", "1", "--data-dir", node.folder());

    assertThat(run.out().replace("\u001b[H\u001b[2J", "").lines())
        .hasSize(size.rows() - 1)
        .allMatch(line -> line.length() <= size.columns())
        .anyMatch(line -> line.startsWith("network"));
  }

  @Test
  void exportedDeadLettersAreSubmittedAgain() throws IOException {
    Path exported = Files.writeString(folder.resolve("dead.jsonl"), "{\"data\":\"AQ==\"}\n");

    assertThat(run("submit", "--exported", exported.toString()).lines())
        .containsExactly(HASH + "  1  new");
  }
}
