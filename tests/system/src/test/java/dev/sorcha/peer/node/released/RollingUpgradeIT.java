package dev.sorcha.peer.node.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.node.released.Program.Node;
import dev.sorcha.peer.ports.Ports;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A private network of a release is upgraded node by node, without new invitations. */
@Tag("system")
final class RollingUpgradeIT {

  private final NodeApi api = new NodeApi();
  private final Map<String, Node> nodes = new ConcurrentHashMap<>();

  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource({"first, lab, shop", "lab, shop, first"})
  void networkWorksAfterEachStepAndThenSurvivesItsFounder(String one, String two, String three)
      throws Exception {
    try (Program released = Program.released("38fcef5", folder);
        Program current = Program.cached(folder)) {
      released.output("network create acme --data-dir first");
      Files.copy(folder.resolve("first/network/ca.key"), folder.resolve("offline.key"));
      start("first", released, "").awaitReady(1);
      for (String name : List.of("lab", "shop")) {
        start(name, released, "--join " + invite(node("first"), name));
      }
      nodes.values().forEach(node -> node.awaitReady(1));
      api.awaitMesh(all());

      upgrade(one, current);
      upgrade(two, current);
      // One of the two is still the released version. A key change is a renewal on request.
      api.post(node("shop"), "/network/key", "{}");
      node("shop").awaitReady(2);
      upgrade(three, current);
      api.awaitMembers(all(), "first", "lab", "shop");

      node("first").destroy();
      current.output("network take-over --key offline.key --data-dir lab");
      Node late = current.startNode("late", "--join " + invite(node("lab"), "late")).awaitReady(1);
      api.post(node("lab"), "/network/members/shop/remove", "");
      api.awaitRemoved(node("shop"));
      api.awaitMembers(List.of(node("lab"), late), "first", "lab", "late");
    }
  }

  @Test
  void upgradeUnderLoadLosesNothingRepeatsNothingAndReportsNoGap() throws Exception {
    List<String> names = List.of("first", "lab", "shop");
    try (Program released = Program.released("1f40920", folder);
        Program current = Program.cached(folder);
        var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      released.output("network create acme --data-dir first");
      start("first", released, "").awaitReady(1);
      for (String name : names.subList(1, 3)) {
        start(name, released, "--join " + invite(node("first"), name)).awaitReady(1);
      }
      api.awaitMesh(all());
      AtomicBoolean isLoaded = new AtomicBoolean(true);
      Future<List<String>> load = threads.submit(() -> submitInTurns(names, isLoaded));
      try {
        for (String name : names) {
          upgrade(name, current);
        }
      } finally {
        isLoaded.set(false);
      }

      List<String> accepted = load.get();
      assertThat(accepted).isNotEmpty();
      for (Node node : all()) {
        await()
            .atMost(NodeApi.TIMEOUT)
            .until(() -> new HashSet<>(api.deliveries(node)).containsAll(accepted));
        assertThat(api.deliveries(node)).doesNotHaveDuplicates();
        assertThat(api.get(node, "/health").findValuesAsString("code"))
            .doesNotContain("history.lost", "delivery.gap", "delivery.uncertain");
      }
    }
  }

  /** Returns the bodies that were accepted. Each node is left out while it restarts. */
  private List<String> submitInTurns(List<String> names, AtomicBoolean isLoaded) {
    List<String> accepted = new ArrayList<>();
    for (int i = 0; isLoaded.get(); i++) {
      String body = "order " + i;
      Node node = node(names.get(i % names.size()));
      try {
        if (node.run().process().isAlive()) {
          api.post(node, "/transactions", body);
          accepted.add(body);
        }
      } catch (Exception | AssertionError stopping) {
        // The outcome is unknown, so nothing is expected of it.
      }
    }
    return accepted;
  }

  /** Starts a node at a port that stays free while the node restarts. */
  private Node start(String name, Program program, String options) throws IOException {
    nodes.put(name, program.startNode(name, Ports.unused(), options));
    return node(name);
  }

  /** Restarts a node as the current version, and checks that its transactions reach all nodes. */
  private void upgrade(String name, Program current) throws Exception {
    String address = node(name).fact("peer");
    int port = Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
    node(name).run().process().destroy();
    var _ = node(name).run().exitCode();
    nodes.put(name, current.startNode(name, port, "").awaitReady(1));
    api.awaitMesh(all());
    byte[] body = ("after the upgrade of " + name).getBytes(StandardCharsets.UTF_8);
    api.post(node(name), "/transactions", body);
    all().forEach(node -> api.awaitBytes(node, body));
  }

  private String invite(Node authority, String name) throws Exception {
    String request = "{\"name\":\"%s\"}".formatted(name);
    return api.post(authority, "/network/invitations", request).required("invitation").asString();
  }

  private Node node(String name) {
    return Objects.requireNonNull(nodes.get(name));
  }

  private List<Node> all() {
    return List.copyOf(nodes.values());
  }
}
