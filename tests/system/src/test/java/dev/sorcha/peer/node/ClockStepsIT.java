package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.app.cli.CommandRun;
import dev.sorcha.peer.base.config.AddressSettings;
import dev.sorcha.peer.base.config.SecuritySettings;
import dev.sorcha.peer.base.loop.NodeClock;
import dev.sorcha.peer.net.network.PrivateNetwork;
import dev.sorcha.peer.net.peerport.Wire;
import dev.sorcha.peer.node.enrollment.Networks;
import dev.sorcha.peer.store.engine.TransactionStore;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The wall clocks of a hub and a leaf step both ways while the nodes run. */
@Tag("system")
final class ClockStepsIT {

  private static final int IN_THE_1970S = -20_000;

  @TempDir private Path root;

  private final Map<String, PeerNode> running = new HashMap<>();
  private final Map<String, Integer> daysAhead = new ConcurrentHashMap<>();

  @BeforeEach
  void createNetwork() throws Exception {
    Networks.create(root.resolve("hub"), "acme", "hub", List.of(), false, "", Duration.ofDays(90));
    start("hub", 0);
    CommandRun invited = invite("shop");
    assertThat(invited.exitCode()).as(invited.err()).isZero();
    Networks.tryToJoin(root.resolve("shop"), SecuritySettings.DEFAULT, invited.out().strip());
  }

  @AfterEach
  void stop() {
    running.values().forEach(PeerNode::close);
  }

  @Test
  void leafNamesItsClockAndDeliversOnceThatIsRight() throws Exception {
    var before = certificateOfHub();
    daysAhead.put("hub", 61);
    await().atMost(Nodes.SOON).until(() -> !certificateOfHub().equals(before));

    start("shop", 59);
    awaitOnlyTheClockBlamed("shop", "is not valid yet");
    publish("sales.behind");
    daysAhead.put("shop", 61);
    awaitRecovery("sales.behind");

    daysAhead.put("shop", 461);
    awaitOnlyTheClockBlamed("shop", "ahead of the authority's");
    await().atMost(Nodes.SOON).until(() -> Nodes.status(node("shop")).reachable() == 0);
    publish("sales.ahead");
    daysAhead.put("shop", 61);
    awaitRecovery("sales.ahead");
  }

  @Test
  void authorityIssuesNothingInThePastAndRecoversFromTheFuture() throws Exception {
    var before = certificateOfHub();
    daysAhead.put("hub", IN_THE_1970S);
    awaitOnlyTheClockBlamed("hub", "its certificate begins at");
    assertThat(invite("other").err()).containsIgnoringWhitespaces("the authority's clock says");
    assertThat(certificateOfHub()).isEqualTo(before);

    daysAhead.put("hub", 400);
    await().atMost(Nodes.SOON).until(() -> !certificateOfHub().equals(before));
    start("shop", 0);
    awaitOnlyTheClockBlamed("shop", "is not valid yet");
    publish("sales.waiting");

    daysAhead.put("hub", 0);
    awaitRecovery("sales.waiting");
  }

  private void awaitOnlyTheClockBlamed(String name, String evidence) {
    await()
        .atMost(Nodes.SOON)
        .untilAsserted(() ->
            assertThat(problems(name))
                .singleElement()
                .asString()
                .contains("clock.wrong", evidence));
  }

  private void awaitRecovery(String topic) {
    await()
        .atMost(Nodes.SOON)
        .untilAsserted(() -> {
          assertThat(new Nodes(root).read(node("hub"), "topics")).contains(topic);
          assertThat(problems("shop")).isEmpty();
          assertThat(problems("hub")).isEmpty();
        });
  }

  /** The findings about clocks, certificates and connections that no other finding explains. */
  private List<JsonNode> problems(String name) {
    return JsonMapper.shared()
        .readTree(command(name, "health", "--output", "json").out())
        .required("findings")
        .valueStream()
        .filter(it ->
            it.path("code").asString().matches("(clock|cert|network|bootstrap)\\..*|net.offline"))
        .filter(it -> !it.hasNonNull("under"))
        .toList();
  }

  private X509Certificate certificateOfHub() throws IOException {
    return PrivateNetwork.of(root.resolve("hub")).orElseThrow().own().getFirst();
  }

  private void publish(String topic) {
    CommandRun run = command("shop", "publish", topic, "sale");
    assertThat(run.exitCode()).as(run.err()).isZero();
  }

  private CommandRun invite(String name) {
    String address = node("hub").peerAddress().toString();
    return command(
        "hub",
        "network",
        "invite",
        "--name",
        name,
        "--role",
        "leaf",
        "--publish",
        "sales.*",
        "--address",
        address);
  }

  private CommandRun command(String name, String... arguments) {
    return CommandRun.in(root.resolve(name), arguments);
  }

  private PeerNode node(String name) {
    return Objects.requireNonNull(running.get(name));
  }

  private void start(String name, int days) throws StartException {
    daysAhead.put(name, days);
    var clock =
        new NodeClock(
            () -> Instant.now().plus(Duration.ofDays(daysAhead.getOrDefault(name, 0))),
            System::nanoTime);
    var settings =
        new Nodes(root)
            .settings(name)
            .with(changes -> {
              changes.localListeners = true;
              changes.address = AddressSettings.NOBODY;
            });
    var environment =
        new Environment(
            TransactionStore::open, Wire.PLAIN, Map.of(), UnaryOperator.identity(), clock);
    running.put(name, new Assembly(settings, StartupLog.SILENT, environment).start());
  }
}
