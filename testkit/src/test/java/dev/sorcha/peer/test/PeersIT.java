package dev.sorcha.peer.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.core.model.BootstrapNode;
import dev.sorcha.peer.core.model.Roles;
import dev.sorcha.peer.core.peers.MembershipConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests the commands about peers with real nodes, among them a read-only and a lost one. */
@Tag("system")
final class PeersIT {

  /** Seconds in place of minutes. */
  private static final MembershipConfig HURRIED =
      MembershipConfig.DEFAULT
          .withRefreshInterval(Duration.ofSeconds(1))
          .withPeerTimeout(Duration.ofMillis(100))
          .withFailureThreshold(1);

  /** Its port is taken, and nobody listens there. */
  private static final Socket SILENT = new Socket();

  /** The first node also has a bootstrap node that never answers; the second one only reads. */
  @RegisterExtension
  static final TestNetwork network =
      TestNetwork.of(2)
          .withApi()
          .with((number, changes) -> {
            if (number == 0) {
              changes.membership = HURRIED;
              changes.bootstrap =
                  List.of(BootstrapNode.parse("127.0.0.1:" + SILENT.getLocalPort()));
            } else if (number == 1) {
              changes.roles = new Roles(false, false);
            }
          });

  private final TestNode reader = network.node(1);

  static {
    try {
      SILENT.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    } catch (IOException none) {
      throw new UncheckedIOException(none);
    }
  }

  /** Runs a command for the first node. */
  private static CommandRun run(String... command) {
    return CommandRun.of(network.node(0), command);
  }

  private static void awaitPeer(String id) {
    await()
        .atMost(TestNode.TIMEOUT)
        .untilAsserted(
            () -> assertThat(run("peers", "--quiet", "--state", "online").lines()).contains(id));
  }

  @Test
  void readOnlyPeerIsListedWithItsLatency() {
    String id = reader.id();
    awaitPeer(id);
    // Without it the node measures a quiet link only after half a minute.
    assertThat(run("ping", id).exitCode()).isZero();
    await()
        .atMost(TestNode.TIMEOUT)
        .untilAsserted(() ->
            assertThat(run("peers", "--output", "json").out())
                .containsPattern(
                    "\"id\":\""
                        + id
                        + "\",[^}]*\"state\":\"online\"[^}]*\"distributes\":false"
                        + "[^}]*\"latencyMs\":[0-9]"));
    assertThat(run("peers", "--wide").out()).contains(id.substring(0, 10), "read-only");
  }

  @Test
  void readOnlyNodeRefusesSubmissions(@TempDir Path root) throws Exception {
    Path file = Files.writeString(root.resolve("transaction"), "one");

    CommandRun submitted = CommandRun.of(reader, "submit", file.toString());

    assertThat(submitted.exitCode()).isEqualTo(ExitCode.REFUSED);
    assertThat(submitted.err()).contains("READ_ONLY: ", "remove ReadOnly");
    assertThat(CommandRun.of(reader, "status").lines()).contains("roles      read-only");
  }

  @Test
  void statusShowsDiscovery() {
    awaitPeer(reader.id());
    await()
        .atMost(TestNode.TIMEOUT)
        .untilAsserted(() ->
            assertThat(run("status").out())
                .containsPattern("network +\\w+, \\d+ of \\d+ known peers reachable, \\d+ wanted")
                .containsPattern("discovery +\\w+.*; a peer answered"));
  }

  @Test
  void refreshDialsASilentBootstrapNode() {
    assertThat(run("peers", "refresh").out())
        .containsPattern("^\\d+ checks? and 1 bootstrap dial started\n$");
  }

  @Test
  void lostPeerFailsThenLeavesTheTable() throws Exception {
    TestNode gone = network.join();
    String id = gone.id();
    awaitPeer(id);
    network.kill(gone.number());

    await()
        .atMost(TestNode.TIMEOUT)
        .untilAsserted(() -> {
          assertThat(run("status").out()).containsPattern("\\s1\\s+gone");
          assertThat(run("peers", "--quiet").lines()).doesNotContain(id);
        });
    assertThat(run("peers", "rm", id).lines())
        .singleElement()
        .asString()
        .startsWith("removed  " + id + "  127.0.0.1:");
    assertThat(run("status").out()).doesNotContain("'sorcha-peer peers --data-dir");
    assertThat(run("peers", "rm", id).exitCode()).isEqualTo(ExitCode.NOT_FOUND);
  }

  @Test
  void bannedPeerStaysOutUntilUnbanned() {
    String id = reader.id();
    awaitPeer(id);

    CommandRun banned =
        run("peers", "ban", id.substring(0, 8), "--for", "1h", "--reason", "a trial");

    assertThat(banned.exitCode()).as(banned.err()).isZero();
    assertThat(banned.out()).startsWith("banned  " + id);
    CommandRun.of(reader, "peers", "refresh");
    await()
        .during(Duration.ofSeconds(2))
        .atMost(TestNode.TIMEOUT)
        .untilAsserted(() -> assertThat(run("peers", "--quiet").lines()).doesNotContain(id));
    assertThat(run("peers").out())
        .containsPattern(id.substring(0, 10) + " +\\S+ +\\S+ +\\d+ s ago +in \\d+ min +a trial");
    assertThat(run("peers", "--output", "json").out())
        .contains("\"bans\":[{\"id\":\"" + id + "\",\"address\"");
    assertThat(run("events").out()).contains("peer-banned-by-operator", "peers ban");

    assertThat(run("peers", "unban", id.substring(0, 8)).lines())
        .containsExactly("unbanned  " + id + "  \"birch\"?");
    assertThat(run("peers", "unban", id).exitCode()).isEqualTo(ExitCode.NOT_FOUND);
    awaitPeer(id);
  }

  @Test
  void banThatCannotBeWrittenIsReported() throws Exception {
    String stranger = "ab".repeat(32);
    try (Connection other =
            DriverManager.getConnection(
                "jdbc:sqlite:" + network.node(0).dataFolder().resolve("peers.db"));
        Statement statement = other.createStatement()) {
      statement.execute("BEGIN IMMEDIATE");

      CommandRun banned = run("peers", "ban", stranger);

      assertThat(banned.exitCode()).as(banned.out()).isNotZero();
      assertThat(banned.err()).contains("peers.db cannot be written");
    }
    assertThat(run("peers", "unban", stranger).exitCode()).isZero();
  }

  @Test
  void removedPeerReturnsWhenItConnects() {
    String id = reader.id();
    awaitPeer(id);

    CommandRun removed = run("peers", "rm", id.substring(0, 8));

    assertThat(removed.exitCode()).as(removed.err()).isZero();
    assertThat(removed.out()).startsWith("removed  " + id);
    awaitPeer(id);
  }
}
