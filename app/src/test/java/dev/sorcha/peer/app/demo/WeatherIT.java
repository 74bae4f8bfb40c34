package dev.sorcha.peer.app.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.net.faults.FaultInjector;
import dev.sorcha.peer.net.faults.TcpModel;
import dev.sorcha.peer.support.ApiClient;
import java.io.ByteArrayOutputStream;
import java.io.PipedReader;
import java.io.PipedWriter;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Latency, partitions, firewalls and killed nodes in a demo, on real sockets. */
@Tag("system")
final class WeatherIT {

  private static final int NODES = 6;
  private static final Duration SOON = Duration.ofSeconds(60);
  private static final String SIGN_IN = "#sign-in=";

  @TempDir Path folder;

  private final DemoLedger ledger = new DemoLedger(NODES, DemoControls.MAX_JOINING);
  private final DemoEvents events = new DemoEvents(System.nanoTime());
  private Optional<DemoNetwork> started = Optional.empty();
  private Optional<DemoControls> typing = Optional.empty();

  @AfterEach
  void end() {
    typing.ifPresent(DemoControls::close);
    started.ifPresent(DemoNetwork::close);
  }

  private DemoNetwork network(TcpModel tcp) throws Exception {
    FaultInjector faults = FaultInjector.realistic(tcp, 1);
    DemoNetwork network =
        DemoNetwork.start(
            NODES,
            Optional.empty(),
            Optional.of(folder),
            Optional.of(faults),
            StartProgress.silent());
    started = Optional.of(network);
    network.listen(ledger);
    assertThat(network.awaitDiscovery(Duration.ofSeconds(60))).isPresent();
    typing = Optional.of(new DemoControls(network, faults, ledger, events));
    return network;
  }

  private void press(DemoKey key) {
    String before = events.last();
    typing.orElseThrow().press(key);
    await().atMost(SOON).until(() -> !events.last().equals(before));
  }

  /** Submits transactions, and returns when all are answered. */
  private void submit(DemoNetwork network, int count, int seed) {
    DemoLoad load = new DemoLoad(network, ledger, seed);
    load.run(DemoLoad.generated(count, 256, seed), 100, Duration.ofMinutes(1));
    await().atMost(SOON).until(() -> load.answered() == count);
    assertThat(load.refused()).isZero();
  }

  private void awaitEverywhere() {
    await().atMost(SOON).until(() -> ledger.everywhere() == ledger.submitted());
  }

  private long paths(String kind) throws Exception {
    return started.orElseThrow().transports().getOrDefault(kind, 0);
  }

  @Test
  void deliversEverythingAfterAPartition() throws Exception {
    DemoNetwork network = network(TcpModel.PERFECT);
    submit(network, 10, 1);
    awaitEverywhere();

    press(DemoKey.PARTITION);
    submit(network, 20, 2);
    // The control: each half has its own transactions, and nothing crosses the partition.
    await().atMost(SOON).until(() -> ledger.remoteDeliveries() == 10 * 5 + 20 * 2);
    await()
        .during(Duration.ofSeconds(1))
        .atMost(SOON)
        .until(() -> ledger.everywhere() == 10 && ledger.remoteDeliveries() == 10 * 5 + 20 * 2);

    press(DemoKey.HEAL);
    awaitEverywhere();
    assertThat(ledger.submitted()).isEqualTo(30);
    assertThat(ledger.duplicates()).isZero();
  }

  @Test
  void nodesAreMembersWithSummariesAndTheFirstHasASubscriber() throws Exception {
    DemoNetwork network = network(TcpModel.PERFECT);
    submit(network, 10, 1);

    await()
        .atMost(SOON)
        .untilAsserted(() -> {
          assertThat(get(network, "network/status").path("members"))
              .hasSize(NODES)
              .allMatch(member -> member.path("nameCertified").asBoolean())
              .allMatch(member -> member.path("summary").isObject());
          JsonNode subscriber = get(network, "subscribers").path("subscribers").path(0);
          assertThat(subscriber.path("acknowledged").asLong(0)).isEqualTo(10);
        });
  }

  private JsonNode get(DemoNetwork network, String path) throws Exception {
    ApiClient client =
        ApiClient.ofNode(network.nodes().getFirst().api().orElseThrow(), folder.resolve("alder"));
    return JsonMapper.shared().readTree(client.get("/" + path).body());
  }

  @Test
  void nothingArrivesSoonerThanTheLatency() throws Exception {
    DemoNetwork network = network(new TcpModel(60, 10, 0.01));

    submit(network, 30, 1);
    awaitEverywhere();

    // Even on a busy machine this is sooner than reconciliation, which runs every ten seconds.
    assertThat(ledger.latencies().percentile(0.5)).isBetween(50.0, 5_000.0);
    assertThat(ledger.latencies().percentile(0)).isGreaterThanOrEqualTo(45);
  }

