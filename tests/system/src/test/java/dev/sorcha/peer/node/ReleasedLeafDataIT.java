package dev.sorcha.peer.node;

import static dev.sorcha.peer.node.ReleasedPrivateData.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.base.config.TopicSettings;
import dev.sorcha.peer.net.network.Invitation;
import dev.sorcha.peer.net.network.PrivateNetwork;
import dev.sorcha.peer.support.Checkout;
import dev.sorcha.peer.support.ReleasedData;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** The data that commit c70fece wrote, with a leaf, a replaced key and waiting messages. */
@Tag("system")
@Timeout(300)
final class ReleasedLeafDataIT {

  private static final String COMMIT = "c70fece";
  private static final Path DATA = Checkout.file("tests/data/" + COMMIT);
  private static final RecordedReport HUB = new RecordedReport(COMMIT, "state.txt");
  private static final RecordedReport LEAF = new RecordedReport(COMMIT, "leaf.txt");
  private static final RecordedReport MESSAGES = new RecordedReport(COMMIT, "messages.txt");
  private static final RecordedReport DELIVERIES = new RecordedReport(COMMIT, "deliveries.txt");

  /** Shortly after the data was written. A gap is a finding for only a day. */
  private static final Instant SAME_DAY = Instant.parse("2026-12-31T23:00:00Z");

  private final Path root;
  @AutoClose private final Nodes nodes;

  ReleasedLeafDataIT(@TempDir Path root) {
    this.root = root;
    this.nodes = new Nodes(root);
  }

  @ParameterizedTest
  @ValueSource(strings = {"killed", "stopped"})
  void folderOfTheHubOpensInFullTwice(String name) throws Exception {
    ReleasedData.unpack(COMMIT, name, root);

    // The second start reads what the first one migrated.
    for (int start = 0; start < 2; start++) {
      ReportedState hub = start(name);
      assertIsTheHub(hub);
      hub.node().close();
    }
  }

  @Test
  void folderOfTheLeafOpensInFullTwice() throws Exception {
    ReleasedData.unpack(COMMIT, "leaf", root);

    for (int start = 0; start < 2; start++) {
      ReportedState leaf = start("shop-1");
      assertThat(leaf.messagesAndArrivals()).isEqualTo(LEAF.lines("message|arrival"));
      assertState(leaf, LEAF);
      assertThat(findings(leaf))
          .as("its gap is dismissed")
          .noneMatch(it -> it.startsWith("delivery."));
      leaf.node().close();
    }

    Files.delete(root.resolve("shop-1/dismissed-losses"));
    ReportedState control = start("shop-1");
    await()
        .atMost(Nodes.SOON)
        .untilAsserted(
            () -> assertThat(findings(control)).anyMatch(it -> it.startsWith("delivery.")));
  }

  @Test
  void backupRestoresInFullAndItsWaitEnds() throws Exception {
    ReleasedPrivateData.run(
        root.resolve("restored"), "restore", DATA.resolve("backup.tar.gz").toString());
    ReportedState hub = start("restored");
    assertIsTheHub(hub);

    byte[] awaited = Base64.getDecoder().decode(HUB.lines("awaited").getFirst().split(" ", 2)[1]);
    hub.send(
        hub.request(ReportedState.OPERATOR, "transactions")
            .POST(HttpRequest.BodyPublishers.ofByteArray(awaited)));

    await()
        .atMost(Nodes.SOON)
        .untilAsserted(
            () -> assertThat(hub.messagesAfter(25)).isEqualTo(HUB.lines("then stock.mill")));
    assertThat(ReleasedPrivateData.run(hub.dataDir(), "get", "748fc6beb7")).isEqualTo("tea=6");
  }

  @Test
  void exportImportsInFull() throws Exception {
    Path folder = root.resolve("empty");
    ReleasedPrivateData.run(folder, "network", "create", "chain");
    var empty =
        new ReportedState(
            nodes.startConfined(nodes.settings("empty").with(it -> it.localListeners = true)),
            folder);

    ReleasedPrivateData.run(folder, "import", DATA.resolve("all.sorcha.gz").toString());

    assertThat(ReleasedPrivateData.verifiedDeliveries(empty.node()))
        .map(it -> it.id().hex())
        .containsExactlyInAnyOrderElementsOf(DELIVERIES.column("\\d+", 1));
    await()
        .atMost(Nodes.SOON)
        .untilAsserted(() ->
            assertThat(empty.messages())
                .map(it -> text(it, "id"))
                .containsAll(MESSAGES.column("message", 2)));
  }

