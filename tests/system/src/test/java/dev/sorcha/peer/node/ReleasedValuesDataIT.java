package dev.sorcha.peer.node;

import static dev.sorcha.peer.node.ReleasedPrivateData.run;
import static dev.sorcha.peer.node.ReleasedPrivateData.text;
import static dev.sorcha.peer.node.ReportedState.OPERATOR;
import static dev.sorcha.peer.node.ReportedState.columns;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.support.Checkout;
import dev.sorcha.peer.support.ReleasedData;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * The data that commit 651c33f wrote, with tables of values, deadlines, a restored authority and
 * databases outside the data folder.
 */
@Tag("system")
@Timeout(300)
final class ReleasedValuesDataIT {

  private static final String COMMIT = "651c33f";
  private static final Path DATA = Checkout.file("tests/data/" + COMMIT);
  private static final RecordedReport HUB = new RecordedReport(COMMIT, "hub.txt");
  private static final RecordedReport LEAF = new RecordedReport(COMMIT, "leaf.txt");
  private static final RecordedReport IMPORTER = new RecordedReport(COMMIT, "importer.txt");

  /** The lines of a node's state. An unknown kind is among them, so that none goes unchecked. */
  private static final String STATE =
      "(?!(setting|finding|retry|invitation|restored-at|then) )\\S+";

  /** A few minutes after the nodes were killed. */
  private static final Instant THEN = Instant.parse("2027-01-04T21:00:00Z");

  private final Instant began = Instant.now();
  private final Path root;
  @AutoClose private final Nodes nodes;

  ReleasedValuesDataIT(@TempDir Path root) {
    this.root = root;
    this.nodes = new Nodes(root);
  }

  @Test
  void killedNodesOpenInFullAndExchangeWhatTheyLack() throws Exception {
    unpack("hub");
    unpack("leaf");
    ReportedState lone = start("leaf", "shop-1", LEAF);
    assertHas(lone, LEAF.lines(STATE), LEAF);
    lone.node().close();
    start("hub", "office", HUB).node().close();

    // These starts read what the first ones migrated.
    ReportedState hub = start("hub", "office", HUB);
    assertIsTheHub(hub);
    ReportedState leaf = start("leaf", "shop-1", LEAF, hub.node());

    assertGains(hub, HUB);
    assertGains(leaf, LEAF);
    eventually(() -> assertThat(new ValuesReport(leaf).outbox()).isEmpty());
    assertReaderFollows(hub, leaf, "all.prices");
    assertReaderFollows(leaf, hub, "stock.shop-1");
    assertThat(text(change(hub, "all.hours"), "code")).isEqualTo("NOT_OWNER");
  }

  @Test
  void backupRestoresInFull() throws Exception {
    run(root.resolve("restored/peer-data"), "restore", DATA.resolve("backup.tar.gz").toString());

    ReportedState hub = start("restored", "office", HUB);

    assertHas(hub, replaced(HUB.lines(STATE), " office owner ", " office paused "), HUB);
    eventually(() ->
        assertThat(replaced(new ValuesReport(hub).invitations(), " \\d+$", ""))
            .containsExactlyInAnyOrderElementsOf(
                replaced(
                    replaced(HUB.lines("invitation"), " \\d+$", ""), " open ", " withdrawn ")));
  }

  @Test
  void exportImportsInFull() throws Exception {
    ReportedState importer = start("importer", "importer", IMPORTER);

    run(importer.dataDir(), "import", DATA.resolve("all.sorcha.gz").toString());

    ValuesReport report = new ValuesReport(importer);
    assertThat(unnumbered(report.transactions()))
        .containsExactlyInAnyOrderElementsOf(unnumbered(HUB.lines("transaction")));
    eventually(() -> {
      assertThat(unnumbered(report.messages()))
          .containsExactlyInAnyOrderElementsOf(unnumbered(asOutsider("message")));
      assertThat(report.tables())
          .containsExactlyInAnyOrderElementsOf(
              replaced(asOutsider("table"), " (owner|paused) ", " reader "));
    });
  }

  /** An export has no member list, so its importer knows neither names nor the status of keys. */
  private static List<String> asOutsider(String kind) throws Exception {
    List<String> lines = replaced(HUB.lines(kind), " valid ", " unknown ");
    for (String[] member : HUB.rows("member")) {
      lines = replaced(lines, " " + member[1] + " ", " " + member[2] + " ");
    }
    return lines;
  }

