package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.app.cli.CommandRun;
import dev.sorcha.peer.base.config.AddressSettings;
import dev.sorcha.peer.base.config.SecuritySettings;
import dev.sorcha.peer.base.facts.Gap;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.node.enrollment.Networks;
import dev.sorcha.peer.ports.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Follows a member that stays away for too long, with a real Prometheus and the shipped rules. */
@Tag("system")
@Timeout(600)
final class LossAlertsIT {

  private static final int TRANSACTION_BYTES = 64 << 10;

  /** The number of transactions that fill the retention of the members that stay online. */
  private static final int RETAINED = 32;

  private static final String FILLING =
      "ALERTS{alertname='PeerRetentionFilling', alertstate='firing', instance='hub'}";
  private static final String LOST =
      "ALERTS{alertname='PeerTransactionsLost', alertstate='firing', instance='depot'}";

  @TempDir private Path root;

  private final Map<String, Integer> telemetryPorts = new HashMap<>();
  @AutoClose private Nodes nodes;
  private PeerNode hub;
  private PeerNode shop;
  private PeerNode depot;
  private int submitted;

  @BeforeEach
  void startNetwork() throws Exception {
    nodes = new Nodes(root);
    for (String name : List.of("hub", "shop", "depot")) {
      telemetryPorts.put(name, Ports.unused());
    }
    Networks.create(root.resolve("hub"), "acme", "hub", List.of(), false, "", Duration.ofDays(90));
    hub = start("hub");
    shop = join("shop");
    depot = join("depot");
    Nodes.awaitReachable(2, hub, shop, depot);
  }

  @Test
  void fillingRetentionAndThenEachLossFireAnAlert() throws Exception {
    try (PrometheusServer prometheus = new PrometheusServer(root, telemetryPorts)) {
      command("hub", "publish", "stock", "4 crates");
      prometheus.awaitResult("sum(messages_published_total) == 1");
      prometheus.awaitResult("sum(messages_indexed_total{order='next'}) == 3");
      await()
          .atMost(Nodes.SOON)
          .until(() -> Nodes.status(hub).catchingUp().readers().containsKey(depot.id()));
      assertThat(prometheus.query(FILLING + " or " + LOST)).isEmpty();

      depot.close();
      Transaction oldest = submit(1);
      submit(RETAINED * 5 / 8);
      prometheus.awaitResult(FILLING);
      prometheus.awaitResult("0 < retention_remaining_ratio{instance='hub'} < 0.5");
      prometheus.awaitResult("member_max_lag_transactions{instance='hub'} > " + RETAINED / 2);
      assertThat(Nodes.find(hub, oldest.id())).as("the warning precedes the loss").isPresent();

      submit(RETAINED);
      prometheus.awaitResult("retention_remaining_ratio{instance='hub'} == 0");
      returnAfterPruning(oldest);
      prometheus.awaitResult(LOST);
      prometheus.awaitResult("history_lost_transactions > 0 and history_losses_total > 0");

      dismissTheLoss();
      prometheus.awaitResult(
          "history_lost_transactions{instance='depot'} == 0 unless on () " + LOST);
      checkDismissalAfterARestart();

      depot.close();
      returnAfterPruning(submit(1));
      prometheus.awaitResult(LOST);
      assertThat(
              prometheus.query(
                  "count_over_time(ALERTS{alertname=~'PeerHealth.+', code=~'history.+'}[1h])"))
          .as("no general alert repeats these two")
          .isEmpty();
    }
  }

  @Test
  void lagIsCountedInTransactionsOnceSomeOfItsMessagesArePruned() {
    submit(1);
    await()
        .atMost(Nodes.SOON)
        .until(() -> Nodes.status(hub).catchingUp().readers().containsKey(depot.id()));
    depot.close();
    command("shop", "publish", "stock", "4 crates");
    awaitRowOfDepot(" 1 msg");

    Transaction oldest = submit(1);
    submit(2 * RETAINED);
    await().atMost(Nodes.SOON).until(() -> Nodes.find(hub, oldest.id()).isEmpty());
    command("hub", "publish", "stock", "5 crates");

    awaitRowOfDepot("  [6-9]\\d tx ");
  }

