package dev.sorcha.peer.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.ports.Ports;
import dev.sorcha.peer.support.ApiClient;
import dev.sorcha.peer.support.Checkout;
import dev.sorcha.peer.support.Command;
import java.io.IOException;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A real Prometheus on loopback, which evaluates the shipped rules every second. */
final class PrometheusServer implements AutoCloseable {

  private final int port = Ports.unused();
  private final Path log;
  private final Process process;

  /**
   * @param targets the telemetry port of each instance
   */
  PrometheusServer(Path folder, Map<String, Integer> targets) throws IOException {
    StringBuilder config =
        new StringBuilder(
            """
            global: {scrape_interval: 1s, evaluation_interval: 1s}
            rule_files: ['%s']
            scrape_configs:
            - job_name: sorcha-peer
              static_configs:
            """
                .formatted(Checkout.file("deploy/prometheus/alerts.yml")));
    targets.forEach((name, target) ->
        config.append(
            "  - {targets: ['127.0.0.1:%d'], labels: {instance: %s}}%n".formatted(target, name)));
    this.log = folder.resolve("prometheus.log");
    this.process =
        Command.of("prometheus", "--web.listen-address=127.0.0.1:" + port)
            .arguments(
                "--config.file=" + Files.writeString(folder.resolve("prometheus.yml"), config))
            .arguments("--storage.tsdb.path=" + folder.resolve("prometheus"))
            .start(log);
  }

  /** Waits until a PromQL expression has a result. */
  void awaitResult(String expression) {
    await(expression)
        .atMost(Duration.ofMinutes(2))
        .pollInterval(Duration.ofMillis(250))
        .failFast(() -> assertThat(process.isAlive()).as(Files.readString(log)).isTrue())
        .ignoreExceptionsInstanceOf(IOException.class)
        .until(() -> !query(expression).isEmpty());
  }

  /** Returns the samples of a PromQL expression. */
  JsonNode query(String expression) throws IOException, InterruptedException {
    HttpResponse<String> response =
        ApiClient.at("http://127.0.0.1:" + port)
            .withTimeout(Nodes.SOON)
            .get("/api/v1/query?query=" + URLEncoder.encode(expression, UTF_8));
    if (response.statusCode() != 200) {
      throw new IOException(expression + ": " + response.body());
    }
    return JsonMapper.shared().readTree(response.body()).at("/data/result");
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
