package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.app.cli.CommandRun;
import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.base.config.SecuritySettings;
import dev.sorcha.peer.base.facts.ShareOwner;
import dev.sorcha.peer.net.faults.FaultInjector;
import dev.sorcha.peer.node.engine.Storage;
import dev.sorcha.peer.node.enrollment.Networks;
import dev.sorcha.peer.store.engine.LowDiskStores;
import dev.sorcha.peer.store.engine.TransactionStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Four of six members have a problem, and the route and the command name each of them on the other
 * two. The simulator's {@code SummariesTest} checks how long that takes.
 */
@Tag("system")
final class NetworkStatusIT {

  private static final List<String> NAMES =
      List.of("founder", "watcher", "killed", "cut-off", "full-disk", "stuck");

  /** A member that is cut off is silent at first, and gone once its links have timed out. */
  private static final String UNREACHABLE = "member.silent|member.gone";

  @TempDir private Path root;

  private final FaultInjector faults = FaultInjector.immediate();
  private final List<PeerNode> running = new ArrayList<>();
  private final List<TransactionStore> stores = new ArrayList<>();

  @AfterEach
  void stop() {
    running.reversed().forEach(PeerNode::close);
  }

  @Test
  void everyProblemIsNamedOnTheHealthyNodes() throws Exception {
    Networks.create(
        root.resolve("founder"), "acme", "founder", List.of(), false, "", Duration.ofDays(90));
    start("founder", TransactionStore::open);
    for (String name : NAMES.subList(1, NAMES.size())) {
      join(name);
      start(name, name.equals("full-disk") ? LowDiskStores::open : TransactionStore::open);
    }
    join("never-started");
    await()
        .atMost(Nodes.SOON)
        .untilAsserted(() -> {
          for (int observer = 0; observer < 2; observer++) {
            assertThat(route(observer).path("links").size()).isEqualTo(15);
            assertThat(route(observer).findValuesAsString("health")).hasSize(6);
          }
        });

    stores.getLast().subscribers().open(ShareOwner.EMBEDDED, "billing", 0, 0, "").join();
    Nodes.submit(running.getLast(), Nodes.transaction(100, 1));
    faults.kill(NAMES.indexOf("killed"));
    faults.partition(Set.of(NAMES.indexOf("cut-off")));

    Map<String, String> expected =
        Map.of(
            "killed", UNREACHABLE,
            "cut-off", UNREACHABLE,
            "full-disk", "disk.low",
            "stuck", "subscriber.stuck",
            "never-started", "member.unverified");
    await()
        .atMost(Nodes.SOON)
        .untilAsserted(() -> {
          assertThat(problems(route(0))).isEqualTo(expected);
          assertThat(problems(route(1))).isEqualTo(expected);
        });
    String json = command("watcher", "members", "--output", "json").out();
    assertThat(problems(JsonMapper.shared().readTree(json))).isEqualTo(expected);
    CommandRun text = command("watcher", "members");
    assertThat(text.lines()).allMatch(line -> line.length() <= 80);
    assertThat(text.out())
        .startsWith("5 of 7 members need attention")
        .containsPattern("critical +killed \\w{10}: Down or unreachable")
        .containsPattern("critical +cut-off \\w{10}: ")
        .containsPattern("critical +full-disk \\w{10}: Disk is almost full")
        .containsPattern("warning +stuck \\w{10}: A subscriber is stuck\\s+.* billing")
        .containsPattern("never-started +\\w{10} +unverified ");
    assertThat(command("watcher", "members", "--certificates").out())
        .containsPattern("never-started .* unverified");
  }

  /** Returns the worst problem of each member that needs attention. */
  private static Map<String, String> problems(JsonNode overview) {
    Map<String, String> problems = new LinkedHashMap<>();
    for (JsonNode member : overview.path("members")) {
      if (Set.of("warning", "critical").contains(member.path("severity").asString())) {
        String code = member.at("/problems/0/code").asString();
        problems.put(
            member.path("name").asString(), code.matches(UNREACHABLE) ? UNREACHABLE : code);
      }
    }
    return problems;
  }

  private JsonNode route(int node) throws IOException, InterruptedException {
    return JsonMapper.shared().readTree(new Nodes(root).read(running.get(node), "network/status"));
  }

  private CommandRun command(String node, String... arguments) {
    return CommandRun.in(root.resolve(node), arguments).succeeded();
  }

  private void join(String name) throws Exception {
    String address = running.getFirst().peerAddress().toString();
    String invitation =
        command("founder", "network", "invite", "--name", name, "--address", address).out().strip();
    Networks.tryToJoin(root.resolve(name), SecuritySettings.DEFAULT, invitation);
  }

  private void start(String name, Storage.Factory factory) throws StartException {
    int number = running.size();
    NodeSettings settings =
        new Nodes(root).settings(name).with(changes -> changes.localListeners = true);
    Storage.Factory recording =
        (dataDir, queueFile, config, sink, committed) -> {
          stores.add(factory.open(dataDir, queueFile, config, sink, committed));
          return stores.getLast();
        };
    Environment environment =
        new Environment(recording, faults.wireOf(number), Map.of(), UnaryOperator.identity());
    PeerNode node = new Assembly(settings, StartupLog.SILENT, environment).start();
    running.add(node);
    faults.register(number, node.peerAddress().port());
    faults.started(number);
  }
}
