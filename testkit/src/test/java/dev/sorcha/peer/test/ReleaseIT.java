package dev.sorcha.peer.test;

import static dev.sorcha.peer.support.Command.JAVA;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.sorcha.peer.node.PeerNode;
import dev.sorcha.peer.support.ApiClient;
import dev.sorcha.peer.support.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Deploys a release into a folder, and runs the example projects with what is there. Spring Boot
 * comes from Maven Central, the TypeScript compiler from npm.
 */
@Tag("long")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
final class ReleaseIT {

  private static final Path CHECKOUT = Path.of("..").toAbsolutePath().normalize();
  private static final String VERSION = PeerNode.VERSION;
  private static final String LOOPBACK_ONLY =
      """
      listen-address: 127.0.0.1
      listen-port: 0
      api-port: 0
      api-grpc-port: 0
      telemetry-port: 0
      """;

  @TempDir static Path root;
  private final List<Process> running = new ArrayList<>();

  @BeforeAll
  static void deploy() throws Exception {
    for (String program : List.of("mvn", "node", "npm")) {
      assumeTrue(Command.isInstalled(program), program + " is not installed");
    }
    run(CHECKOUT, "build/release-trial", root.resolve("published").toString());
    Files.writeString(root.resolve("settings.xml"), settings());
  }

  @AfterEach
  void stop() throws InterruptedException {
    for (Process each : running) {
      each.destroy();
      each.waitFor(20, TimeUnit.SECONDS);
    }
  }

  /**
   * The artefacts of this checkout, then those on this machine, then Maven Central. The user's own
   * settings apply, too: they may name a mirror.
   */
  private static String settings() {
    String near = Path.of(System.getProperty("user.home"), ".m2", "repository").toUri().toString();
    return """
    <settings>
      <profiles><profile>
        <id>trial</id>
        <repositories>
          <repository><id>trial</id><url>%s</url></repository>
          <repository><id>near</id><url>%s</url></repository>
        </repositories>
        <pluginRepositories><pluginRepository><id>near</id><url>%s</url></pluginRepository></pluginRepositories>
      </profile></profiles>
      <activeProfiles><activeProfile>trial</activeProfile></activeProfiles>
    </settings>
    """
        .formatted(root.resolve("published").toUri(), near, near);
  }

  private static String run(Path folder, String... command) {
    return prepare(folder, command).timeout(Duration.ofMinutes(15)).output();
  }

  private static Command prepare(Path folder, String... command) {
    return Command.of(List.of(command))
        .in(folder)
        .with("JAVA_HOME", System.getProperty("java.home"));
  }

  private Path start(Path folder, String... command) throws IOException {
    Path log = Files.createTempFile(root, "log", "");
    running.add(prepare(folder, command).start(log));
    return log;
  }

  private static String awaitLine(Path log, String pattern) throws Exception {
    for (int i = 0; i < 1_200; i++) {
      Matcher found = Pattern.compile(pattern).matcher(Files.readString(log));
      if (found.find()) {
        return found.group(found.groupCount());
      }
      Thread.sleep(100);
    }
    throw new AssertionError("no '" + pattern + "' in: " + Files.readString(log));
  }

  /** Copies a folder of the checkout, which stays clean. */
  private static Path copy(String folder) throws IOException {
    Path source = CHECKOUT.resolve(folder);
    Path copy = root.resolve(source.getFileName());
    try (Stream<Path> files = Files.walk(source)) {
      for (Path file :
          files
              .filter(each -> !each.toString().matches(".*/(target|node_modules)\\b.*"))
              .toList()) {
        Files.copy(file, copy.resolve(source.relativize(file)));
      }
    }
    return copy;
  }

  private static String[] maven(String... arguments) {
    return Stream.concat(
            Stream.of(
                "mvn",
                "-B",
                "-q",
                "-gs",
                root.resolve("settings.xml").toString(),
                "-Dmaven.repo.local=" + root.resolve("m2")),
            Stream.of(arguments))
        .toArray(String[]::new);
  }