  private void awaitRowOfDepot(String pattern) {
    await()
        .atMost(Nodes.SOON)
        .untilAsserted(
            () -> assertThat(run("hub", "members").out()).containsPattern("depot .*" + pattern));
  }

  private void returnAfterPruning(Transaction missed) throws StartException {
    Transaction newest = submit(RETAINED + 4);
    await()
        .atMost(Nodes.SOON)
        .until(() -> Stream.of(hub, shop).allMatch(it -> Nodes.find(it, missed.id()).isEmpty()));
    depot = start("depot");
    Nodes.awaitHeld(newest, depot);
  }

  private void dismissTheLoss() throws IOException {
    // Each neighbour's log shows the loss, and a cursor passes it only once it is recorded.
    for (PeerNode neighbour : List.of(hub, shop)) {
      await()
          .atMost(Duration.ofMinutes(2))
          .until(() ->
              Nodes.status(neighbour).catchingUp().readers().getOrDefault(depot.id(), 0L)
                  >= submitted);
    }
    Path obstacle = Files.createDirectory(root.resolve("depot/dismissed-losses"));
    assertThat(run("depot", "dismiss", "history.lost").err()).contains("cannot write");
    Files.delete(obstacle);

    assertThat(command("depot", "dismiss", "history.lost"))
        .startsWith("dismissed history.lost: this node has missed at least");
    assertThat(run("depot", "health").out()).doesNotContain("history.lost");
  }

  private void checkDismissalAfterARestart() throws Exception {
    depot.close();
    depot = start("depot");
    Nodes.awaitReachable(2, depot);

    assertThat(command("depot", "dismiss", "history.lost")).startsWith("nothing to dismiss");
    assertThat(Nodes.status(depot).catchingUp().losses()).as("what neighbours read").isNotEmpty();
    assertThat(
            Nodes.gapBetween(depot, 0, NodeServices.of(depot).reader().maxAssignedSequence() + 1)
                .map(Gap::cause))
        .as("what applications read")
        .contains(Gap.Cause.ABSENT);
  }

  /** Submits no faster than the outbox empties, and returns the last transaction. */
  private Transaction submit(int count) {
    for (int i = 0; i < count; i++) {
      assertThat(Nodes.submit(shop, Nodes.transaction(TRANSACTION_BYTES, ++submitted)))
          .isInstanceOf(Report.Accepted.class);
      await()
          .pollInterval(Duration.ofMillis(10))
          .atMost(Nodes.SOON)
          .until(() -> Nodes.status(shop).outbox() < RETAINED / 4);
    }
    return Nodes.transaction(TRANSACTION_BYTES, submitted);
  }

  private PeerNode join(String name) throws Exception {
    String address = hub.peerAddress().toString();
    String invitation = command("hub", "network", "invite", "--name", name, "--address", address);
    Networks.tryToJoin(root.resolve(name), SecuritySettings.DEFAULT, invitation.strip());
    return start(name);
  }

  private PeerNode start(String name) throws StartException {
    return nodes.start(
        nodes
            .settings(name)
            .with(changes -> {
              changes.address = AddressSettings.NOBODY;
              changes.localListeners = true;
              // Otherwise the outbox would wait a minute for the absent member before it empties.
              changes.outbox =
                  changes.outbox.withCustodyPeers(1).withEchoPatience(Duration.ofMillis(200));
              changes.telemetryPort = telemetryPorts.getOrDefault(name, 0);
              if (!name.equals("depot")) {
                changes.retention =
                    changes.retention.withSizeBytes((long) RETAINED * TRANSACTION_BYTES);
              }
            }));
  }

  private String command(String node, String... arguments) {
    return run(node, arguments).succeeded().out();
  }

  private CommandRun run(String node, String... arguments) {
    Stream<String> folder = Stream.of("--data-dir", root.resolve(node).toString());
    return CommandRun.of(Stream.concat(Stream.of(arguments), folder).toArray(String[]::new));
  }
}
