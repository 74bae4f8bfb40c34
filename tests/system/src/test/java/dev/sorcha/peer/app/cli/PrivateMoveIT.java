package dev.sorcha.peer.app.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.app.cli.json.CliJson;
import dev.sorcha.peer.node.NodeProcess;
import dev.sorcha.peer.ports.Ports;
import dev.sorcha.peer.support.ReleasedData;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Moves an open network with a stored data folder to a private one, with the commands that
 * docs/operate/networks.md names. Each node is a process of its own.
 */
@Tag("system")
final class PrivateMoveIT {

  private static final Duration SOON = Duration.ofSeconds(60);

  @TempDir private Path root;
  private final Map<String, NodeProcess> running = new LinkedHashMap<>();

  @AfterEach
  void end() {
    running.values().forEach(NodeProcess::close);
  }

  private void run(String name, String... options) throws IOException {
    Path quiet =
        Files.writeString(
            root.resolve("quiet.yaml"),
            """
            NetworkAddress:
              StunServers: []
              HttpLookupServices: []
              PortMapping: false
            """);
    List<String> all = new ArrayList<>(List.of("--config", quiet.toString()));
    all.addAll(List.of(options));
    if (!all.contains("--port")) {
      all.addAll(List.of("--port", Integer.toString(Ports.unused())));
    }
    NodeProcess node = NodeProcess.run(root.resolve(name), all.toArray(String[]::new));
    running.put(name, node);
    assertThat(node.isReady()).as(node.output()).isTrue();
  }

  private NodeProcess process(String name) {
    return Objects.requireNonNull(running.get(name));
  }

  private void stop(String name) throws InterruptedException {
    assertThat(process(name).stop()).isZero();
  }

  /** Starts a node again at its address, as operators do. */
  private void restart(String name, String... options) throws Exception {
    String port = process(name).peerAddress().replaceFirst(".*:", "");
    stop(name);
    List<String> all = new ArrayList<>(List.of("--port", port));
    all.addAll(List.of(options));
    run(name, all.toArray(String[]::new));
  }

  private String command(String node, String... arguments) {
    return CommandRun.in(root.resolve(node), arguments).succeeded().out();
  }

  private String idOf(String node) {
    return CliJson.parse(command(node, "status", "--output", "json").getBytes(UTF_8))
        .path("id")
        .asString();
  }

  private String submit(String node, String text) throws IOException {
    Path file = Files.writeString(root.resolve("body"), text);
    command(node, "submit", file.toString());
    return CommandRun.of("hash", file.toString()).out().substring(0, 64);
  }

  private boolean has(String node, String hash) {
    return CommandRun.of("tx", hash, "--data-dir", root.resolve(node).toString()).exitCode() == 0;
  }

  private void awaitHeld(String hash, String... nodes) {
    for (String node : nodes) {
      await().alias(node).atMost(SOON).until(() -> has(node, hash));
    }
  }

  private void assertReleasedContent() throws IOException {
    assertThat(idOf("stopped")).isEqualTo(ReleasedData.ID);
    assertThat(
            command("stopped", "watch", "--after", "0", "--count", "32", "--timeout", "60s")
                .lines()
                .map(line -> line.strip().split("\\s+"))
                .map(parts -> parts[0] + " " + parts[1] + " " + parts[2]))
        .isEqualTo(ReleasedData.deliveries());
    assertThat(command("stopped", "subscribers", "--quiet").lines())
        .containsExactlyInAnyOrder("billing", "audit");
  }

  @Test
  void openNetworkBecomesPrivateNodeByNode() throws Exception {
    ReleasedData.forgetPeers(ReleasedData.unpack("stopped", root));
    run("stopped");
    assertReleasedContent();
    assertThat(command("stopped", "network")).contains("unnamed", "open");
    String bootstrap = process("stopped").peerAddress();
    run("second", "--bootstrap", bootstrap);
    run("third", "--bootstrap", bootstrap);
    awaitHeld(submit("third", "in the open network"), "stopped", "second");

    stop("stopped");
    command("stopped", "network", "create", "acme", "--open");
    run("stopped", "--port", bootstrap.replaceFirst(".*:", ""));
    assertReleasedContent();
    String invitation = command("stopped", "network", "invite", "--name", "lab-2").strip();
    String second = idOf("second");
    restart("second", "--join", invitation);
    assertThat(idOf("second")).isEqualTo(second);
    String third = idOf("third");
    await()
        .atMost(SOON)
        .untilAsserted(() ->
            assertThat(command("stopped", "network"))
                .contains("acme", "first, full", "cuts them off", third)
                .doesNotContain(second));
    awaitHeld(submit("third", "while it becomes private"), "stopped", "second");

    for (String member : List.of("stopped", "second")) {
      command(member, "network", "close");
      restart(member);
    }
    String secret = submit("stopped", "for members only");
    awaitHeld(secret, "second");
    awaitHeld(submit("second", "from the other member"), "stopped");
    await()
        .atMost(SOON)
        .untilAsserted(() ->
            assertThat(CommandRun.of("health", "--data-dir", root.resolve("third").toString()))
                .extracting(CommandRun::out)
                .asString()
                .contains("network."));
    assertThat(has("third", secret)).isFalse();
    assertThat(command("stopped", "network")).contains("acme", "ca").doesNotContain(third);
    assertReleasedContent();

    command("second", "backup", root.resolve("backup").toString());
    stop("second");
    command("restored", "restore", root.resolve("backup").toString());
    run("restored");
    assertThat(idOf("restored")).isEqualTo(second);
    awaitHeld(submit("stopped", "for the restored member"), "restored");
    assertThat(command("restored", "network")).contains("lab-2, full");
  }
}
