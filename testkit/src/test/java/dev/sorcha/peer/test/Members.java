package dev.sorcha.peer.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.core.model.LeafRights;
import dev.sorcha.peer.net.keys.KeyFiles;
import dev.sorcha.peer.net.network.PrivateNetwork;
import dev.sorcha.peer.net.network.authority.Authority;
import dev.sorcha.peer.node.enrollment.Networks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import tools.jackson.databind.json.JsonMapper;

/**
 * Real nodes of one private network. The first one has the authority's key. All others join with an
 * invitation at their first start.
 */
final class Members {

  final TestNetwork network = TestNetwork.of(1).withApi().with(this::enter);
  private final Duration lifetime;

  /** Further members of the request for the next invitation. */
  private Map<String, Object> terms = Map.of();

  /**
   * @param lifetime of certificates
   */
  Members(Duration lifetime) {
    this.lifetime = lifetime;
  }

  /** Returns the name of a node in the list of members. */
  static String nameOf(int number) {
    return "member-" + number;
  }

  /** Starts a further node as a leaf. Commas separate the patterns. */
  TestNode joinLeaf(String receive, String publish) {
    terms =
        Map.of(
            "role",
            "leaf",
            "receive",
            LeafRights.split(receive),
            "publish",
            LeafRights.split(publish));
    try {
      return network.join();
    } finally {
      terms = Map.of();
    }
  }

  private void enter(int number, NodeSettings.Changes changes) {
    if (Files.exists(changes.dataDir.resolve("network"))) {
      return;
    }
    try {
      if (number == 0) {
        Networks.create(changes.dataDir, "acme", nameOf(0), List.of(), false, "", lifetime);
      } else {
        Map<String, Object> request = new HashMap<>(terms);
        request.put("name", nameOf(number));
        String answer =
            post("/network/invitations", JsonMapper.shared().writeValueAsString(request));
        String line = JsonMapper.shared().readTree(answer).path("invitation").asString();
        Networks.tryToJoin(changes.dataDir, changes.security, line);
      }
    } catch (IOException refused) {
      throw new IllegalStateException(nameOf(number) + " is no member", refused);
    }
  }

  /** Returns the answer of the authority's node, which must be a success. */
  String post(String path, String json) {
    return call(network.node(0), "POST", path, json);
  }

  /** Returns the answer of a node's local API, which must be a success. */
  static String get(TestNode node, String path) {
    return call(node, "GET", path, "");
  }

  private static String call(TestNode node, String method, String path, String json) {
    try {
      String answer = LocalApi.call(node, method, path, json);
      assertThat(answer).startsWith("200 ");
      return answer.substring("200 ".length());
    } catch (IOException | InterruptedException silent) {
      throw new AssertionError(node + " does not answer", silent);
    }
  }

  /** Returns the end of a member's certificate. */
  static Instant certificateEnd(TestNode node) throws IOException {
    return PrivateNetwork.of(node.dataFolder()).orElseThrow().member().until();
  }

  /** Stops a member, and gives it a certificate that ends at this time. */
  static void certify(TestNode founder, TestNode member, Duration lifetime, Instant end)
      throws IOException {
    member.peer().close();
    PrivateNetwork own = PrivateNetwork.of(member.dataFolder()).orElseThrow();
    Path key = founder.dataFolder().resolve("network/ca.key");
    Authority authority =
        Authority.open(
            "acme",
            key,
            KeyFiles.readCertificates(key.resolveSibling("ca.crt")).getFirst(),
            new char[0]);
    own.renewed(
        List.of(
            authority.issue(
                own.own().getFirst().getPublicKey(),
                own.member().name(),
                false,
                lifetime,
                end.minus(lifetime))));
  }

  /** Gives a member another key, and starts it again, as an embedding program does. */
  void changeKey(TestNode node) throws InterruptedException {
    call(node, "POST", "/network/key", "{}");
    node.peer().awaitStop();
    assertThat(node.peer().isRestarting()).isTrue();
    long stops = System.nanoTime();
    network.restart(node.number());
    System.out.printf(
        "%s changes its key: started again in %d ms%n",
        nameOf(node.number()), (System.nanoTime() - stops) / 1_000_000);
  }

  /** Returns the nodes to which this one has a connection. */
  Set<TestNode> linked(TestNode node) {
    Set<String> ids =
        node.status().peers().stream()
            .filter(peer -> !peer.path().isEmpty())
            .map(peer -> peer.info().id().hex())
            .collect(Collectors.toSet());
    return network.nodes().stream()
        .filter(other -> ids.contains(other.id()))
        .collect(Collectors.toSet());
  }

  /** Waits until each of these nodes is linked to all others of them. */
  void awaitMesh(List<TestNode> nodes) {
    network.await(() -> nodes.stream().allMatch(node -> linked(node).size() >= nodes.size() - 1));
  }
}
