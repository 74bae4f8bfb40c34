package dev.sorcha.peer.node.released;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.node.EmulatedLine;
import dev.sorcha.peer.node.FrontServer;
import dev.sorcha.peer.node.released.Program.Node;
import dev.sorcha.peer.ports.Ports;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import tools.jackson.databind.JsonNode;

/**
 * Sites that nobody can dial reach their hub only through Debian's HAProxy, on a line of 10 Mbit/s.
 * The proxy resets all connections every five seconds, or rejects every handshake that offers
 * HTTP/2.
 */
@Tag("system")
final class HaproxyIT {

  private static final int LARGE_BYTES = 5_000_000;
  private static final int MAX_BYTES_AT_LEAF = 1_000_000;

  /** Each message of a bulk request has its own topic, and so its own transaction. */
  private static final int TOPICS = 250;

  private final NodeApi api = new NodeApi();
  private final Random random = new Random(1);

  @TempDir Path folder;

  /** The port of HAProxy. */
  private int door;

  @BeforeEach
  void choosePort() throws IOException {
    door = Ports.unused();
  }

  enum Obstacle {
    RESETS,
    REJECTS_HTTP2
  }

  @Test
  void sitesJoinAndCatchUpAlthoughHttp2IsRejected() throws Exception {
    catchUp(Obstacle.REJECTS_HTTP2, TOPICS, 1_500_000);
  }

  @ParameterizedTest
  @EnumSource
  @Tag("long")
  void branchAndLeafCatchUpOn5000TransactionsAndALargeOne(Obstacle obstacle) throws Exception {
    catchUp(obstacle, 5_000, LARGE_BYTES);
  }

  private void catchUp(Obstacle obstacle, int count, int largeBytes) throws Exception {
    try (Program program = Program.cached(folder)) {
      Node hub = startHub(program);
      try (EmulatedLine line = lineTo(hub);
          FrontServer _ = haproxy(obstacle, line)) {
        List<Node> sites =
            List.of(
                startBranch(program, joining(hub, "\"name\":\"branch\"")),
                program.startNode("leaf", joiningAsLeaf(hub)));
        for (Node site : sites) {
          awaitLinked(site.awaitReady(1), obstacle == Obstacle.RESETS ? "stream out" : "rest");
          site.stop();
        }
        for (int i = 0; i < count; i += TOPICS) {
          publishInEveryTopic(hub);
        }
        api.post(hub, "/topics/prices.large/messages", bytes(largeBytes));
        Set<TxId> missed = idsOf(hub);
        assertThat(missed).hasSize(count + 1);

        sites = List.of(startBranch(program, ""), program.startNode("leaf", ""));

        for (Node site : sites) {
          awaitExactly(site.awaitReady(1), missed);
        }
        api.post(sites.getFirst(), "/topics/stock/messages", bytes(largeBytes));
        api.post(sites.getLast(), "/topics/sales/messages", bytes(MAX_BYTES_AT_LEAF));
        await().atMost(Program.TIMEOUT).until(() -> api.lastSequence(hub) == count + 3);
        for (Node site : sites) {
          await()
              .atMost(Program.TIMEOUT)
              .until(() -> api.get(site, "/queue").required("waiting").asInt() == 0);
          assertFindings(site, obstacle);
        }
        assertThat(idsOf(hub)).hasSize(count + 3);
        assertThat(findings(hub)).noneMatch(code -> code.matches("(proto|delivery|history)\\..*"));
      }
    }
  }

  private void assertFindings(Node site, Obstacle obstacle) {
    List<String> expected = obstacle == Obstacle.RESETS ? List.of("proto.links-cut") : List.of();
    await()
        .atMost(Program.TIMEOUT)
        .untilAsserted(() ->
            assertThat(findings(site))
                .filteredOn(code -> code.matches("(proto|delivery|history|identity|network)\\..*"))
                .isEqualTo(expected));
  }

  private Node startHub(Program program) throws Exception {
    program.output("network create acme --name hub --data-dir hub");
    return program.startNodeAdvertising("hub", "127.0.0.1:" + door).awaitReady(1);
  }

