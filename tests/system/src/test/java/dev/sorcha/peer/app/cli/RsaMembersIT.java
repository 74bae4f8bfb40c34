package dev.sorcha.peer.app.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.net.keys.KeyFiles;
import dev.sorcha.peer.net.keys.NodeIdentity;
import dev.sorcha.peer.node.NodeProcess;
import dev.sorcha.peer.ports.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members of a private network whose operators put RSA keys into their folders. */
@Tag("system")
final class RsaMembersIT {

  private static final Duration SOON = Duration.ofSeconds(60);

  @TempDir private Path root;
  private final List<NodeProcess> running = new ArrayList<>();

  @BeforeEach
  void makeKeys() throws Exception {
    Files.writeString(
        root.resolve("quiet.yaml"),
        """
        NetworkAddress:
          StunServers: []
          HttpLookupServices: []
          PortMapping: false
        """);
    KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
    generator.initialize(2_048);
    for (String name : List.of("one", "two")) {
      Path key = Files.createDirectory(root.resolve(name)).resolve("node.key");
      KeyFiles.writeKey(key, generator.generateKeyPair().getPrivate(), new char[0]);
    }
  }

  @AfterEach
  void end() {
    running.forEach(NodeProcess::close);
  }

  private void run(String name, String... options) throws IOException {
    List<String> all = new ArrayList<>(List.of("--config", root.resolve("quiet.yaml").toString()));
    all.addAll(List.of(options));
    NodeProcess node = NodeProcess.run(root.resolve(name), all.toArray(String[]::new));
    running.add(node);
    assertThat(node.isReady()).as(node.output()).isTrue();
  }

  private CommandRun command(String node, String... arguments) {
    return CommandRun.in(root.resolve(node), arguments);
  }

  private String done(String node, String... arguments) {
    CommandRun run = command(node, arguments);
    assertThat(run.exitCode()).as("%s: %s", String.join(" ", arguments), run.err()).isZero();
    return run.out();
  }

  private void awaitExchange(String text) throws IOException {
    Path body = Files.writeString(root.resolve("body"), text);
    await().atMost(SOON).until(() -> command("two", "submit", body.toString()).exitCode() == 0);
    String hash = CommandRun.of("hash", body.toString()).out().substring(0, 64);
    await().atMost(SOON).until(() -> command("one", "tx", hash).exitCode() == 0);
  }

  @Test
  void membersJoinAndChangeToEcKeys() throws Exception {
    done("one", "network", "create", "acme");
    // The node restarts to change its key, and must keep its address.
    run("one", "--port", Integer.toString(Ports.unused()));
    run("two", "--join", done("one", "network", "invite", "--name", "lab-2").strip());
    assertThat(done("two", "cert", "show")).contains("RSA of 2048 bits", "lab-2 of acme");
    awaitExchange("between RSA keys");

    for (String name : List.of("two", "one")) {
      String changed = done(name, "network", "change-key");
      await()
          .atMost(SOON)
          .untilAsserted(() ->
              assertThat(changed)
                  .contains(
                      done(name, "cert", "show")
                          .replaceFirst("(?s).*peer ID +([0-9a-f]{64}).*", "$1")));
      assertThat(done(name, "cert", "show")).contains("EC of 256 bits");
      awaitExchange("after the change of " + name);
    }
  }

  @Test
  void memberWithItsKeyInTheSettingsKeepsThatKey() throws Exception {
    done("one", "network", "create", "acme");
    run("one");
    NodeIdentity.loadOrCreate(root.resolve("two"));
    Path own = root.resolve("own.pem");
    Files.writeString(
        own,
        Files.readString(root.resolve("two/node.key"))
            + Files.readString(root.resolve("two/node.crt")));
    Files.writeString(
        root.resolve("quiet.yaml"),
        Files.readString(root.resolve("quiet.yaml"))
            + "Security:\n  CertificatePath: "
            + own
            + "\n");
    run("three", "--join", done("one", "network", "invite", "--name", "lab-3").strip());
    assertThat(root.resolve("three/node.key")).doesNotExist();
    assertThat(done("three", "cert", "show")).contains("lab-3 of acme", "RSA of 2048 bits");

    CommandRun refused = command("three", "network", "change-key");
    assertThat(refused.exitCode()).isNotZero();
    assertThat(refused.err()).contains("Security.CertificatePath");
    assertThat(running.getLast().stop()).isZero();
    run("three");
  }
}
