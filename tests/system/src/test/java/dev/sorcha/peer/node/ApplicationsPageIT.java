package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.net.keys.KeyFiles;
import dev.sorcha.peer.ports.Ports;
import dev.sorcha.peer.support.ApiClient;
import dev.sorcha.peer.support.Checkout;
import dev.sorcha.peer.support.Command;
import dev.sorcha.peer.topics.envelope.Envelope;
import dev.sorcha.peer.topics.envelope.EnvelopeHeader;
import dev.sorcha.peer.topics.envelope.EnvelopeSigner;
import dev.sorcha.peer.topics.envelope.KnownSignatures;
import dev.sorcha.peer.topics.envelope.MessageBatch;
import dev.sorcha.peer.topics.envelope.MessageContent;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The programs in the README and in {@code docs/develop} work as they stand there. */
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@Tag("system")
final class ApplicationsPageIT {

  private static final String JAVA_PAGE = "docs/develop/java.md";
  private static final String SHADED_CLIENT = "client/target/shaded/sorcha-peer-client.jar";
  private static final String PRINT_PRICES =
      "import prices; print(*prices.db.execute('SELECT * FROM prices'))";

  private static String interpreter = "";

  @TempDir Path root;
  private final List<Process> started = new ArrayList<>();

  @BeforeAll
  static void installPackage(@TempDir Path folder) throws Exception {
    interpreter = PythonPackage.installIn(folder).toString();
  }

  @AfterEach
  void end() {
    started.forEach(Process::destroyForcibly);
  }

  @Test
  void firstJavaProgramReadsWhatItPublishes() throws Exception {
    try (Nodes nodes = new Nodes(root)) {
      nodes.start(nodes.settings("peer-data").with(changes -> changes.localListeners = true));
      Files.writeString(root.resolve("Orders.java"), programs(JAVA_PAGE, "java").getFirst());
      String jar = Checkout.file(SHADED_CLIENT).toString();
      assertThat(Checkout.read(JAVA_PAGE)).contains("java -cp " + SHADED_CLIENT + " Orders.java");

      Process reader =
          start(Command.JAVA, "--source", "17", "-cp", jar, "Orders.java", "peer-data");

      assertThat(
              CompletableFuture.supplyAsync(() -> reader.inputReader().lines().findFirst()).get())
          .as(Files.readString(root.resolve("errors")))
          .contains("order 1");
    }
  }

  /** {@code ReleaseIT} runs the projects. The first Java program stands only on its page. */
  @Test
  void codeIsFromTheExampleProjects() throws Exception {
    String examples;
    try (Stream<Path> files = Files.walk(Checkout.file("examples"))) {
      examples =
          files
              .filter(file -> file.toString().matches(".*[.](java|js)"))
              .map(ApplicationsPageIT::withoutIndents)
              .collect(Collectors.joining("\n"));
    }
    for (var blocks :
        List.of(
            programs(JAVA_PAGE, "java").stream().skip(1).toList(),
            programs("docs/develop/typescript.md", "js"))) {
      assertThat(blocks)
          .isNotEmpty()
          .allSatisfy(code -> assertThat(examples).contains(withoutIndents(code)));
    }
  }