  @Test
  void deliversEverythingAfterKillAndJoin() throws Exception {
    DemoNetwork network = network(TcpModel.PERFECT);
    submit(network, 10, 1);
    awaitEverywhere();

    press(DemoKey.KILL);
    assertThat(network.living()).hasSize(NODES - 1);
    // The node died without a goodbye, and its peers notice at once.
    await().atMost(SOON).until(() -> paths("stream") == 5 * 4);
    submit(network, 10, 2);
    awaitEverywhere();

    press(DemoKey.ADD);
    assertThat(ledger.living()).isEqualTo(NODES);
    submit(network, 10, 3);
    awaitEverywhere();
    assertThat(ledger.submitted()).isEqualTo(30);
  }

  @Test
  void usesRestIfGrpcIsBlocked() throws Exception {
    DemoNetwork network = network(TcpModel.PERFECT);

    press(DemoKey.BLOCK);
    await().atMost(SOON).until(() -> paths("rest") + paths("polled") > 0);
    submit(network, 10, 1);
    awaitEverywhere();

    press(DemoKey.BLOCK);
    assertThat(events.lastOf(1)).isEqualTo("gRPC let through");
  }

  @Test
  void offlineNodeSpreadsItsTransactionsWhenBack() throws Exception {
    DemoNetwork network = network(TcpModel.PERFECT);

    press(DemoKey.OFFLINE);
    assertThat(events.lastOf(2)).isEqualTo("offline");
    submit(network, 30, 1);
    assertThat(ledger.everywhere()).isZero();

    press(DemoKey.OFFLINE);
    awaitEverywhere();
  }

  @Test
  void demoWithAPartitionEndsWellAndReportsIt() throws Exception {
    ByteArrayOutputStream said = new ByteArrayOutputStream();
    DemoVerdict verdict =
        run(settings(100, Optional.of(Duration.ofSeconds(2))), said, DemoScreen.Form.JSON);

    assertThat(verdict.isGood()).isTrue();
    assertThat(verdict.everywhere()).isEqualTo(100);
    // The partition of two seconds began when half of the transactions were on their way.
    assertThat(verdict.percentile(1)).isGreaterThan(1_000);
    assertThat(said.toString(StandardCharsets.UTF_8))
        .contains("\"key\":\"p\",\"what\":\"cut in two: dogwood and later ones are on their own\"")
        .contains("\"key\":\"h\",\"what\":\"healed: both halves reach each other\"");
  }

  @Test
  void quitKeyEndsTheDemoWithAVerdict() throws Exception {
    ByteArrayOutputStream said = new ByteArrayOutputStream();
    try (PipedWriter typed = new PipedWriter()) {
      DemoKeys keys = DemoKeys.from(new PipedReader(typed)::read);
      typed.write("tpq");
      typed.flush();

      DemoVerdict verdict =
          run(settings(100_000, Optional.empty()), said, DemoScreen.Form.LIVE, Optional.of(keys));

      assertThat(verdict.submitted()).isLessThan(1_000);
      assertThat(verdict.lost()).isEqualTo(verdict.submitted() - verdict.everywhere());
      assertThat(verdict.isGood()).isEqualTo(verdict.lost() == 0);
      assertThat(verdict.remarks().getFirst()).startsWith("stopped before its end");
      assertThat(verdict.word()).isEqualTo(verdict.isGood() ? "GOOD" : "STOPPED");
    }
    assertThat(said.toString(StandardCharsets.UTF_8))
        .contains("All " + NODES + " nodes found each other in ")
        .contains("PARTITIONED", "last: cut in two", "NODE", "q quit")
        .contains("dashboard of alder", "dashboard of dogwood", SIGN_IN);
  }

  /** Other people may read a file or a pipe. */
  @Test
  void dashboardsHaveNoSignInLinkInAFile() throws Exception {
    ByteArrayOutputStream said = new ByteArrayOutputStream();

    run(settings(10, Optional.of(Duration.ofSeconds(1))), said, DemoScreen.Form.LINES);

    assertThat(said.toString(StandardCharsets.UTF_8))
        .containsPattern("dashboard http.* of node alder")
        .containsPattern("dashboard http.* of node dogwood")
        .doesNotContain(SIGN_IN);
  }

  @Test
  void onlyTheSecondNodeIsAnArchiveNode() throws Exception {
    assertThat(network(TcpModel.PERFECT).nodes())
        .filteredOn(node -> node.status().join().history().archive())
        .extracting(node -> node.name())
        .containsExactly("birch");
  }

  private DemoSettings settings(int transactions, Optional<Duration> partition) {
    return new DemoSettings(
        NODES,
        transactions,
        100,
        256,
        Optional.empty(),
        Optional.empty(),
        1,
        Optional.empty(),
        Optional.of(folder),
        TcpModel.PERFECT,
        partition);
  }

  private static DemoVerdict run(
      DemoSettings settings, ByteArrayOutputStream said, DemoScreen.Form form) throws Exception {
    return run(settings, said, form, Optional.empty());
  }

  private static DemoVerdict run(
      DemoSettings settings,
      ByteArrayOutputStream said,
      DemoScreen.Form form,
      Optional<DemoKeys> keys)
      throws Exception {
    PrintStream out = new PrintStream(said, true, StandardCharsets.UTF_8);
    return new DemoRun(settings, new DemoScreen(out, form, () -> 120, () -> 40), keys)
        .run()
        .orElseThrow();
  }
}
