package dev.sorcha.peer.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.api.ApiSamples;
import dev.sorcha.peer.api.ApiTestNode;
import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.support.ApiClient;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import tools.jackson.databind.json.JsonMapper;

@Timeout(value = 120, unit = TimeUnit.SECONDS)
final class EventRoutesIT {

  @AutoClose private final ApiTestNode node = new ApiTestNode();
  private final HttpApi api = node.apis.http(ApiTestNode.loopback(0), Duration.ofMillis(200));
  private final ApiClient client = node.apis.client(api);

  private String get(String path) throws Exception {
    return client.get(path).body();
  }

  @Test
  void returnsNewestEventsOldestFirst() throws Exception {
    for (int i = 1; i <= 5; i++) {
      node.monitor.addEvent("peer-up", "connected", "info", Map.of("peer", "p" + i));
    }

    assertThat(get("/api/v1/events?limit=2"))
        .isEqualTo(
            "{\"schema\":\"events/v1\",\"events\":["
                + "{\"sequence\":4,\"at\":1000,\"code\":\"peer-up\",\"kind\":\"connected\",\"severity\":\"info\",\"fields\":{\"peer\":\"p4\"},\"text\":\"Connected"
                + " to p4.\"},"
                + "{\"sequence\":5,\"at\":1000,\"code\":\"peer-up\",\"kind\":\"connected\",\"severity\":\"info\",\"fields\":{\"peer\":\"p5\"},\"text\":\"Connected"
                + " to p5.\"}],\"last\":5,\"newest\":5}");
    assertThat(get("/api/v1/events?without=peer-up")).doesNotContain("peer-up");
    assertThat(get("/api/v1/events?after=0&limit=2"))
        .contains("p1", "p2", "\"last\":2,\"newest\":5");
    assertThat(get("/api/v1/events?before=4&limit=1")).contains("p3").doesNotContain("p4", "p2");
    assertThat(get("/api/v1/events?after=5")).contains("\"events\":[],\"last\":5");
  }

  @Test
  void filtersByKindSeverityAndCode() throws Exception {
    node.monitor.addEvent("peer-up", "connected", "info", Map.of());
    node.monitor.addEvent("dead-letter", "error", "warning", Map.of());
    node.monitor.addEvent("storage-failed", "error", "critical", Map.of());

    assertThat(get("/api/v1/events?kind=error"))
        .contains("dead-letter", "storage-failed")
        .doesNotContain("peer-up");
    assertThat(get("/api/v1/events?severity=critical"))
        .contains("storage-failed")
        .doesNotContain("dead-letter");
    assertThat(get("/api/v1/events?code=peer-up&after=0"))
        .contains("peer-up", "\"last\":3")
        .doesNotContain("dead-letter");
    assertThat(get("/api/v1/events?kind=%3Cb%3E")).contains("BAD_PARAMETER");
    assertThat(get("/api/v1/events?limit=0")).contains("BAD_PARAMETER");
    assertThat(get("/api/v1/events?after=x")).contains("BAD_CURSOR");
  }

  @Test
  void streamResumesFromTheCursor() throws Exception {
    node.monitor.addEvent("one", "state", "info", Map.of());
    node.monitor.addEvent("two", "state", "info", Map.of());

    assertThat(stream("/api/v1/events/stream?after=1", "", 1)).containsExactly("two");
    assertThat(stream("/api/v1/events/stream?after=0", "1", 1)).containsExactly("two");
    Thread later =
        Thread.ofVirtual()
            .start(() -> {
              // The stream may open before or after this event; both are valid.
              node.monitor.addEvent("three", "state", "info", Map.of("text", "line\nbreak"));
            });
    assertThat(stream("/api/v1/events/stream?after=2", "", 1)).containsExactly("three");
    later.join();
  }

  @Test
  void returnsOriginalMetricsAsJson() throws Exception {
    assertThat(get("/api/v1/metrics")).isEqualTo("{\"schema\":\"metrics/v1\",\"peer_count\":1}");
  }

  @Test
  void pingReturnsTransportAndReason() throws Exception {
    node.answerPings();
    node.monitor.addEvent(
        "rung-chosen",
        "connected",
        "info",
        Map.of(
            "peer", ApiSamples.OTHER.hex(), "reason", "streams are refused", "next-try", "soon"));

    assertThat(post("/api/v1/peers/" + ApiSamples.OTHER.hex() + "/ping"))
        .contains(
            "\"schema\":\"ping/v1\"",
            "\"reply\":true",
            "\"latencyMs\":3.142",
            "\"why\":\"streams are refused; next attempt with a better transport at soon\"");
    assertThat(post("/api/v1/peers/" + "9".repeat(64) + "/ping")).contains("NO_SUCH_PEER");
    assertThat(post("/api/v1/peers/x/ping")).contains("BAD_PEER_ID");
  }

  private String post(String path) throws Exception {
    return client.post(path, "{}").body();
  }

  private List<String> stream(String path, String lastEventId, int max) throws Exception {
    HttpRequest.Builder request = client.request(path);
    if (!lastEventId.isEmpty()) {
      request.header("Last-Event-ID", lastEventId);
    }
    List<String> codes = new ArrayList<>();
    var answer = client.send(request, HttpResponse.BodyHandlers.ofInputStream());
    assertThat(answer.headers().firstValue("Content-Type")).contains("text/event-stream");
    try (BufferedReader lines =
        new BufferedReader(new InputStreamReader(answer.body(), StandardCharsets.UTF_8))) {
      String line = lines.readLine();
      while (line != null && codes.size() < max) {
        if (line.startsWith("data: ")) {
          codes.add(
              JsonMapper.shared()
                  .readTree(line.substring(6).getBytes(StandardCharsets.UTF_8))
                  .get("code")
                  .asString());
        }
        line = lines.readLine();
      }
    }
    return codes;
  }

  @Test
  void searchCoversTheWholeLogAndIgnoresCase() throws Exception {
    node.monitor.addEvent("peer-up", "connected", "info", Map.of("peer", "Needle"));
    node.monitor.addEvent("dead-letter", "error", "warning", Map.of());
    node.monitor.addEvent("storage-failed", "error", "critical", Map.of());
    for (int i = 0; i < 1_500; i++) {
      node.monitor.addEvent("peer-up", "connected", "info", Map.of("peer", "hay"));
    }

    assertThat(get("/api/v1/events?q=connected+to+needle"))
        .contains("Needle")
        .doesNotContain("hay");
    assertThat(get("/api/v1/events?minSeverity=warning"))
        .contains("dead-letter", "storage-failed")
        .doesNotContain("peer-up");
    assertThat(get("/api/v1/events?q=" + "x".repeat(257))).contains("BAD_PARAMETER");
  }

  @Test
  void pingOfAGonePeerSaysWhyItGetsNoReply() throws Exception {
    var gone = ApiSamples.away("02", Optional.empty(), 0).info();
    node.miss(
        new NodeStatus.Absent(
            gone, NodeStatus.Presence.GONE, ApiSamples.STARTED, 0, Optional.empty()));
    node.failPings(
        new NodeStatus.Absent(
            gone,
            NodeStatus.Presence.GONE,
            ApiSamples.STARTED,
            1,
            Optional.empty(),
            ApiSamples.STARTED,
            "connection refused"));

    assertThat(post("/api/v1/peers/" + gone.id().hex() + "/ping"))
        .contains("\"reply\":false", "connection refused");
  }
}
