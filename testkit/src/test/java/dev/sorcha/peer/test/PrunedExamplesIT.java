package dev.sorcha.peer.test;

import static dev.sorcha.peer.support.Command.CLASS_PATH;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.node.NodeServices;
import dev.sorcha.peer.support.Command;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Starts the examples for the first time on a node that has pruned. Those that need Spring or .NET
 * are left out.
 */
@Tag("system")
final class PrunedExamplesIT {

  private static final Path CHECKOUT = Path.of("..").toAbsolutePath().normalize();

  private static final String LOOPBACK_ONLY =
      """
      listen-address: 127.0.0.1
      listen-port: 0
      api-port: 0
      api-grpc-port: 0
      telemetry-port: 0
      network-address: {stun-servers: [], http-lookup-services: [], port-mapping: false}
      """;

  @RegisterExtension
  final TestNetwork network =
      TestNetwork.of(2).withApi().with((_, changes) -> changes.cacheTtl = Duration.ofSeconds(2));

  @TempDir Path root;

  private final List<Process> started = new ArrayList<>();

  @BeforeEach
  void pruneOneMessageAndKeepAnother() {
    String expiring = network.node(1).publish("orders", "expires").envelope();
    network.await(
        () -> NodeServices.of(network.node(0).peer()).reader().maxAssignedSequence() >= 1);
    network.node(0).publish("orders", "order 1");
    network.await(() -> network.node(0).find(expiring).isEmpty());
  }

  @AfterEach
  void stop() throws InterruptedException {
    for (Process each : started) {
      each.destroyForcibly().waitFor();
    }
  }

  @Test
  void everyExampleReceivesWhatIsStillStored() throws Exception {
    Path data = network.node(0).dataFolder();
    compile("examples/plain-java/src/main/java");

    awaitOutput(start(Command.of("node", nodeExample(), data)), "received order 1");

    network.node(0).peer().close();
    Files.createSymbolicLink(root.resolve("peer-data"), data);
    Files.writeString(root.resolve("peer.yaml"), LOOPBACK_ONLY);
    awaitOutput(java("Orders"), "received order 1", "pruned");
  }

  private void compile(String folder) throws IOException {
    List<String> arguments =
        new ArrayList<>(List.of("-proc:none", "-d", root.toString(), "-cp", CLASS_PATH));
    try (Stream<Path> sources = Files.list(CHECKOUT.resolve(folder))) {
      sources.forEach(source -> arguments.add(source.toString()));
    }
    ToolProvider javac = ToolProvider.findFirst("javac").orElseThrow();
    assertThat(javac.run(System.out, System.err, arguments.toArray(String[]::new))).isZero();
  }

  /** Builds a copy of the client beside the example, because another test builds the original. */
  private Path nodeExample() throws Exception {
    Path client = root.resolve("node_modules/sorcha-peer-client");
    Path sources = CHECKOUT.resolve("client-typescript");
    Files.createDirectories(client.resolve("src"));
    for (Path folder : List.of(sources, sources.resolve("src"))) {
      try (Stream<Path> files = Files.list(folder)) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          Files.copy(file, client.resolve(sources.relativize(file)));
        }
      }
    }
    Command.of("npm", "--prefix", client, "run", "prepack").in(root).succeed();
    return Files.copy(CHECKOUT.resolve("examples/nodejs/orders.js"), root.resolve("orders.mjs"));
  }

  private Path java(String... arguments) throws IOException {
    return start(
        Command.of(Command.JAVA, "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1")
            .arguments("-Djava.io.tmpdir=" + root)
            .arguments("-cp", root + File.pathSeparator + CLASS_PATH, List.of(arguments)));
  }

  private Path start(Command command) throws IOException {
    Path log = root.resolve(started.size() + ".log");
    started.add(command.in(root).start(log));
    return log;
  }

  private static void awaitOutput(Path log, String... parts) {
    await()
        .atMost(Duration.ofMinutes(2))
        .untilAsserted(() -> assertThat(Files.readString(log)).contains(parts));
  }
}
