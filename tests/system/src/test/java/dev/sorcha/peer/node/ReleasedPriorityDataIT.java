package dev.sorcha.peer.node;

import static dev.sorcha.peer.node.ReleasedPrivateData.run;
import static dev.sorcha.peer.node.ReleasedPrivateData.text;
import static dev.sorcha.peer.node.ReportedState.columns;
import static dev.sorcha.peer.node.ReportedState.digest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.support.Checkout;
import dev.sorcha.peer.support.ReleasedData;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * The data that commit c589218 wrote, with priority topics, shares of the outbox, withdrawn rights,
 * messages that the index had not saved, and an MQTT bridge.
 */
@Tag("system")
@Timeout(600)
final class ReleasedPriorityDataIT {

  private static final String COMMIT = "c589218";
  private static final Path DATA = Checkout.file("tests/data/" + COMMIT);
  private static final RecordedReport HUB = new RecordedReport(COMMIT, "state.txt");
  private static final RecordedReport MESSAGES = new RecordedReport(COMMIT, "messages.txt");
  private static final RecordedReport LEAF = new RecordedReport(COMMIT, "leaf.txt");

  private static final String MESSAGE_KINDS = "message|arrival|bulk|fresh";

  /** A line of any other kind must be part of the state, so that none goes unchecked. */
  private static final String OTHER_KINDS =
      "setting|unread|resumes|select|since|retry|exported|room|grant|then|from-broker|to-broker";

  /** This subscriber's cursor may get a new position, so it has only the line {@code resumes}. */
  private static final String LIVE = "live";

  private static final String PROBE = "probe";

  private final Path root;
  @AutoClose private final Nodes nodes;

  ReleasedPriorityDataIT(@TempDir Path root) {
    this.root = root;
    this.nodes = new Nodes(root);
  }

  @Test
  void folderOfTheHubOpensInFullTwice() throws Exception {
    ReleasedData.unpack(COMMIT, "killed", root);

    // The second start reads what the first one migrated.
    for (int start = 0; start < 2; start++) {
      ReportedState hub = start("killed", HUB);
      assertIsTheHub(hub);
      hub.node().close();
    }
  }

  @Test
  void folderOfTheLeafOpensInFullTwice() throws Exception {
    ReleasedData.unpack(COMMIT, "leaf", root);

    for (int start = 0; start < 2; start++) {
      ReportedState leaf = start("shop-1", LEAF);
      assertMessages(leaf, LEAF);
      assertState(leaf, LEAF);
      leaf.node().close();
    }
  }

  @Test
  void backupRestoresInFullAndExchangesWhatItAndTheLeafLack() throws Exception {
    run(root.resolve("restored"), "restore", DATA.resolve("backup.tar.gz").toString());
    ReportedState hub = start("restored", HUB);
    assertIsTheHub(hub);
    // The network's other full member is not among the released data.
    run(hub.dataDir(), "network", "confirm-restore");

    linkLeafTo(hub);
  }

  @Test
  void exportImportsInFull() throws Exception {
    run(root.resolve("empty"), "network", "create", "chain");
    ReportedState empty = start("empty", HUB);

    run(empty.dataDir(), "import", DATA.resolve("all.sorcha.gz").toString());

    assertThat(ReleasedPrivateData.verifiedDeliveries(empty.node())).hasSize(704);
    eventually(() -> {
      List<String> ids = empty.messages().stream().map(it -> text(it, "id")).sorted().toList();
      assertThat(HUB.lines("exported"))
          .containsExactly("exported " + ids.size() + " " + digest(ids));
    });
  }

  @Test
  void killedNodesExchangeWhatTheyLackAndTheBridgeResumesItsSessions() throws Exception {
    ReleasedData.unpack(COMMIT, "killed", root);
    ReportedState leaf = linkLeafTo(start("killed", HUB));
    List<String[]> routes = LEAF.rows("from-broker");

    try (BridgeWithBroker bridge = new BridgeWithBroker(root.resolve("mqtt"))) {
      // These wait in the sessions that the released bridge has left, and reach no other.
      for (String[] route : routes) {
        bridge.createSession(route[1], route[2]);
        bridge.publish(route[3], "queued");
      }
      bridge.createSession("device", "shore/#");

      bridge.start(DATA.resolve("bridge.yaml"), leaf.dataDir(), leaf.token("mqtt"));

      List<String> expected = LEAF.lines("to-broker");
      assertThat(bridge.receive("device", "shore/#", expected.size()))
          .map(it -> "to-broker " + it.replaceFirst("^(\\S+ \\S+) .*sorcha-id:(.{10}).*", "$1 $2"))
          .containsExactlyInAnyOrderElementsOf(expected);
      for (String[] route : routes) {
        eventually(() ->
            assertThat(leaf.messages(route[4]))
                .filteredOn(it -> it.path("text").asString("").equals("queued"))
                .map(it -> text(it.required("headers"), "mqtt-topic"))
                .containsExactly(route[3]));
      }
    }
  }

