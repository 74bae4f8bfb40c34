package dev.sorcha.peer.app.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.sorcha.peer.app.Main;
import dev.sorcha.peer.app.cli.json.CliJson;
import dev.sorcha.peer.support.Command;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the batches of {@code publish --lines} with a server that stands in for a node. */
@Timeout(120)
@Tag("system")
final class PublishLinesIT {
  private static final String CONFIG =
      """
      {"schema":"config/v1","settings":[
        {"key":"Topics.Priority","value":"command, alarm.*","origin":"peer.yaml:2","fallback":""}]}
      """;

  private final HttpServer server =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
  private final Path token;
  private final List<Integer> batchSizes = new CopyOnWriteArrayList<>();
  private volatile int configStatus = 200;
  private volatile int answeredBatches = Integer.MAX_VALUE;

  PublishLinesIT(@TempDir Path folder) throws IOException {
    token = Files.writeString(folder.resolve("token"), "t".repeat(43));
    server.createContext("/api/v1/config", it -> respond(it, configStatus, CONFIG));
    server.createContext("/api/v1/topics", this::onBatch);
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  @Test
  void onlyTheBatchesOfAPriorityTopicAreKeptSmall() {
    assertThat(publish400Lines("alarm.ship")).containsExactly(100, 100, 100, 100);
    assertThat(publish400Lines("readings")).containsExactly(400);
  }

  @Test
  void tokenThatMayNotReadTheConfigurationStillPublishes() {
    configStatus = 403;

    assertThat(publish400Lines("alarm.ship")).containsExactly(400);
  }

  @Test
  void signalSendsTheGatheredLines() throws Exception {
    assertThat(terminateWithSixLinesGathered())
        .contains("1030 messages published", "--from-line 1031");
    assertThat(batchSizes).containsExactly(1_024, 6);
  }

  @Test
  @Tag("long")
  void signalSaysWhereToResumeIfTheNodeDoesNotAnswer() throws Exception {
    answeredBatches = 1;

    assertThat(terminateWithSixLinesGathered())
        .contains("1024 messages published", "--from-line 1025", "unknown up to line 1030");
  }

  private List<Integer> publish400Lines(String topic) {
    batchSizes.clear();
    String input = ("x".repeat(100) + "\n").repeat(400);
    CommandRun run = CommandRun.with(input, Map.of(), arguments(topic).toArray(String[]::new));
    assertThat(run.exitCode()).as(run.err()).isZero();
    return batchSizes;
  }

  /** Returns the command's standard error. */
  private String terminateWithSixLinesGathered() throws Exception {
    Process process =
        Command.of(Command.JAVA, "-XX:TieredStopAtLevel=1", "--enable-native-access=ALL-UNNAMED")
            .arguments("-cp", Command.CLASS_PATH, Main.class.getName(), arguments("readings"))
            .separateErrors()
            .start();
    try {
      process.getOutputStream().write("l\n".repeat(1_030).getBytes(UTF_8));
      process.getOutputStream().flush();
      assertThat(process.inputReader().readLine()).isNotNull();
      // Unlike the process, its handle leaves standard input open.
      process.toHandle().destroy();
      assertThat(process.waitFor()).isEqualTo(143);
      return new String(process.getErrorStream().readAllBytes(), UTF_8);
    } finally {
      process.destroyForcibly();
    }
  }

  private List<String> arguments(String topic) {
    String api = "--api=http://127.0.0.1:" + server.getAddress().getPort();
    return List.of("publish", topic, "--lines", "--linger=10m", api, "--token-file=" + token);
  }

  private void onBatch(HttpExchange exchange) throws IOException {
    int size = CliJson.parse(exchange.getRequestBody().readAllBytes()).path("messages").size();
    batchSizes.add(size);
    if (batchSizes.size() <= answeredBatches) {
      respond(
          exchange,
          200,
          """
          {"schema":"published/v1","topic":"t","envelope":"%s","epoch":"1","firstNumber":1,"count":%d,
            "already":false}
          """
              .formatted("a".repeat(64), size));
    }
  }

  private static void respond(HttpExchange exchange, int status, String json) throws IOException {
    try (exchange) {
      byte[] body = json.getBytes(UTF_8);
      exchange.getResponseHeaders().set("Content-Type", "application/json");
      exchange.sendResponseHeaders(status, body.length);
      exchange.getResponseBody().write(body);
    }
  }
}