  private static String withoutIndents(Path file) {
    try {
      return withoutIndents(Files.readString(file));
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  private static String withoutIndents(String code) {
    return code.lines().map(String::strip).collect(Collectors.joining("\n"));
  }

  @ParameterizedTest
  @CsvSource({
    "README.md, 0, tea 2.50",
    "docs/develop/python.md, 0, order 1",
    "docs/develop/python.md, 1, reading 0"
  })
  void shortProgramReadsWhatItPublishes(String page, int block, String firstLine) throws Exception {
    try (Nodes nodes = new Nodes(root)) {
      nodes.start(nodes.settings("peer-data").with(changes -> changes.localListeners = true));
      Path program = savePython(page, block, "program.py");

      Process reader = start(interpreter, "-u", program.toString());

      assertThat(
              CompletableFuture.supplyAsync(() -> reader.inputReader().lines().findFirst()).get())
          .contains(firstLine);
    }
  }

  @Test
  void pythonProgramStoresWhatItSubmits() throws Exception {
    try (Nodes nodes = new Nodes(root)) {
      PeerNode node =
          nodes.start(nodes.settings("peer-data").with(changes -> changes.localListeners = true));
      URI api = node.api().orElseThrow();
      Path program = savePython("docs/develop/transactions.md", 0, "orders.py");

      Process consumer = start(interpreter, program.toString());
      await().until(() -> call(api, "GET", "/subscribers").contains("\"streaming\":true"));
      Process submitter = start(interpreter, program.toString(), "order 1");
      assertThat(submitter.inputReader().readLine()).isEqualTo("1");
      await().until(() -> call(api, "GET", "/subscribers").contains("\"acknowledged\":1"));
      call(api, "DELETE", "/subscribers/orders");

      assertEndsWithRemoval(consumer);
      assertThat(Files.readString(root.resolve("orders.db"), StandardCharsets.ISO_8859_1))
          .contains("order 1");
    }
  }

  @Test
  void pythonProgramAppliesPricesAcrossARestartOfItsNode() throws Exception {
    int port = Ports.unused();
    try (Nodes nodes = new Nodes(root)) {
      NodeSettings settings =
          nodes
              .settings("peer-data")
              .with(changes -> {
                changes.localListeners = true;
                changes.apiPort = port;
              });
      PeerNode node = nodes.start(settings);
      URI api = node.api().orElseThrow();
      String program = savePython("docs/develop/python.md", 2, "prices.py").toString();
      assertThat(python(program, "publish", "change-1", "tea", "100")).containsExactly("1");
      assertThat(python(program, "publish", "change-1", "tea", "100")).containsExactly("1");
      call(api, "POST", "/topics/all.prices/messages", "no JSON");

      Process consumer = start(interpreter, program, "follow", node.id().hex());
      awaitAcknowledged(api, 2);
      assertThat(python("-c", PRINT_PRICES)).containsExactly("('tea', 100)");
      assertThat(call(api, "GET", "/subscribers/till/rejections")).contains("not a price");
      Nodes.submit(node, foreignPrice());

      node.close();
      Process publisher = start(interpreter, program, "publish", "change-2", "tea", "250");
      nodes.start(settings);
      assertThat(publisher.waitFor()).isZero();
      awaitAcknowledged(api, 4);
      assertThat(python("-c", PRINT_PRICES)).containsExactly("('tea', 250)");

      call(api, "DELETE", "/subscribers/till");
      assertEndsWithRemoval(consumer);
      assertThatOldPricesAreNotApplied();
    }
  }

  /** A service must not run on without its subscriber, so the program fails. */
  private void assertEndsWithRemoval(Process consumer) throws InterruptedException {
    assertThat(consumer.waitFor()).isOne();
    assertThat(root.resolve("errors")).content().contains("PeerError: NO_SUCH_SUBSCRIBER");
  }

  /** A well-formed price that another node has signed. */
  private static Transaction foreignPrice() {
    var price =
        new MessageContent(ByteString.copyFromUtf8("{\"article\":\"rum\",\"cents\":1}"), Map.of());
    var header = new EnvelopeHeader("all.prices", 1, 1, 0, 0, System.currentTimeMillis(), 0);
    return Transaction.owning(
        Envelope.seal(
                "",
                header,
                List.of(new MessageBatch("", "", List.of(price))),
                new EnvelopeSigner(KeyFiles.newKey(), new KnownSignatures()))
            .bytes());
  }

  /** Gives the handler variants of the first message. Only the last one may restore its price. */
  private void assertThatOldPricesAreNotApplied() throws Exception {
    String variants =
        """
        from dataclasses import replace
        from prices import *
        old = next(Peer("peer-data").topic("all.prices").messages(0))
        for change in [
            {"id": "another", "key": "change-1"},
            {"order": "late"},
            {"order": "reused"},
            {"began_earlier": True},
        ]:
            try:
                reason = apply_price(replace(old, **{"key": "new", **change}))
            except Reject as rejection:
                reason = rejection
            print(*db.execute("SELECT cents FROM prices").fetchone(), reason)
        """;
    assertThat(python("-c", variants))
        .containsExactly(
            "250 None",
            "250 a newer price may have been applied",
            "250 a newer price may have been applied",
            "older prices may be missing",
            "100 None");
  }

  private void awaitAcknowledged(URI api, int count) {
    await()
        .atMost(Duration.ofSeconds(45))
        .untilAsserted(() -> {
          JsonNode messages =
              JsonMapper.shared()
                  .readTree(call(api, "GET", "/messages?topics=all.prices"))
                  .path("messages");
          assertThat(messages.size()).isEqualTo(count);
          assertThat(call(api, "GET", "/subscribers"))
              .contains("\"acknowledged\":" + messages.get(count - 1).path("position") + ",");
        });
  }

  private Path savePython(String page, int block, String file) throws IOException {
    return Files.writeString(root.resolve(file), programs(page, "python").get(block));
  }

  /** Runs Python to its end, and returns the lines that it printed. */
  private List<String> python(String... arguments) throws Exception {
    Process process =
        start(Stream.concat(Stream.of(interpreter), Stream.of(arguments)).toArray(String[]::new));
    assertThat(process.waitFor()).as(Files.readString(root.resolve("errors"))).isZero();
    return process.inputReader().lines().toList();
  }

  private Process start(String... command) throws IOException {
    Process process =
        Command.of(List.of(command))
            .in(root)
            .errorsTo(Redirect.appendTo(root.resolve("errors").toFile()))
            .start();
    started.add(process);
    return process;
  }

  private String call(URI api, String method, String path) throws Exception {
    return call(api, method, path, "");
  }

  private String call(URI api, String method, String path, String body) throws Exception {
    return ApiClient.ofNode(api, root.resolve("peer-data")).call(method, path, body).body();
  }

  /** The page's examples in a language, in their order. */
  private static List<String> programs(String name, String language) throws IOException {
    String page = Checkout.read(name);
    Pattern block = Pattern.compile("```" + language + "\n(.*?)```", Pattern.DOTALL);
    return block.matcher(page).results().map(found -> found.group(1)).toList();
  }
}