  /** Carries out the lines {@code room}, {@code grant} and {@code then}, and returns the leaf. */
  private ReportedState linkLeafTo(ReportedState hub) throws Exception {
    ReleasedData.unpack(COMMIT, "leaf", root);
    ReportedState alone = start("shop-1", LEAF);
    for (String[] row : LEAF.rows("room")) {
      JsonNode response = alone.send(alone.publication(row[1], row[2], PROBE));
      assertThat(response.has("envelope") ? "accepted" : text(response, "code"))
          .as(String.join(" ", row))
          .isEqualTo(row[3]);
    }
    alone.node().close();
    for (String[] row : HUB.rows("grant")) {
      run(hub.dataDir(), "network", "rights", row[1], "--add-receive", row[2]);
    }

    ReportedState leaf = start("shop-1", LEAF, hub.node());

    eventually(() -> {
      assertThat(additions(hub, MESSAGES)).isEqualTo(HUB.lines("then"));
      assertThat(additions(leaf, LEAF)).isEqualTo(LEAF.lines("then"));
      assertThat(leaf.outbox()).containsExactly("waiting 0", "dead-letters 0");
    });
    return leaf;
  }

  /** Returns the lines {@code then} for the messages that a report lacks, without the probes. */
  private static List<String> additions(ReportedState state, RecordedReport report)
      throws Exception {
    Set<String> known =
        Set.copyOf(
            Stream.concat(report.column("message", 2).stream(), report.column("fresh", 1).stream())
                .toList());
    return ReportedState.additions(
        state.messages().stream()
            .filter(it -> !known.contains(text(it, "id")) && !isIn(it, "bulk"))
            .filter(it -> !it.path("text").asString("").equals(PROBE))
            .toList());
  }

  private ReportedState start(String name, RecordedReport report, PeerNode... bootstrap)
      throws Exception {
    Path folder = root.resolve(name);
    if (Files.exists(folder.resolve("peers.db"))) {
      ReleasedData.forgetPeers(folder);
    }
    return new ReportedState(
        nodes.startConfined(report.settings(nodes.settings(name, bootstrap))), folder);
  }

  private static void assertIsTheHub(ReportedState hub) throws Exception {
    assertMessages(hub, MESSAGES);
    assertState(hub, HUB);
    for (String[] row : HUB.rows("since")) {
      assertThat(hub.read("messages?limit=1&since=" + row[1]).required("messages"))
          .map(it -> text(it, "position"))
          .containsExactly(row[2]);
    }
  }

  private static void assertMessages(ReportedState state, RecordedReport report) throws Exception {
    // The node indexes the unsaved messages again after it has started.
    eventually(() -> assertThat(state.messages("fresh.*")).hasSameSizeAs(report.lines("fresh")));
    List<JsonNode> all = state.messages();
    List<JsonNode> bulk = all.stream().filter(it -> isIn(it, "bulk")).toList();
    List<String> lines =
        new ArrayList<>(
            ReportedState.messagesAndArrivals(
                all.stream().filter(it -> !isIn(it, "bulk") && !isIn(it, "fresh")).toList()));
    if (!bulk.isEmpty()) {
      lines.add("bulk " + bulk.size() + " " + digest(ReportedState.messagesAndArrivals(bulk)));
    }
    all.stream().filter(it -> isIn(it, "fresh")).forEach(it -> lines.add(freshLine(it)));
    assertThat(lines).isEqualTo(report.lines(MESSAGE_KINDS));
  }

  private static String freshLine(JsonNode message) {
    return String.join(
        " ",
        "fresh",
        columns(message, "id", "topic"),
        text(message.required("origin"), "name"),
        columns(message, "epoch", "number", "order", "publishedAt", "receivedAt", "idempotencyKey"),
        ReportedState.payloadDigest(message));
  }

  private static void assertState(ReportedState state, RecordedReport report) throws Exception {
    eventually(() ->
        assertThat(withoutLive(Stream.concat(outbox(state), state.overview().stream())))
            .containsExactlyInAnyOrderElementsOf(
                report.lines("(?!(%s|%s) )\\S+".formatted(MESSAGE_KINDS, OTHER_KINDS))));
    assertThat(report.lines("resumes")).containsExactly(state.resumption(LIVE));
    assertThat(withoutLive(state.unread().stream())).isEqualTo(report.lines("unread"));
    for (String[] row : report.rows("select")) {
      List<String> positions =
          state.messages(row[1]).stream()
              .filter(it -> !isIn(it, "fresh"))
              .map(it -> text(it, "position"))
              .toList();
      assertThat(positions.size() + " " + digest(positions))
          .as(row[1])
          .startsWith(row[2] + " " + row[3]);
    }
    report.assertRetriesAreRecognised(state);
  }

  /** Returns the lines {@code waiting}, {@code dead-letters} and {@code outboxes}. */
  private static Stream<String> outbox(ReportedState state) throws Exception {
    List<String> lines = state.outbox();
    List<String> entries = lines.stream().filter(it -> it.startsWith("outbox ")).toList();
    return Stream.concat(
        lines.stream().filter(it -> !it.startsWith("outbox ")),
        Stream.of("outboxes " + entries.size() + " " + digest(entries)));
  }

  private static List<String> withoutLive(Stream<String> lines) {
    return lines.filter(it -> !it.matches("(subscriber|unread) " + LIVE + " .*")).toList();
  }

  private static boolean isIn(JsonNode message, String prefix) {
    return text(message, "topic").startsWith(prefix + ".");
  }

  private static void eventually(ThrowingRunnable assertion) {
    await().atMost(Nodes.SOON).untilAsserted(assertion);
  }
}