  private static Node startBranch(Program program, String options) throws IOException {
    return program.startNodeWith(unreachable(), "branch", 0, options);
  }

  /** Continues the section on the node's address with one at which nothing listens. */
  private static String unreachable() throws IOException {
    return "  external-address: 127.0.0.1:" + Ports.unused() + "\n";
  }

  private static EmulatedLine lineTo(Node hub) throws IOException {
    int port = PeerAddress.parse(hub.fact("peer")).port();
    return new EmulatedLine(EmulatedLine.Speed.BROADBAND, port);
  }

  private FrontServer haproxy(Obstacle obstacle, EmulatedLine line) throws IOException {
    return switch (obstacle) {
      case RESETS -> FrontServer.resettingHaproxy(folder, door, line.port(), Duration.ofSeconds(5));
      case REJECTS_HTTP2 ->
          FrontServer.haproxyWith(
              folder,
              door,
              line.port(),
              """
              tcp-request inspect-delay 5s
              tcp-request content reject if { req.ssl_alpn h2 }
              tcp-request content accept if { req.ssl_hello_type 1 }
              """);
    };
  }

  private String invitation(Node hub, String terms) throws Exception {
    String json = "{%s,\"addresses\":[\"127.0.0.1:%d\"]}".formatted(terms, door);
    return api.post(hub, "/network/invitations", json).required("invitation").asString();
  }

  private String joining(Node hub, String terms) throws Exception {
    return "--join " + invitation(hub, terms);
  }

  private String joiningAsLeaf(Node hub) throws Exception {
    return joining(
        hub,
        """
        "name":"leaf","role":"leaf","receive":["prices.*"],"publish":["sales"]\
        """);
  }

  /** Publishes a message in each of the topics, in the format of bulk requests. */
  private void publishInEveryTopic(Node hub) throws Exception {
    long before = api.lastSequence(hub);
    var body = new ByteArrayOutputStream();
    var out = new DataOutputStream(body);
    for (int topic = 0; topic < TOPICS; topic++) {
      out.writeUTF("prices." + topic);
      out.writeShort(1);
      out.writeUTF("");
      out.writeShort(1);
      out.writeShort(0);
      out.writeInt(200);
      out.write(bytes(200));
    }
    assertThat(new String(api.postForBytes(hub, "/messages", body.toByteArray()), UTF_8))
        .doesNotContain("problem", "error");
    await().atMost(Program.TIMEOUT).until(() -> api.lastSequence(hub) == before + TOPICS);
  }

  private Set<TxId> idsOf(Node node) throws Exception {
    List<TxId> ids = new ArrayList<>();
    api.forEachDelivery(node, body -> ids.add(TxId.hash(body)));
    assertThat(ids).doesNotHaveDuplicates();
    return new HashSet<>(ids);
  }

  /** The stream shows repeats and gaps, and the stored bytes show that they are the right ones. */
  private void awaitExactly(Node site, Set<TxId> expected) throws Exception {
    await().atMost(Duration.ofMinutes(5)).until(() -> api.lastSequence(site) >= expected.size());
    api.awaitDeliveries(site, 0, expected);
    assertThat(idsOf(site)).isEqualTo(expected);
  }

  private JsonNode hubAt(Node site) throws Exception {
    return api.get(site, "/peers")
        .required("peers")
        .valueStream()
        .filter(peer -> peer.required("address").asString().endsWith(":" + door))
        .findFirst()
        .orElseThrow(() -> new AssertionError("the hub is not listed"));
  }

  private void awaitLinked(Node site, String path) {
    await()
        .atMost(Program.TIMEOUT)
        .untilAsserted(() -> {
          JsonNode hub = hubAt(site);
          assertThat(hub.required("path").asString()).isEqualTo(path);
          assertThat(hub.required("linked").asBoolean()).isTrue();
        });
  }

  private List<String> findings(Node node) throws Exception {
    return api.get(node, "/health").required("findings").findValuesAsString("code");
  }

  private byte[] bytes(int size) {
    byte[] bytes = new byte[size];
    random.nextBytes(bytes);
    return bytes;
  }
}
