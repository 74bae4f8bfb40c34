package dev.sorcha.peer.app.cli.monitor;

import dev.sorcha.peer.api.model.HealthJson;
import dev.sorcha.peer.api.model.ProbeJson;
import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeClient;
import dev.sorcha.peer.app.cli.client.NodeFolder;
import dev.sorcha.peer.app.cli.client.NodeInfo;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.command.NodeOptions;
import dev.sorcha.peer.app.cli.http.NodeHttp;
import dev.sorcha.peer.app.cli.json.Document;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * Health of a node, as a supervisor needs it.
 *
 * @param word the verdict of {@code health}, or {@code unreachable}
 * @param alive whether the node works, so that a restart would not help; the answer of {@code
 *     /livez}
 */
record HealthProbe(String word, boolean alive) {

  private static final HealthProbe UNREACHABLE = new HealthProbe("unreachable", false);

  /** The findings that make {@code /livez} fail. */
  private static final Set<String> FATAL_FINDINGS = Set.of("node.loop-silent", "storage.stopped");

  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** A node has some thirty findings, of a few hundred bytes each. */
  private static final int MAX_BODY_BYTES = 1 << 20;

  /** Probes a node. It needs no token if its folder names the telemetry port. */
  static HealthProbe of(NodeOptions node) throws CommandFailed, ApiProblem {
    try {
      Optional<NodeFolder> folder = node.localFolder();
      if (folder.isPresent()) {
        NodeInfo running = folder.get().running();
        String telemetry = running.telemetry();
        if (!telemetry.isEmpty()) {
          URI uri = URI.create(telemetry);
          return ofTelemetry(uri, folder.get().trust(uri, running));
        }
      }
      try (NodeClient client = node.connect()) {
        return ofHealth(client.get("/api/v1/health", HealthJson.Answer.class).value());
      }
    } catch (NodeUnreachable e) {
      return UNREACHABLE;
    }
  }

  /** Asks the telemetry port, which needs no token and does not share connections with the API. */
  private static HealthProbe ofTelemetry(URI telemetry, @Nullable SSLSocketFactory tls) {
    try (NodeHttp http = new NodeHttp(telemetry, tls)) {
      NodeHttp.Response live = get(http, "/livez");
      boolean alive = live.status() == 200;
      // The connection serves the next request once its response was read.
      read(live);
      ProbeJson.Probed ready =
          Document.parse(read(get(http, "/readyz")), ProbeJson.Probed.class).value();
      return new HealthProbe(alive ? word(ready.findings()) : "unhealthy", alive);
    } catch (IOException | IllegalArgumentException nobody) {
      return UNREACHABLE;
    }
  }

  /** Reads the response {@code health/v1}. */
  private static HealthProbe ofHealth(HealthJson.Answer health) {
    return new HealthProbe(
        FindingRows.text(health.verdict()),
        health.findings().stream().noneMatch(finding -> FATAL_FINDINGS.contains(finding.code())));
  }

  private static NodeHttp.Response get(NodeHttp http, String path) throws IOException {
    return http.send(new NodeHttp.Request("GET", path, Map.of(), null), TIMEOUT, false);
  }

  private static byte[] read(NodeHttp.Response response) throws IOException {
    try (InputStream body = response.body()) {
      return body.readNBytes(MAX_BODY_BYTES);
    }
  }

  /** Returns the verdict that follows from these findings. */
  private static String word(List<ProbeJson.Found> findings) {
    String word = "healthy";
    for (ProbeJson.Found finding : findings) {
      switch (finding.severity()) {
        case "critical" -> {
          return "unhealthy";
        }
        case "warning" -> word = "degraded";
        default -> {}
      }
    }
    return word;
  }

  boolean isHealthy() {
    return word.equals("healthy");
  }
}