  private static void assertIsTheHub(ReportedState hub) throws Exception {
    assertHas(hub, HUB.lines(STATE), HUB);
    ValuesReport report = new ValuesReport(hub);
    eventually(() -> assertThat(report.findings()).containsAll(HUB.lines("finding")));
    assertThat(report.invitations()).containsExactlyInAnyOrderElementsOf(HUB.lines("invitation"));
    JsonNode invited = hub.send(post(hub, OPERATOR, "network/invitations", "{\"name\":\"stall\"}"));
    assertThat(HUB.column("restored-at", 1)).containsExactly(text(invited, "restoredAt"));
  }

  private static void assertHas(ReportedState node, List<String> state, RecordedReport recorded)
      throws Exception {
    for (String line : recorded.lines("retry")) {
      String[] row = line.split(" ", 6);
      assertThat(columns(repeat(node, row, row[5]), "already", "envelope"))
          .as(line)
          .startsWith("true " + row[4]);
      String otherDeadline =
          row[5].replaceFirst("\\[\\{(\"expiresAt\":\\d+,)?", "[{\"expiresAt\":1000000000007,");
      assertThat(text(repeat(node, row, otherDeadline), "code")).as(line).isEqualTo("KEY_REUSED");
    }
    // The node may index its last messages again after it has started.
    eventually(
        () -> assertThat(new ValuesReport(node).all()).containsExactlyInAnyOrderElementsOf(state));
  }

  private static JsonNode repeat(ReportedState node, String[] retry, String body) throws Exception {
    return node.send(
        post(node, retry[1], "topics/" + retry[2] + "/batch", body)
            .header("Idempotency-Key", retry[3]));
  }

  private static void assertGains(ReportedState node, RecordedReport recorded) throws Exception {
    List<String> expected = unnumbered(recorded.lines("message|then"));
    eventually(() ->
        assertThat(unnumbered(new ValuesReport(node).messages()))
            .containsExactlyInAnyOrderElementsOf(expected));
  }

  private static void assertReaderFollows(ReportedState owner, ReportedState reader, String topic)
      throws Exception {
    assertThat(text(change(owner, topic), "changed")).isEqualTo("1");

    String path = "values/" + topic + "?origin=" + owner.node().id().hex();
    JsonNode table = owner.read(path);
    eventually(() -> {
      JsonNode copy = reader.read(path);
      assertThat(columns(copy, "version", "complete")).isEqualTo(text(table, "version") + " true");
      assertThat(copy.required("values")).isEqualTo(table.required("values"));
    });
  }

  private static JsonNode change(ReportedState node, String topic) throws Exception {
    return node.send(
        node.request(OPERATOR, "values/" + topic)
            .method("PATCH", BodyPublishers.ofString("{\"values\":{\"tea\":\"1\"}}")));
  }

  private static HttpRequest.Builder post(
      ReportedState node, String token, String path, String body) throws Exception {
    return node.request(token, path).POST(BodyPublishers.ofString(body));
  }

  /** Unpacks a working directory, whose stored paths then lead to its new place. */
  private void unpack(String name) throws Exception {
    Path location =
        ReleasedData.unpack(COMMIT, name, root).resolve("peer-data/database-location.json");
    String place = root.toRealPath().toString();
    Files.writeString(location, Files.readString(location).replace("/srv/bakery", place));
  }

  private ReportedState start(
      String workingDirectory, String name, RecordedReport recorded, PeerNode... bootstrap)
      throws Exception {
    Path folder = root.resolve(workingDirectory, "peer-data");
    if (Files.exists(folder.resolve("peers.db"))) {
      ReleasedData.forgetPeers(folder);
    }
    NodeSettings settings =
        recorded.settings(nodes.settings(name, bootstrap).with(it -> it.dataDir = folder));
    Path database = root.resolve(workingDirectory).resolve(settings.queueFile()).normalize();
    Instant now = THEN.plus(Duration.between(began, Instant.now()));
    return new ReportedState(
        nodes.startConfinedAt(now, settings.with(it -> it.queueFile = database)), folder);
  }

  /** Removes the kind and any position or sequence from each line. */
  private static List<String> unnumbered(List<String> lines) {
    return replaced(lines, "^\\S+ (\\d+ )?", "");
  }

  private static List<String> replaced(List<String> lines, String pattern, String replacement) {
    return lines.stream().map(line -> line.replaceFirst(pattern, replacement)).toList();
  }

  private static void eventually(ThrowingRunnable assertion) {
    await().pollDelay(Duration.ZERO).atMost(Nodes.SOON).untilAsserted(assertion);
  }
}
