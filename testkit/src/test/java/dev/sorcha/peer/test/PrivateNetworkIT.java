package dev.sorcha.peer.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.node.NodeServices;
import dev.sorcha.peer.store.Delivery;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A private network of twenty real nodes under load: removals, also across a cut, and a change of a
 * member's key. Every test removes or changes a member of its own.
 */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("system")
final class PrivateNetworkIT {

  private static final int MEMBERS = 20;

  /** Deliveries that are compared across a change of the key. */
  private static final int COMPARED = 20;

  /** Promise for a removal on connected nodes. */
  private static final Duration REMOVED_WITHIN = Duration.ofSeconds(10);

  @TempDir private Path stolen;
  private final Members acme = new Members(Duration.ofDays(90));
  private final TestNetwork network = acme.network;
  private final SteadyLoad load = new SteadyLoad();

  /** All nodes but removed members. */
  private final List<TestNode> nodes = new ArrayList<>();

  @BeforeAll
  void startMembers() {
    network.with((number, changes) -> changes.localListeners = number < 2 || number == MEMBERS);
    network.start();
    while (network.nodes().size() < MEMBERS) {
      network.join();
    }
    nodes.addAll(network.nodes());
    acme.awaitMesh(nodes);
    for (int i = 1; i < MEMBERS; i += 6) {
      load.at(network.node(i));
    }
  }

  @AfterEach
  void reconnect() {
    network.heal();
  }

  @AfterAll
  void stopMembers() {
    load.close();
    network.close();
  }

  private void remove(TestNode node, String reason) {
    acme.post(
        "/network/members/" + Members.nameOf(node.number()) + "/remove",
        "{\"reason\":\"" + reason + "\"}");
  }

  private void stop(TestNode removed) {
    network.kill(removed.number());
    nodes.remove(removed);
  }

  /** Nodes that have a link to this one. */
  private List<TestNode> linkedTo(TestNode node, List<TestNode> among) {
    return among.stream().filter(other -> acme.linked(other).contains(node)).toList();
  }

  @Test
  void removedMemberHasNoLinkAfterTenSeconds() {
    TestNode removed = network.node(2);

    remove(removed, "laptop stolen");

    await()
        .atMost(REMOVED_WITHIN)
        .untilAsserted(() -> {
          assertThat(linkedTo(removed, nodes)).isEmpty();
          assertThat(acme.linked(removed)).isEmpty();
        });
    stop(removed);
    int kept = load.awaitHeld(network, nodes);
    System.out.printf("removal: %d transactions on all %d others%n", kept, nodes.size());
  }

  /** The simulator checks the tighter target of one second, in virtual time. */
  @Test
  void cutOffHalfEnforcesARemovalWithinTenSecondsOfReconnecting() {
    TestNode removed = network.node(4);
    List<TestNode> right = nodes.stream().filter(node -> node.number() % 2 == 0).skip(1).toList();
    List<TestNode> left = nodes.stream().filter(node -> !right.contains(node)).toList();
    network.cut(right.stream().mapToInt(TestNode::number).toArray());
    network.await(() -> !isLinked(right, left));
    remove(removed, "left the company");
    // The right half has not heard of it.
    assertThat(linkedTo(removed, right)).hasSize(right.size() - 1);

    network.heal();
    network.await(() -> isLinked(right, left));
    long met = System.nanoTime();
    network.await(() -> linkedTo(removed, right).isEmpty());
    Duration enforced = Duration.ofNanos(System.nanoTime() - met);

    System.out.printf("removal after a cut: %d ms%n", enforced.toMillis());
    stop(removed);
    load.awaitHeld(network, nodes);
    assertThat(enforced).isLessThanOrEqualTo(REMOVED_WITHIN);
  }

  private boolean isLinked(List<TestNode> some, List<TestNode> others) {
    return some.stream().anyMatch(node -> acme.linked(node).stream().anyMatch(others::contains));
  }

  @Test
  void memberWithAnotherKeyKeepsTransactionsAndSubscribers() throws Exception {
    TestNode changing = network.node(1);
    String before = changing.id();
    List<Long> delivered =
        await()
            .atMost(TestNode.TIMEOUT)
            .until(() -> firstDeliveries(changing), first -> first.size() == COMPARED);
    assertThat(readAsSubscriber(changing, "--after", "0")).isEqualTo(delivered.getFirst());
    copyKeys(changing.dataFolder(), stolen);

    try (LinkWatch links = new LinkWatch(acme, nodes)) {
      acme.changeKey(changing);
      acme.awaitMesh(nodes);
      network.await(links::isWhole);

      Duration longest = links.longestGap();
      System.out.printf(
          "links of the changed member were down for %d ms at most%n", longest.toMillis());
      assertThat(changing.id()).isNotEqualTo(before);
      assertThat(firstDeliveries(changing)).isEqualTo(delivered);
      assertThat(readAsSubscriber(changing)).isEqualTo(delivered.get(1));
      load.awaitHeld(network, nodes);
      assertThat(longest).isLessThanOrEqualTo(REMOVED_WITHIN);
    }
    refuseOldKey(before);
  }

  private static List<Long> firstDeliveries(TestNode node) throws Exception {
    return NodeServices.of(node.peer())
        .reader()
        .readAfter(0, 0, 0, COMPARED, TestNode.TIMEOUT)
        .rows()
        .stream()
        .map(Delivery::sequence)
        .toList();
  }

  /** Reads and acknowledges the next delivery of a named subscriber. */
  private static long readAsSubscriber(TestNode node, String... options) {
    Stream<String> watch = Stream.of("watch", "--subscriber", "app", "--count", "1");
    CommandRun run =
        CommandRun.of(node, Stream.concat(watch, Stream.of(options)).toArray(String[]::new));
    return Long.parseLong(run.out().split(" ", 2)[0]);
  }

  /** The files that somebody needs who wants to appear as this member. */
  private static void copyKeys(Path from, Path to) throws IOException {
    Files.createDirectories(to.resolve("network"));
    for (String file :
        List.of(
            "node.key",
            "node.crt",
            "network/network.json",
            "network/ca.crt",
            "network/member.crt")) {
      Files.copy(from.resolve(file), to.resolve(file), StandardCopyOption.REPLACE_EXISTING);
    }
  }

  private void refuseOldKey(String old) throws Exception {
    TestNode thief = network.join();
    thief.peer().close();
    copyKeys(stolen, thief.dataFolder());
    network.restart(thief.number());

    assertThat(thief.id()).isEqualTo(old);
    network.await(() -> Members.get(thief, "/health").contains("replaced by"));
    assertThat(acme.linked(thief)).isEmpty();
    assertThat(network.node(3).status().peers())
        .noneMatch(peer -> peer.info().id().hex().equals(old));
    stop(thief);
  }
}
