package dev.sorcha.peer.node.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.client.Message;
import dev.sorcha.peer.client.MessageHandler;
import dev.sorcha.peer.client.PeerClient;
import dev.sorcha.peer.node.RefusingPort;
import dev.sorcha.peer.node.released.Program.Node;
import dev.sorcha.peer.support.Command;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.junit.jupiter.api.io.TempDir;

/** Three members publish stock levels through the Java client. They can dial only their hub. */
@Tag("system")
final class StockLevelsIT {

  private static final List<String> NAMES = List.of("mill", "lab", "shop");

  /** Large messages take other paths than small ones, and so are overtaken on the way. */
  private static final int[] SIZES = {0, 100, 0, 70_000, 0, 2_000, 0, 1_200_000, 0, 0};

  private final NodeApi api = new NodeApi();
  @AutoClose private final RefusingPort unreachable = new RefusingPort();
  private final Map<String, Site> sites = new LinkedHashMap<>();
  private final List<CompletableFuture<?>> receipts = new ArrayList<>();
  private Program program;

  @RegisterExtension
  final TestExecutionExceptionHandler printOutput =
      (_, failure) -> {
        program.runs().forEach(System.out::println);
        throw failure;
      };

  @TempDir Path folder;

  /** A member with its application, which outlives the node's processes. */
  private final class Site {
    final String name;
    final PeerClient client;
    final List<String> published = new ArrayList<>();
    final Map<String, Message> received = Collections.synchronizedMap(new LinkedHashMap<>());
    Node node;

    Site(String name, String invitation) throws IOException {
      this.name = name;
      node = start("--join " + invitation);
      client =
          PeerClient.builder().dataFolder(node.dataDir()).patience(Duration.ofMinutes(5)).build();
      MessageHandler keep = message -> received.putIfAbsent(message.id(), message);
      client.topic("stock.*").subscriber("levels").startAfter(0).onLate(keep).consume(keep);
    }

    private Node start(String options) throws IOException {
      return program
          .startNodeAdvertising(name, "127.0.0.1:" + unreachable.number(), options)
          .awaitReady(1);
    }

    void restart() throws IOException {
      node = start("");
    }

    void kill() {
      node.run().process().destroyForcibly().onExit().join();
    }

    void publishNext() {
      int count = published.size();
      // Equal levels recur, which plain transactions would merge.
      String level = name + " " + (4 + count % 3) + ".".repeat(SIZES[count % SIZES.length]);
      published.add(summaryOf(level));
      receipts.add(client.topic("stock.eu").publish(level).toCompletableFuture());
    }

    List<Message> messages() {
      synchronized (received) {
        return List.copyOf(received.values());
      }
    }

    List<String> levelsOf(Site origin) {
      return messages().stream()
          .filter(message -> message.origin().name().equals(origin.name))
          .map(message -> summaryOf(message.text()))
          .toList();
    }
  }

  private static String summaryOf(String level) {
    int padding = level.indexOf('.');
    return (padding < 0 ? level : level.substring(0, padding)) + " in " + level.length() + " bytes";
  }

  @BeforeEach
  void open() throws Exception {
    program = Program.cached(folder);
  }

  @AfterEach
  void close() {
    sites.values().forEach(site -> site.client.close());
    program.close();
  }

  @Test
  void everySubscriberGetsEachLevelOnceInOrderAndFromItsOrigin() throws Exception {
    program.output("network create acme --name hub --data-dir hub");
    Node hub = program.startNode("hub", "").awaitReady(1);
    for (String name : NAMES) {
      String request = "{\"name\":\"%s\"}".formatted(name);
      sites.put(
          name,
          new Site(
              name,
              api.post(hub, "/network/invitations", request).required("invitation").asString()));
    }
    Site mill = site("mill");
    publishRound();
    awaitLevels();
    assertThat(api.linked(mill.node)).containsExactly(hub.fact("id"));

    // The kill meets requests on their way, which the client repeats.
    publishRound();
    receipts.getFirst().join();
    mill.kill();
    publishRound();
    mill.restart();

    Command.signal("STOP", hub.run().process().pid());
    publishRound();
    awaitReceipts();
    site("lab").kill();
    site("lab").restart();
    publishRound();
    awaitReceipts();
    Command.signal("CONT", hub.run().process().pid());
    awaitLevels();

    api.post(site("shop").node, "/network/key", "{}");
    publishRound();
    site("shop").node.awaitReady(2);
    publishRound();
    awaitLevels();

    program.output("backup --data-dir mill mill.tar");
    publishRound();
    awaitLevels();
    mill.node.destroy();
    program.output("restore --data-dir mill mill.tar");
    mill.restart();
    publishRound();
    awaitLevels();

    for (Site site : sites.values()) {
      assertThat(site.messages())
          .as(site.name)
          .allMatch(it -> it.order() == Message.Order.NEXT && it.missing().isEmpty());
      assertThat(site.messages().stream().map(it -> it.origin().id()).distinct())
          .hasSize(NAMES.size());
    }
  }

  private Site site(String name) {
    return Objects.requireNonNull(sites.get(name));
  }

  private void publishRound() {
    for (int i = 0; i < SIZES.length; i++) {
      sites.values().forEach(Site::publishNext);
    }
  }

  private void awaitReceipts() {
    receipts.forEach(CompletableFuture::join);
    receipts.clear();
  }

  private void awaitLevels() {
    awaitReceipts();
    for (Site reader : sites.values()) {
      for (Site origin : sites.values()) {
        await()
            .atMost(Program.TIMEOUT)
            .untilAsserted(() ->
                assertThat(reader.levelsOf(origin))
                    .as("the levels of %s at %s", origin.name, reader.name)
                    .isEqualTo(origin.published));
      }
    }
  }
}
