package dev.sorcha.peer.test;

import static dev.sorcha.peer.core.model.Transport.GRPC;
import static dev.sorcha.peer.core.model.Transport.GRPC_STREAM;
import static dev.sorcha.peer.core.model.Transport.REST;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.base.config.SecuritySettings;
import dev.sorcha.peer.core.boundary.NodeStatus.PeerView;
import dev.sorcha.peer.core.link.LadderConfig;
import dev.sorcha.peer.core.model.Transport;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Nodes with bootstrap addresses in other networks, over every transport. The networks exchange
 * neither addresses nor transactions. Nodes of the unnamed network send no header.
 */
@Tag("system")
final class WrongBootstrapIT {

  /** Network of each node. Every node dials all nodes before it. */
  private static final List<String> NETWORKS =
      List.of("acme", "beta", "beta", "beta", "acme", "", "", "", "acme");

  /** Protocol with which each node dials first. */
  private static final List<Transport> TRANSPORTS =
      List.of(GRPC_STREAM, GRPC_STREAM, GRPC, REST, REST, GRPC_STREAM, GRPC, REST, GRPC);

  @RegisterExtension
  final TestNetwork network = TestNetwork.of(1).withApi().with(WrongBootstrapIT::configure);

  private static void configure(int number, NodeSettings.Changes changes) {
    changes.link =
        changes.link.withLadder(LadderConfig.DEFAULT.withPreferred(TRANSPORTS.get(number)));
    changes.security =
        new SecuritySettings(
            NETWORKS.get(number),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            "",
            Optional.empty(),
            Optional.empty(),
            "");
  }

  private static String networkOf(TestNode node) {
    return NETWORKS.get(node.number());
  }

  private List<TestNode> members(String name) {
    return network.nodes().stream().filter(node -> networkOf(node).equals(name)).toList();
  }

  /** Submits a transaction to each node. Returns them with their networks. */
  private Map<String, String> submitEverywhere(int seed) {
    Map<String, String> fresh = new LinkedHashMap<>();
    for (TestNode node : network.nodes()) {
      fresh.put(node.submit(RandomBytes.of(500, seed + node.number())), networkOf(node));
    }
    fresh.forEach((hash, name) ->
        network.awaitAt(hash, members(name).stream().mapToInt(TestNode::number).toArray()));
    return fresh;
  }

  private void assertIsSeparate(Map<String, String> transactions) {
    for (TestNode node : network.nodes()) {
      List<TestNode> members = members(networkOf(node));
      List<String> others =
          network.nodes().stream()
              .filter(other -> !members.contains(other))
              .map(TestNode::address)
              .toList();
      assertThat(node.status().peers())
          .extracting(PeerView::info)
          .as("peers of " + node)
          .noneMatch(
              peer -> peer.address().filter(at -> others.contains(at.toString())).isPresent())
          .allMatch(peer -> members.stream().anyMatch(one -> one.id().equals(peer.id().hex())));
      transactions.forEach((hash, owner) ->
          assertThat(node.find(hash).isEmpty() || owner.equals(networkOf(node)))
              .as(node + " has only transactions of its network")
              .isTrue());
    }
  }

  private void staySeparate(Duration time) throws Exception {
    while (network.nodes().size() < NETWORKS.size()) {
      network.join();
    }
    for (TestNode node : network.nodes()) {
      network.await(() -> node.status().reachable() == members(networkOf(node)).size() - 1);
    }
    Map<String, String> sent = new LinkedHashMap<>();
    Instant end = Instant.now().plus(time);
    do {
      Map<String, String> fresh = submitEverywhere(sent.size());
      assertIsSeparate(fresh);
      sent.putAll(fresh);
      Thread.sleep(Math.min(5_000, time.toMillis() / 4));
    } while (Instant.now().isBefore(end));
    assertIsSeparate(sent);
    for (TestNode node : network.nodes()) {
      network.await(() -> CommandRun.of(node, "health").out().contains("network.other"));
    }
  }

  @Test
  void networksShareNothing() throws Exception {
    staySeparate(Duration.ofSeconds(8));
  }

  @Test
  @Tag("long")
  void networksShareNothingInTenMinutes() throws Exception {
    staySeparate(Duration.ofMinutes(10));
  }
}
