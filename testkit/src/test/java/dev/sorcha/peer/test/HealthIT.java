package dev.sorcha.peer.test;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.core.health.FindingCode;
import dev.sorcha.peer.core.outbox.OutboxConfig;
import dev.sorcha.peer.support.ApiClient;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.assertj.core.api.AbstractStringAssert;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that findings of real nodes appear and disappear, equally in all commands and probes. */
@Tag("system")
final class HealthIT {

  private static void awaitHealth(TestNode node, Consumer<AbstractStringAssert<?>> says) {
    await()
        .atMost(TestNode.TIMEOUT)
        .untilAsserted(() -> says.accept(assertThat(CommandRun.of(node, "health").out())));
  }

  @Test
  void missingBootstrapNodeIsReportedUntilItAnswers() throws Exception {
    try (TestNetwork network = TestNetwork.of(1).withApi().start()) {
      network.kill(0);
      TestNode birch = network.join();
      awaitHealth(
          birch,
          said ->
              said.contains("UNHEALTHY")
                  .contains("[bootstrap.failing]")
                  .contains("the only bootstrap node does not answer")
                  .contains("check the addresses after --bootstrap")
                  .contains("net.offline (bootstrap.failing): consequences of the findings above"));
      assertThat(CommandRun.of(birch, "health").exitCode()).isEqualTo(1);
      assertThat(CommandRun.of(birch, "health", "--probe").out()).isEqualTo("unhealthy\n");
      // A restart would not repair the network.
      assertThat(CommandRun.of(birch, "health", "--probe").exitCode()).isZero();
      assertThat(CommandRun.of(birch, "health", "--nagios").exitCode()).isEqualTo(2);
      assertThat(CommandRun.of(birch, "health", "--output", "json").out())
          .contains("\"schema\":\"health/v1\"", "\"under\":\"bootstrap.failing\"");
      assertThat(CommandRun.of(birch, "status").out())
          .contains("critical bootstrap.failing: the only bootstrap node does not answer");
      URL ready = birch.peer().telemetry().orElseThrow().resolve("/readyz").toURL();
      assertThat(new String(ready.openStream().readAllBytes(), UTF_8))
          .contains("\"status\":\"ready\"", "bootstrap.failing")
          .doesNotContain("127.0.0.1");

      network.restart(0);
      // Otherwise the node would dial it only after a long pause.
      CommandRun.of(birch, "peers", "refresh");
      awaitHealth(birch, said -> said.doesNotContain("bootstrap.failing", "net.offline"));
      assertThat(CommandRun.of(birch, "health", "--wait", "30").exitCode()).isZero();
    }
  }

  private static String readiness(TestNode node) throws Exception {
    var probe = ApiClient.at(node.peer().telemetry().orElseThrow()).get("/readyz");
    return probe.statusCode() + " " + probe.body();
  }

  @Test
  void nodeWithAFullOutboxIsNotReady() throws Exception {
    try (TestNetwork network =
        TestNetwork.of(1)
            .withApi()
            .with((_, changes) -> changes.outbox = OutboxConfig.DEFAULT.withMaxEntries(1))
            .start()) {
      TestNode alone = network.node(0);
      assertThat(readiness(alone)).startsWith("200");
      alone.submit(new byte[1]);
      await()
          .atMost(TestNode.TIMEOUT)
          .untilAsserted(() ->
              assertThat(readiness(alone))
                  .startsWith("503")
                  .contains(FindingCode.QUEUE_NEARLY_FULL.word()));

      network.join();
      await().atMost(TestNode.TIMEOUT).until(() -> readiness(alone).startsWith("200"));
    }
  }

  @Test
  void transactionAboveTheSizeLimitOfOneNodeIsReportedThere() {
    try (TestNetwork network =
        TestNetwork.of(2)
            .withApi()
            .with((number, changes) ->
                changes.gossip =
                    changes.gossip.withMaxTransactionBytes(number == 0 ? 4_096 : 1_024))
            .start()) {
      String hash = network.node(0).submit(new byte[2_000]);
      awaitHealth(
          network.node(1),
          said -> said.contains("[transactions.too-large]", hash.substring(0, 10)));
    }
  }

  @Test
  void exposedTokenIsReportedUntilItIsFixed() throws Exception {
    try (TestNetwork network = TestNetwork.of(1).withApi().start()) {
      TestNode cedar = network.node(0);
      Path token = cedar.dataFolder().resolve("api.token");
      Files.setPosixFilePermissions(token, PosixFilePermissions.fromString("rw-r--r--"));
      awaitHealth(
          cedar,
          said ->
              said.contains("DEGRADED")
                  .contains("other users may read api.token")
                  .contains("chmod 600 api.token"));
      assertThat(CommandRun.of(cedar, "health").exitCode()).isZero();

      Files.setPosixFilePermissions(token, PosixFilePermissions.fromString("rw-------"));
      awaitHealth(cedar, said -> said.startsWith("HEALTHY"));
    }
  }

  /**
   * Without peers the node keeps submissions. A new peer takes all except the one that is too
   * large.
   */
  @Test
  void reportsFullOutboxAndDeadLettersUntilResolved() {
    OutboxConfig small =
        OutboxConfig.DEFAULT
            .withMaxEntries(10)
            .withAttempts(1)
            .withAttemptTime(Duration.ofSeconds(10))
            .withPauses(List.of(Duration.ofMillis(200)));
    try (TestNetwork network =
        TestNetwork.of(1)
            .withApi()
            .with((number, changes) -> {
              changes.outbox = small;
              if (number == 1) {
                changes.gossip = changes.gossip.withMaxTransactionBytes(2_048);
              }
            })
            .start()) {
      TestNode elm = network.node(0);
      elm.submitAll(RandomBytes.some(9, 10, 1));
      awaitHealth(
          elm,
          said ->
              said.contains("UNHEALTHY")
                  .contains("[queue.nearly-full]", "9 of 10 transactions wait in the outbox")
                  .contains(FindingCode.QUEUE_NEARLY_FULL.remedy())
                  .contains("[net.standalone]", FindingCode.NET_STANDALONE.remedy()));

      network.join();
      awaitHealth(elm, said -> said.startsWith("HEALTHY"));

      elm.submit(new byte[4_096]);
      awaitHealth(
          elm,
          said ->
              said.contains("DEGRADED")
                  .contains("[dead-letters.present]", "1 transaction did not reach enough peers")
                  .contains("'sorcha-peer dead --data-dir "));
      assertThat(CommandRun.of(elm, "dead").out()).contains("larger than it carries");
      assertThat(CommandRun.of(elm, "dead", "discard", "--all").exitCode()).isZero();
      awaitHealth(elm, said -> said.startsWith("HEALTHY"));
    }
  }

  @Test
  void missingNodeIsUnreachable(@TempDir Path nowhere) {
    assertThat(CommandRun.of(nowhere, "health").exitCode()).isEqualTo(3);
    assertThat(CommandRun.of(nowhere, "health", "--probe").exitCode()).isEqualTo(1);
    assertThat(CommandRun.of(nowhere, "health", "--nagios").exitCode()).isEqualTo(3);
  }
}