  @Test
  void releaseHasWhatMavenCentralAsksFor() throws IOException {
    Set<String> expected = new TreeSet<>();
    expected.add("sorcha-peer-" + VERSION + ".pom");
    expected.add("sorcha-peer-bom-" + VERSION + ".pom");
    for (String module :
        List.of(
            "api",
            "base",
            "client",
            "core",
            "net",
            "node",
            "store",
            "telemetry",
            "test",
            "topics",
            "values",
            "wire")) {
      for (String end : List.of(".pom", ".jar", "-sources.jar", "-javadoc.jar")) {
        expected.add("sorcha-peer-" + module + "-" + VERSION + end);
      }
    }
    for (String end : List.of("", ".md5", ".sha1")) {
      assertThat(published(".*\\.(jar|pom)" + Pattern.quote(end)))
          .isEqualTo(expected.stream().map(name -> name + end).collect(Collectors.toSet()));
    }
  }

  private static Set<String> published(String pattern) throws IOException {
    try (Stream<Path> files = Files.walk(root.resolve("published"))) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> name.matches(pattern))
          .collect(Collectors.toSet());
    }
  }

  @Test
  void exampleProjectsExchangeMessagesAndTransactions() throws Exception {
    Path plain = copy("examples/plain-java");
    Files.writeString(plain.resolve("peer.yaml"), LOOPBACK_ONLY);
    run(plain, maven("verify"));
    Path embedded = start(plain, maven("exec:java", "-Dexec.args='order 1'"));
    awaitLine(embedded, "received order 1");
    assertThat(Files.readString(embedded))
        .as("the node's log")
        .contains(" INFO ")
        .doesNotContain("SLF4J", " DEBUG ");
    String data = plain.resolve("peer-data").toString();

    Path client = copy("client-typescript");
    run(client, "npm", "pack");
    Path script = copy("examples/nodejs");
    run(
        script,
        "npm",
        "install",
        client.resolve("sorcha-peer-client-" + VERSION + ".tgz").toString());
    assertThat(run(script, "node", "orders.js", data, "order 2")).startsWith("accepted ");

    Path spring = copy("examples/spring-boot");
    run(spring, maven("package"));
    Path service =
        start(
            spring,
            JAVA,
            "-jar",
            "target/orders-service-1.jar",
            "--server.port=0",
            "--server.address=127.0.0.1",
            "--peer.data=" + data);
    ApiClient shop =
        ApiClient.at("http://127.0.0.1:" + awaitLine(service, "started on port (\\d+)"));
    assertThat(
            shop.withHeaders("Content-Type", "application/octet-stream")
                .post("/orders", "order 3")
                .body())
        .contains("\"envelope\":\"");

    awaitLine(embedded, "received order 2(?s:.*)received order 3");
    awaitLine(
        start(script, "node", "orders.js", data),
        "order 1 from .*\\s+received order 2 from .*\\s+received order 3");
    await()
        .atMost(Duration.ofSeconds(30))
        .untilAsserted(() ->
            assertThat(shop.get("/orders").body())
                .as(Files.readString(service))
                .contains("order 1", "order 2", "order 3"));

    payInLedger(data, awaitLine(embedded, "received order 1 from (\\w+)"));
  }

  private void payInLedger(String data, String nodeId) throws Exception {
    Path folder = copy("examples/ledger");
    run(folder, maven("package"));
    String key = run(folder, ledger("key")).lines().toList().getLast();
    Files.write(
        folder.resolve("genesis.txt"),
        List.of("ledger trial bank " + nodeId, "bank 100 " + key, "mill 0 " + key));
    run(folder, ledger("pay", data, "bank", "mill", "80", "loan"));
    awaitLine(start(folder, ledger("order", data)), "1 paid 80 from bank to mill for loan");
  }

  private static String[] ledger(String... arguments) {
    return Stream.concat(
            Stream.of(JAVA, "-cp", "target/*", "dev.sorcha.peer.ledger.Main"), Stream.of(arguments))
        .toArray(String[]::new);
  }
}
