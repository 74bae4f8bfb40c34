package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.sorcha.peer.app.cli.Cli;
import dev.sorcha.peer.app.cli.terminal.Console;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.Delivery;
import dev.sorcha.peer.support.ApiClient;
import dev.sorcha.peer.support.Checkout;
import dev.sorcha.peer.support.ReleasedData;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The tests of the data folders, backup and export that a node of a private network wrote with a
 * released commit. Every later version opens them in full.
 */
abstract class ReleasedPrivateData {

  final Path data;
  private final String commit;
  private final String id;
  private final List<String> hashes;

  @TempDir Path root;
  private Nodes nodes;

  ReleasedPrivateData(String commit, String id) {
    this.data = Checkout.file("tests/data/" + commit);
    this.commit = commit;
    this.id = id;
    this.hashes = lines("deliveries.txt").stream().map(line -> line.split(" +", 3)[1]).toList();
  }

  /** Returns the backup in the form that {@code restore} takes. */
  abstract Path backup() throws Exception;

  /** Checks the state that differs between the releases. */
  abstract void assertOwnState(PeerNode node) throws Exception;

  /** Returns the sequences that wait in the outbox. */
  IntStream waiting() {
    return IntStream.rangeClosed(23, 32);
  }

  /** Returns the sequence of the only dead letter. */
  int deadLetter() {
    return 22;
  }

  /** Checks what a node derives from the imported transactions, if anything. */
  void assertImported(PeerNode node) throws Exception {}

  @BeforeEach
  void begin() {
    nodes = new Nodes(root);
  }

  @AfterEach
  void end() {
    nodes.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"killed", "stopped"})
  void dataFolderOpensInFullTwice(String name) throws Exception {
    Path folder = ReleasedData.unpack(commit, name, root);
    ReleasedData.forgetPeers(folder);
    String token =
        Files.readString(folder.resolve("api.tokens")).strip().replaceAll("(?s).*\\s", "");

    // The second start reads what the first one migrated.
    for (int start = 0; start < 2; start++) {
      try (PeerNode node = start(name)) {
        assertIsWhole(node);
        assertThat(statusWith(token, node, "GET", "subscribers")).isEqualTo(200);
        assertThat(statusWith(token, node, "POST", "transactions")).as("empty").isEqualTo(400);
        assertThat(statusWith(token, node, "POST", "peers/refresh")).isEqualTo(403);
      }
    }
  }

  @Test
  void backupRestoresInFull() throws Exception {
    run(root.resolve("restored"), "restore", backup().toString());
    ReleasedData.forgetPeers(root.resolve("restored"));

    assertIsWhole(start("restored"));
  }

  @Test
  void exportImportsInFull() throws Exception {
    run(root.resolve("empty"), "network", "create", "acme");
    PeerNode node = start("empty");

    run(root.resolve("empty"), "import", data.resolve("all.sorcha.gz").toString());

    assertThat(verifiedDeliveries(node))
        .extracting(delivery -> delivery.id().hex())
        .containsExactlyInAnyOrderElementsOf(hashes);
    assertImported(node);
  }

  PeerNode start(String name, PeerNode... bootstrap) throws StartException {
    return nodes.startConfined(
        nodes.settings(name, bootstrap).with(changes -> changes.localListeners = true));
  }

  private void assertIsWhole(PeerNode node) throws Exception {
    assertThat(node.id().hex()).isEqualTo(id);
    assertDeliveries(node, "deliveries.txt");
    assertOutbox(node);
    assertVerdict(node);
    assertOwnState(node);
  }

  void assertDeliveries(PeerNode node, String file) throws Exception {
    assertThat(verifiedDeliveries(node))
        .extracting(delivery ->
            String.join(
                "  ",
                String.valueOf(delivery.sequence()),
                delivery.id().hex(),
                String.valueOf(delivery.sizeBytes()),
                delivery.from().map(PeerId::hex).orElse("local")))
        .isEqualTo(lines(file));
  }

  static List<Delivery> verifiedDeliveries(PeerNode node) throws Exception {
    List<Delivery> deliveries = Nodes.deliveriesAfter(node, 0, 1_000, Duration.ZERO);
    for (Delivery delivery : deliveries) {
      assertThat(TxId.hash(node.find(delivery.id()).orElseThrow().bytes()))
          .isEqualTo(delivery.id());
    }
    return deliveries;
  }

  private void assertOutbox(PeerNode node) throws Exception {
    List<String> outbox = new ArrayList<>();
    for (String after = "0"; !after.isEmpty(); ) {
      JsonNode page = read(node, "queue?after=" + after);
      outbox.addAll(page.findValuesAsString("hash"));
      after = text(page, "next");
    }
    assertThat(outbox).isEqualTo(waiting().mapToObj(this::hash).toList());
    JsonNode letters = read(node, "dead-letters").path("deadLetters");
    assertThat(letters.findValuesAsString("hash")).containsExactly(hash(deadLetter()));
    assertThat(letters.path(0).path("reason").asString()).contains("larger than it carries");
  }

  private void assertVerdict(PeerNode node) throws Exception {
    assertThat(read(node, "transactions/" + hash(1) + "/status").path("verdicts"))
        .extracting(
            row -> text(row, "subscriber"),
            row -> text(row, "accepted"),
            row -> text(row, "reason"))
        .containsExactly(tuple("billing", "false", "no such account"));
  }

  JsonNode read(PeerNode node, String path) throws Exception {
    return JsonMapper.shared().readTree(nodes.read(node, path));
  }

  static String text(JsonNode object, String member) {
    return object.required(member).asString("");
  }

  String hash(int sequence) {
    return hashes.get(sequence - 1);
  }

  final List<String> lines(String file) {
    try {
      return Files.readAllLines(data.resolve(file));
    } catch (IOException unreadable) {
      throw new AssertionError(unreadable);
    }
  }

  static int statusWith(String token, PeerNode node, String method, String path) throws Exception {
    ApiClient api = ApiClient.at(node.api().orElseThrow() + "/api/v1/").withToken(token);
    return api.call(method, path, "").statusCode();
  }

  /** Runs a command that must succeed, and returns what it prints into a pipe. */
  static String run(Path dataDir, String... arguments) {
    var output = new ByteArrayOutputStream();
    var errors = new ByteArrayOutputStream();
    var console =
        new Console(
            InputStream.nullInputStream(),
            new PrintStream(output, true, StandardCharsets.UTF_8),
            new PrintStream(errors, true, StandardCharsets.UTF_8),
            Map.of(),
            false);
    String[] all =
        Stream.concat(Stream.of(arguments), Stream.of("--data-dir", dataDir.toString()))
            .toArray(String[]::new);
    assertThat(Cli.run(console, all)).as("%s: %s%s", List.of(arguments), output, errors).isZero();
    return output.toString(StandardCharsets.UTF_8);
  }
}
