package dev.sorcha.peer.api.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.api.ApiTestNode;
import dev.sorcha.peer.api.RawHttp;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the API with monitors, proxies, connection pools and disconnecting clients. */
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@Tag("system")
final class HttpMannersIT {

  @AutoClose private final ApiTestNode node = new ApiTestNode();
  private final HttpApi api = node.apis.http();

  private String ask(String method, String path, String... headers) throws IOException {
    List<String> lines = new ArrayList<>();
    lines.add(method + " " + path + " HTTP/1.1");
    lines.add("Host: 127.0.0.1:" + api.port());
    lines.add("Authorization: Bearer " + node.apis.token());
    lines.addAll(List.of(headers));
    return RawHttp.exchange(api.port(), lines.toArray(String[]::new));
  }

  private RawHttp begin(String route, String header) throws IOException {
    return node.apis.begin(api, node.apis.token(), route + " HTTP/1.1", header);
  }

  private static String status(String answer) {
    return answer.substring("HTTP/1.1 ".length(), "HTTP/1.1 ".length() + 3);
  }

  @ParameterizedTest
  @CsvSource({"import, another import is running", "bundle, another sketch is being computed"})
  void secondExchangeIsBusyWhileTheFirstArrives(String route, String detail) throws IOException {
    try (RawHttp slow = new RawHttp(api.port())) {
      slow.send(
          "POST /api/v1/transactions/%s HTTP/1.1\r\nHost: 127.0.0.1:%d\r\nAuthorization: Bearer %s\r\nContent-Length: 1000\r\n\r\n"
              .formatted(route, api.port(), node.apis.token()));
      await().until(() -> api.exchanges() == 1);

      assertThat(ask("POST", "/api/v1/transactions/" + route, "Content-Length: 0"))
          .contains("BUSY", detail);
    }
    await().until(() -> api.exchanges() == 0);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/api/v1/status",
        "/api/v1/transactions/0000000000000000000000000000000000000000000000000000000000000000",
        "/api/v1/transactions/nonsense",
        "/api/v1/peers?state=odd",
        "/api/v1/nowhere",
        "/api/v1/drain",
        "/admin/peers",
        "/admin/nothing"
      })
  void headHasTheStatusOfGetAndNoContent(String path) throws IOException {
    String head = ask("HEAD", path);

    assertThat(status(head)).isEqualTo(status(ask("GET", path)));
    assertThat(head).doesNotContain("{").doesNotContain("<");
  }

  @Test
  void headOfAStreamOpensNoSubscription() throws IOException {
    for (String path :
        List.of(
            "transactions/stream", "transactions/stream?subscriber=x", "events/stream", "live")) {
      assertThat(ask("HEAD", "/api/v1/" + path))
          .startsWith("HTTP/1.1 200 ")
          .contains("text/event-stream");
    }
    assertThat(api.streams()).isZero();
    assertThat(node.services().subscriberControl().views()).isEmpty();
  }

  @Test
  void wrongMethodReturnsTheAllowedOnes() throws IOException {
    assertThat(ask("DELETE", "/api/v1/log-level"))
        .startsWith("HTTP/1.1 405 ")
        .containsPattern("Allow: .*GET")
        .containsPattern("Allow: .*POST")
        .containsPattern("Allow: .*HEAD");
  }

  @ParameterizedTest
  @CsvSource({"transactions, gzip", "transactions, br", "log-level, gzip"})
  void aCompressedBodyIsRefused(String path, String encoding) throws IOException {
    assertThat(ask("POST", "/api/v1/" + path, "Content-Encoding: " + encoding, "Content-Length: 0"))
        .startsWith("HTTP/1.1 415 ")
        .contains("WRONG_CONTENT_ENCODING");
    assertThat(node.lastSequence()).isZero();
  }

  @Test
  void failedSignInNamesTheScheme() throws IOException {
    try (RawHttp http = new RawHttp(api.port())) {
      http.send(
          "POST /api/v1/session HTTP/1.1\r\nHost: 127.0.0.1:"
              + api.port()
              + "\r\n"
              + "Content-Type: application/json\r\n"
              + "Content-Length: 12\r\n"
              + "Connection: close\r\n\r\n"
              + "{\"code\":\"x\"}");
      assertThat(http.rest()).startsWith("HTTP/1.1 401 ").contains("WWW-Authenticate: Bearer");
    }
  }

  @ParameterizedTest
  @CsvSource({"Authorization, 413", "X-Other, 401"})
  void clientThatStillSendsItsBodyGetsTheRefusal(String header, int status) throws Exception {
    String part = "x".repeat(100_000);
    for (String connection : List.of("keep-alive", "close")) {
      try (RawHttp http = new RawHttp(api.port())) {
        http.send(
            String.join(
                "\r\n",
                "POST /api/v1/dead-letters/discard HTTP/1.1",
                "Host: 127.0.0.1:" + api.port(),
                header + ": Bearer " + node.apis.token(),
                "Connection: " + connection,
                "Content-Length: " + 10 * part.length(),
                "\r\n"));
        for (int parts = 0; parts < 10; parts++) {
          // Time enough for an answer and a reset, after which sending would fail.
          Thread.sleep(20);
          http.send(part);
        }
        assertThat(http.line()).startsWith("HTTP/1.1 " + status);
      }
    }
  }

  @Test
  void incompleteBodyIsABadRequest() throws IOException {
    for (String framing : List.of("Content-Length: 100", "Transfer-Encoding: chunked")) {
      try (RawHttp http = begin("POST /api/v1/transactions", framing)) {
        http.send((framing.startsWith("C") ? "half" : "64\r\nhalf"));
        http.endOutput();
        assertThat(http.rest())
            .startsWith("HTTP/1.1 400 ")
            .contains("BAD_REQUEST")
            .doesNotContain("INTERNAL");
      }
    }
    assertThat(node.lastSequence()).isZero();
  }

  /** The idle time of a connection ends the wait for the rest of the body. */
  @Test
  @Tag("long")
  void stalledBodyGetsAProblem() throws Exception {
    try (RawHttp http = begin("POST /api/v1/transactions", "Content-Length: 100")) {
      http.send("half");
      // The client waits for an answer as long as the node waits for the body.
      Thread.sleep(5_000);
      assertThat(http.rest())
          .startsWith("HTTP/1.1 408 ")
          .contains("application/problem+json", "\"code\":\"BAD_REQUEST\"");
    }
  }

  /** Some proxies forward the headers only with the first bytes of the body. */
  @ParameterizedTest
  @ValueSource(strings = {"transactions/stream", "events/stream"})
  @Timeout(8)
  void streamBeginsBeforeTheFirstHeartbeat(String path) throws IOException {
    try (RawHttp http = new RawHttp(api.port())) {
      http.send(
          "GET /api/v1/"
              + path
              + " HTTP/1.1\r\nHost: 127.0.0.1:"
              + api.port()
              + "\r\nAuthorization: Bearer "
              + node.apis.token()
              + "\r\n\r\n");
      assertThat(http.lineFrom(":")).isEqualTo(":");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "GET transactions/stream",
        "GET events/stream",
        "GET live",
        "GET dead-letters/export",
        "POST drain"
      })
  void headersDisableBufferingInProxies(String route) throws IOException {
    try (RawHttp http = begin(route.replace(" ", " /api/v1/"), "Content-Length: 0")) {
      StringBuilder head = new StringBuilder();
      for (String line = http.line(); !line.isEmpty(); line = http.line()) {
        head.append(line.toLowerCase(Locale.ROOT)).append('\n');
      }
      assertThat(head)
          .contains("x-accel-buffering: no")
          .containsPattern("cache-control: .*no-transform");
    }
  }

  @Test
  void idleConnectionsMakeRoomForNewOnes() throws IOException {
    for (int i = 0; i < 300; i++) {
      RawHttp http = node.apis.begin(api, node.apis.token(), "HEAD /api/v1/log-level HTTP/1.1");
      assertThat(http.lineFrom("HTTP/1.1")).contains(" 200 ");
    }

    assertThat(ask("GET", "/api/v1/status")).startsWith("HTTP/1.1 200 ");
  }

  @Test
  void unknownEventFiltersReturnTheValidOnes() throws IOException {
    assertThat(ask("GET", "/api/v1/events?severity=warn"))
        .startsWith("HTTP/1.1 400 ")
        .contains("severity: warn (expected: one of info, warning, critical)");
    assertThat(ask("GET", "/api/v1/events/stream?kind=errors"))
        .startsWith("HTTP/1.1 400 ")
        .contains("kind: errors (expected: one of connected, ");
  }
}
