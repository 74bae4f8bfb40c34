package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.app.service.NotifyListener;
import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.node.health.ConfigWarnings;
import dev.sorcha.peer.support.Command;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a node as a service: environment, notifications and reloads. */
@Tag("system")
class ServiceIT {

  private static final Duration SOON = Duration.ofSeconds(60);

  /** The node asks no server on the Internet. */
  private static final String LONELY =
      "network-address: {stun-servers: [], http-lookup-services: [], port-mapping: false}\n";

  @TempDir Path root;

  @Test
  void serviceManagerIsToldOfStartAndEnd() throws Exception {
    String socket = root.resolve("notify").toString();
    Map<String, String> environment =
        Map.of(
            "NOTIFY_SOCKET", socket,
            "WATCHDOG_USEC", "1000000",
            "PeerService__NodeId", "alder");
    try (NotifyListener listener = NotifyListener.open(socket);
        NodeProcess node = NodeProcess.run(environment, root.resolve("data"))) {
      assertThat(node.isReady()).as(node.output()).isTrue();
      assertThat(node.output()).contains("1 key from environment variables", "  alder  ");
      await().atMost(SOON).until(() -> listener.messages().size() > 2);

      assertThat(node.stop()).isZero();

      List<String> messages = listener.messages();
      assertThat(messages.getFirst()).startsWith("READY=1\nSTATUS=standalone, 0 peers");
      assertThat(messages.subList(1, messages.size() - 1))
          .allMatch(message -> message.startsWith("WATCHDOG=1\nSTATUS="));
      assertThat(messages.getLast()).startsWith("STOPPING=1");
    }
  }

  /** {@code systemctl reload} sends the signal, and waits for the two messages. */
  @Test
  void hangupReloadsTheConfigurationOfAService() throws Exception {
    String socket = root.resolve("notify").toString();
    Path file = Files.writeString(root.resolve("peer.yaml"), LONELY);
    try (NotifyListener listener = NotifyListener.open(socket);
        NodeProcess node =
            NodeProcess.run(
                Map.of("NOTIFY_SOCKET", socket),
                root.resolve("data"),
                "--config",
                file.toString())) {
      assertThat(node.isReady()).as(node.output()).isTrue();
      await().atMost(SOON).until(() -> !listener.messages().isEmpty());
      Files.writeString(file, LONELY + "peer-discovery: {min-healthy-peers: 2}");

      Command.signal("HUP", node.pid());
      await().atMost(SOON).until(() -> listener.messages().size() > 2);

      assertThat(listener.messages().get(1)).startsWith("RELOADING=1\nMONOTONIC_USEC=");
      assertThat(listener.messages().get(2)).startsWith("READY=1");
      assertThat(node.get("/api/v1/config")).contains(file + ":2", "\"value\":\"2\"");
      assertThat(node.stop()).isZero();
    }
  }

  /** A closed terminal also sends SIGHUP, and people expect their program to end. */
  @Test
  void closedTerminalEndsItsNodeAndAnOpenOneDoesNot() throws Exception {
    assumeThat(Path.of("/usr/bin/script")).exists();
    Path data = root.resolve("data");
    Path file = Files.writeString(root.resolve("peer.yaml"), LONELY);
    Command script =
        NodeProcess.heedingHangUps(
            List.of(
                "/usr/bin/script",
                "--quiet",
                "--command",
                "exec "
                    + Command.JAVA
                    + " -XX:TieredStopAtLevel=1 -Xmx256m --enable-native-access=ALL-UNNAMED "
                    + NodeProcess.Program.PLAIN.mainClass()
                    + " run --listen-address 127.0.0.1 --port 0 --api-port 0 --api-grpc-port 0"
                    + " --telemetry-port 0 --config "
                    + file
                    + " --data-dir "
                    + data,
                "/dev/null"));
    Path shown = root.resolve("shown");
    Process terminal = script.with("CLASSPATH", NodeProcess.Program.PLAIN.classPath()).start(shown);
    try {
      // A starting node ignores the signal. This line follows the start, unlike node.json.
      await().atMost(SOON).until(() -> Files.readString(shown).contains("dashboard"));
      ProcessHandle node = terminal.descendants().reduce((first, last) -> last).orElseThrow();
      Files.writeString(file, LONELY + "peer-discovery: {min-healthy-peers: 2}");
      Command.signal("HUP", node.pid());
      await().atMost(SOON).until(() -> Files.readString(shown).contains("MinHealthyPeers: 2"));
      assertThat(node.isAlive()).isTrue();

      terminal.destroyForcibly();

      node.onExit().get(SOON.toSeconds(), TimeUnit.SECONDS);
    } finally {
      terminal.descendants().forEach(ProcessHandle::destroyForcibly);
      terminal.destroyForcibly();
    }
  }

  @Test
  void portInUseIsNamedUnlessTheNodeItselfRuns() throws Exception {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      NodeSettings settings =
          NodeSettings.defaults("alder", root)
              .with(changes -> {
                changes.anyPorts();
                changes.listenHost = "127.0.0.1";
                changes.port = taken.getLocalPort();
              });

      assertThat(ConfigWarnings.of(settings, false, InstantSource.system()))
          .singleElement()
          .asString()
          .startsWith("ListenPort: 127.0.0.1:" + taken.getLocalPort() + " cannot be bound");
      assertThat(ConfigWarnings.of(settings, true, InstantSource.system())).isEmpty();
    }
  }
}