  @Test
  void killedNetworkResumesAndEmptiesEveryOutbox() throws Exception {
    for (String archive : List.of("killed", "others", "leaf")) {
      ReleasedData.unpack(COMMIT, archive, root);
    }
    ReportedState hub = start("killed");
    ReportedState second = start("hub-2", hub.node());
    ReportedState mill = start("mill", hub.node(), second.node());
    ReportedState leaf = start("shop-1", hub.node(), second.node());

    Map.of(hub, 31, second, 33, mill, 34, leaf, 23)
        .forEach((member, count) ->
            await(member.node().name())
                .atMost(Nodes.SOON)
                .untilAsserted(() -> {
                  assertThat(member.outbox()).containsExactly("waiting 0", "dead-letters 0");
                  assertThat(member.waits()).isEmpty();
                  assertThat(member.messages())
                      .map(it -> text(it, "order"))
                      .hasSize(count)
                      .containsOnly("next");
                }));
    assertThat(hub.messagesAfter(25)).isEqualTo(HUB.lines("then"));
    assertThat(leaf.messagesAfter(21)).isEqualTo(LEAF.lines("then"));
  }

  /** Starts a node with the settings and the date that it had when it wrote its folder. */
  private ReportedState start(String name, PeerNode... bootstrap) throws Exception {
    ReleasedData.forgetPeers(root.resolve(name));
    var settings =
        nodes
            .settings(name, bootstrap)
            .with(it -> {
              it.localListeners = true;
              it.membership = it.membership.withFailureThreshold(100);
              it.topics = new TopicSettings(it.topics.maxWait(), Duration.ofDays(1));
              if (name.equals("hub-2")) {
                it.gossip = it.gossip.withMaxTransactionBytes(400 << 10);
              }
            });
    return new ReportedState(nodes.startConfinedAt(SAME_DAY, settings), root.resolve(name));
  }

  private static void assertIsTheHub(ReportedState hub) throws Exception {
    assertThat(hub.messagesAndArrivals()).isEqualTo(MESSAGES.lines("message|arrival"));
    assertThat(ReleasedPrivateData.verifiedDeliveries(hub.node()))
        .map(it -> it.from().map(peer -> peer.hex()).orElse("local"))
        .isEqualTo(DELIVERIES.column("\\d+", 3));
    assertState(hub, HUB);
    await()
        .atMost(Nodes.SOON)
        .untilAsserted(() ->
            assertThat(hub.read("health").findValuesAsString("cause"))
                .as("audit, billing and the validator")
                .anyMatch(it -> it.endsWith("; 3 subscribers have rejections")));
    assertThat(acknowledgeAsBooks(hub, "books").path("acknowledged").asInt(0)).isEqualTo(13);
    assertThat(acknowledgeAsBooks(hub, "files").path("status").asInt(0)).isEqualTo(403);
    assertThat(PrivateNetwork.of(hub.dataDir()).orElseThrow().statements().roster().invitations())
        .extracting(it -> it.terms().name(), it -> it.terms().uses(), it -> it.usedBy().size())
        .contains(tuple("shop", 3, 1));
    assertThat(Invitation.parse(Invitation.read(DATA.resolve("invitation.txt"))).addresses())
        .map(Object::toString)
        .containsExactly("127.0.0.1:7001");
  }

  private static JsonNode acknowledgeAsBooks(ReportedState hub, String subscriber)
      throws Exception {
    return hub.send(
        hub.request("books", "subscribers/" + subscriber + "/ack")
            .POST(HttpRequest.BodyPublishers.ofString("{\"sequence\":13}")));
  }

  private static void assertState(ReportedState state, RecordedReport report) throws Exception {
    await()
        .atMost(Nodes.SOON)
        .untilAsserted(() ->
            assertThat(Stream.concat(state.outbox().stream(), state.overview().stream()))
                .containsExactlyInAnyOrderElementsOf(
                    report.lines("(?!message|arrival|unread|retry|awaited|then)\\S+")));
    assertThat(state.unread()).isEqualTo(report.lines("unread"));
    report.assertRetriesAreRecognised(state);
  }

  private static List<String> findings(ReportedState state) throws Exception {
    return state.read("health").findValuesAsString("code");
  }
}
