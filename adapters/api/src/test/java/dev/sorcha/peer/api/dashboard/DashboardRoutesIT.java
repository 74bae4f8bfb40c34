package dev.sorcha.peer.api.dashboard;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.api.ApiSamples;
import dev.sorcha.peer.api.ApiTestNode;
import dev.sorcha.peer.api.RawHttp;
import dev.sorcha.peer.api.http.HttpApi;
import dev.sorcha.peer.api.httpserver.ApiAuthorizer;
import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.support.ApiClient;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Tests the dashboard's files and sign-in, and its protection against pages of other sites. */
@Timeout(value = 60, unit = TimeUnit.SECONDS)
@Tag("system")
final class DashboardRoutesIT {

  private static final JsonMapper JSON = new JsonMapper();

  @AutoClose private final ApiTestNode node = new ApiTestNode();
  private final HttpApi api = node.apis.http();

  /** Cookie and key of a session. */
  private record Browser(String cookie, String key) {}

  @ParameterizedTest
  @ValueSource(
      strings = {
        "peers",
        "peers/abc",
        "transactions",
        "outbox",
        "topology",
        "subscribers",
        "storage",
        "targets",
        "values",
        "app.js"
      })
  void servesPagesAndFilesWithoutASession(String path) throws Exception {
    var page = send(request("/admin/" + path).header("Accept-Encoding", "gzip").GET());

    assertThat(page.statusCode()).isEqualTo(200);
    assertThat(page.headers().firstValue("Content-Encoding")).contains("gzip");
    assertThat(page.headers().firstValue("Content-Security-Policy"))
        .hasValueSatisfying(policy ->
            assertThat(policy)
                .contains("default-src 'none'", "script-src 'self'", "frame-ancestors 'none'")
                .doesNotContain("unsafe"));
    assertThat(page.headers().firstValue("X-Frame-Options")).contains("DENY");
    assertThat(page.headers().firstValue("X-Content-Type-Options")).contains("nosniff");
    assertThat(page.headers().firstValue("Referrer-Policy")).contains("no-referrer");
    assertThat(page.headers().firstValue("Access-Control-Allow-Origin")).isEmpty();

    String tag = page.headers().firstValue("ETag").orElseThrow();
    var again =
        send(
            request("/admin/" + path)
                .header("Accept-Encoding", "gzip")
                .header("If-None-Match", tag)
                .GET());
    assertThat(again.statusCode()).isEqualTo(304);
    assertThat(again.body()).isEmpty();
    var uncompressed = send(request("/admin/" + path).header("If-None-Match", tag).GET());
    assertThat(uncompressed.statusCode()).isEqualTo(200);
  }

  @Test
  void mistypedAddressReturnsThePage() throws Exception {
    var page = send(request("/admin/foo").header("Accept", "text/html,*/*;q=0.8").GET());

    assertThat(page.statusCode()).isEqualTo(404);
    assertThat(page.body()).contains("app.js");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/admin/built-from.txt",
        "/admin/nothing",
        "/admin/..%2flogback.xml",
        "/admin/%2e%2e/logback.xml",
        "/admin//etc/passwd"
      })
  void servesNoOtherFiles(String path) throws Exception {
    String answer = RawHttp.exchange(api.port(), "GET " + path + " HTTP/1.1", host());

    assertThat(answer.lines().findFirst().orElse("")).matches("HTTP/1.1 (400|401|404) .*");
    assertThat(answer).doesNotContain("<configuration").doesNotContain("root:");
  }

  @ParameterizedTest
  @ValueSource(strings = {"/", "/admin"})
  void rootRedirectsToPeers(String path) throws Exception {
    var answer = send(request(path).GET());

    assertThat(answer.statusCode()).isEqualTo(302);
    assertThat(answer.headers().firstValue("Location").orElse("")).endsWith("/admin/peers");
  }

  @Test
  void aLinkSignsOneBrowserIn() throws Exception {
    URI link = api.signInLink();
    assertThat(link.getPath()).isEqualTo("/admin/peers");
    assertThat(link.getQuery()).isNull();
    String body = "{\"code\":\"" + code(link) + "\"}";

    var first = send(request("/api/v1/session").POST(text(body)));
    var second = send(request("/api/v1/session").POST(text(body)));

    assertThat(first.statusCode()).isEqualTo(200);
    assertThat(first.headers().firstValue("Set-Cookie"))
        .hasValueSatisfying(cookie ->
            assertThat(cookie)
                .startsWith("sorcha-peer-" + api.port() + "=")
                .contains("HttpOnly", "SameSite=Strict", "Path=/")
                .doesNotContain(JSON.readTree(first.body()).path("key").asString()));
    assertProblem(second, 401, "BAD_SIGN_IN");
  }

  @Test
  void tokenCreatesLinksAndSignsIn() throws Exception {
    var link =
        send(request("/api/v1/sign-in-links").header("Authorization", bearer()).POST(none()));
    assertThat(link.statusCode()).isEqualTo(201);
    String url = JSON.readTree(link.body()).path("url").asString();
    assertThat(signIn(code(URI.create(url)))).isNotNull();

    var session =
        send(request("/api/v1/session").header("Authorization", bearer()).POST(text("{}")));
    assertThat(session.statusCode()).isEqualTo(200);

    assertProblem(send(request("/api/v1/sign-in-links").POST(none())), 401, "UNAUTHORIZED");
    assertProblem(send(request("/api/v1/session").POST(text("{}"))), 400, "BAD_PARAMETER");
    assertProblem(send(request("/api/v1/session").POST(text("x"))), 400, "BAD_PARAMETER");
    assertProblem(
        send(request("/api/v1/session").POST(text("\"" + "x".repeat(2_000) + "\""))),
        413,
        "TOO_LARGE");
  }

  @Test
  void aSessionNeedsItsCookieAndItsKey() throws Exception {
    Browser one = signIn(code(api.signInLink()));
    Browser other = signIn(code(api.signInLink()));

    assertThat(status(one.cookie(), one.key())).isEqualTo(200);
    assertThat(status(one.cookie(), "")).isEqualTo(401);
    assertThat(status("", one.key())).isEqualTo(401);
    assertThat(status(one.cookie(), other.key())).isEqualTo(401);
    // A cookie of a node on another port, which the browser also sends.
    assertThat(status(one.cookie().replaceFirst("[0-9]+=", "1="), one.key())).isEqualTo(401);
  }

  @Test
  void signingOutEndsTheSession() throws Exception {
    Browser browser = signIn(code(api.signInLink()));

    var out = send(of(browser, "/api/v1/session").DELETE());

    assertThat(out.statusCode()).isEqualTo(204);
    assertThat(out.headers().firstValue("Set-Cookie").orElse("")).contains("Max-Age=0");
    assertThat(status(browser.cookie(), browser.key())).isEqualTo(401);
  }

  @ParameterizedTest
  @ValueSource(strings = {"/api/v1/live", "/api/v1/events/stream"})
  @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void signingOutEndsTheStreamsOfThatSessionOnly(String path) throws Exception {
    Browser browser = signIn(code(api.signInLink()));
    Browser other = signIn(code(api.signInLink()));
    try (RawHttp ended = stream(browser, path);
        RawHttp kept = stream(other, "/api/v1/events/stream")) {
      send(of(browser, "/api/v1/session").DELETE());

      // This returns only at the end of the stream.
      var _ = ended.rest();
      node.monitor.addEvent("peer-up", "connected", "info", Map.of());
      assertThat(event(kept, "event").path("code").asString()).isEqualTo("peer-up");
    }
  }

  /** Opens a stream whose connection closes at its end. */
  private RawHttp stream(Browser browser, String path) throws Exception {
    RawHttp stream = new RawHttp(api.port());
    stream.send(
        "GET %s HTTP/1.1\r\n%s\r\nConnection: close\r\nCookie: %s\r\n%s: %s\r\n\r\n"
            .formatted(path, host(), browser.cookie(), ApiAuthorizer.KEY_HEADER, browser.key()));
    assertThat(stream.line()).startsWith("HTTP/1.1 200 ");
    return stream;
  }

  @Test
  void signingInAgainEndsTheSessionWhoseCookieIsReplaced() throws Exception {
    Browser browser = signIn(code(api.signInLink()));
    Browser other = signIn(code(api.signInLink()));

    for (Browser shown : List.of(browser, new Browser(other.cookie(), "guessed"))) {
      String body = "{\"code\":\"" + code(api.signInLink()) + "\"}";
      assertThat(send(of(shown, "/api/v1/session").POST(text(body))).statusCode()).isEqualTo(200);
    }

    assertThat(status(browser.cookie(), browser.key())).isEqualTo(401);
    assertThat(status(other.cookie(), other.key())).isEqualTo(200);
  }

  @Test
  void onlyOwnPagesMayChangeTheNode() throws Exception {
    Browser browser = signIn(code(api.signInLink()));
    String peer = "/api/v1/peers/" + ApiSamples.OTHER.hex();

    // Browsers always send Origin with a change, so a request without it comes from another
    // program.
    assertProblem(
        send(signed(browser, peer).header("Content-Type", "application/json").DELETE()),
        403,
        "FOREIGN_ORIGIN");
    assertProblem(
        send(
            signed(browser, peer)
                .header("Content-Type", "application/json")
                .header("Origin", "http://127.0.0.1:1")
                .DELETE()),
        403,
        "FOREIGN_ORIGIN");
    // Forms can send these three types without a preflight request.
    for (String type :
        List.of(
            "text/plain",
            "application/x-www-form-urlencoded",
            "multipart/form-data;boundary=x",
            "text/plain;application/json")) {
      assertProblem(
          send(
              signed(browser, "/api/v1/peers/refresh")
                  .header("Content-Type", type)
                  .header("Origin", origin())
                  .POST(text("{}"))),
          415,
          "WRONG_CONTENT_TYPE");
    }
    assertThat(send(of(browser, peer).DELETE()).statusCode()).isEqualTo(200);
  }

  @Test
  void tokenNeedsNoOrigin() throws Exception {
    var answer =
        send(
            request("/api/v1/peers/refresh")
                .header("Authorization", bearer())
                .header("Content-Type", "text/plain")
                .POST(none()));

    assertThat(answer.statusCode()).isEqualTo(202);
  }

  @ParameterizedTest
  @ValueSource(strings = {"/admin/peers", "/api/v1/session", "/"})
  void aForeignHostGetsNeitherPageNorSession(String path) throws Exception {
    String answer =
        RawHttp.exchange(api.port(), "GET " + path + " HTTP/1.1", "Host: evil.test:" + api.port());

    assertThat(answer).startsWith("HTTP/1.1 421 ").contains("WRONG_HOST");
  }

  @Test
  void aForeignPageCannotSignIn() throws Exception {
    var answer =
        send(
            request("/api/v1/session")
                .header("Origin", "http://evil.test")
                .POST(text("{\"code\":\"" + code(api.signInLink()) + "\"}")));

    assertProblem(answer, 403, "FOREIGN_ORIGIN");
  }

  @Test
  void liveStreamSendsStateThenChanges() throws Exception {
    node.deliver("one".getBytes(UTF_8));
    Browser browser = signIn(code(api.signInLink()));
    try (RawHttp live = new RawHttp(api.port())) {
      live.send(
          "GET /api/v1/live HTTP/1.1\r\n"
              + host()
              + "\r\nCookie: "
              + browser.cookie()
              + "\r\n"
              + ApiAuthorizer.KEY_HEADER
              + ": "
              + browser.key()
              + "\r\n\r\n");

      JsonNode now = event(live, "now");
      assertThat(now.path("status").path("name").asString()).isEqualTo("alice");
      assertThat(now.path("flow").path("sentBytes").asLong()).isEqualTo(2_000);
      JsonNode peers = event(live, "peers");
      assertThat(peers.path("full").asBoolean()).isTrue();
      assertThat(peers.path("changed").size()).isEqualTo(1);
      JsonNode rows = event(live, "deliveries").path("rows");
      assertThat(rows.size()).isEqualTo(1);

      node.know(List.of(ApiSamples.away("01", Optional.empty(), 2)));
      node.miss(
          new NodeStatus.Absent(
              ApiSamples.away("02", Optional.empty(), 0).info(),
              NodeStatus.Presence.LEFT,
              ApiSamples.STARTED,
              0,
              Optional.empty()));
      node.deliver("two".getBytes(UTF_8));

      JsonNode changed = event(live, "peers");
      assertThat(changed.path("full").asBoolean()).isFalse();
      assertThat(changed.path("changed").get(0).path("failures").asInt()).isEqualTo(2);
      assertThat(changed.path("removed").get(0).asString()).isEqualTo(ApiSamples.OTHER.hex());
      assertThat(changed.path("absent").get(0).path("presence").asString()).isEqualTo("left");
      JsonNode more = event(live, "deliveries").path("rows");
      assertThat(more.size()).isEqualTo(1);
      assertThat(more.get(0).path("sequence").asLong()).isEqualTo(2);
    }
  }

  @Test
  void historyHasTheLastMinutes() throws Exception {
    for (String step : List.of("second", "minute")) {
      JsonNode history = JSON.readTree(get("/api/v1/history?step=" + step).body());

      assertThat(history.path("schema").asString()).isEqualTo("history/v1");
      assertThat(history.path("sentBytes").size()).isEqualTo(history.path("at").size());
    }
    assertProblem(get("/api/v1/history?step=year"), 400, "BAD_PARAMETER");
  }

  @Test
  void showsTheOriginOfEverySetting() throws Exception {
    assertThat(get("/api/v1/config").body())
        .isEqualTo(
            "{\"schema\":\"config/v1\",\"settings\":[{\"key\":\"ListenPort\",\"value\":\"6001\","
                + "\"origin\":\"--port\",\"fallback\":\"5001\"},{\"key\":\"ApiPort\","
                + "\"value\":\"5002\",\"origin\":\"default\",\"fallback\":\"5002\"}]}");
  }

  private static JsonNode event(RawHttp live, String name) {
    live.lineFrom("event: " + name);
    return JSON.readTree(live.lineFrom("data: ").substring("data: ".length()));
  }

  private Browser signIn(String code) throws Exception {
    var answer =
        send(
            request("/api/v1/session")
                .header("Origin", origin())
                .POST(text("{\"code\":\"" + code + "\"}")));
    assertThat(answer.statusCode()).isEqualTo(200);
    String cookie = answer.headers().firstValue("Set-Cookie").orElseThrow().split(";", 2)[0];
    return new Browser(cookie, JSON.readTree(answer.body()).path("key").asString());
  }

  private static String code(URI link) {
    return link.getFragment().substring("sign-in=".length());
  }

  private int status(String cookie, String key) throws Exception {
    HttpRequest.Builder request = request("/api/v1/status");
    if (!cookie.isEmpty()) {
      request.header("Cookie", cookie);
    }
    if (!key.isEmpty()) {
      request.header(ApiAuthorizer.KEY_HEADER, key);
    }
    return send(request.GET()).statusCode();
  }

  /** Builds a request like a page of the dashboard. */
  private HttpRequest.Builder of(Browser browser, String path) {
    return signed(browser, path)
        .header("Content-Type", "application/json")
        .header("Origin", origin());
  }

  private HttpRequest.Builder signed(Browser browser, String path) {
    return request(path)
        .header("Cookie", browser.cookie())
        .header(ApiAuthorizer.KEY_HEADER, browser.key());
  }

  private HttpResponse<String> get(String path) throws Exception {
    return send(request(path).header("Authorization", bearer()).GET());
  }

  private HttpRequest.Builder request(String path) {
    return ApiClient.at(origin()).request(path);
  }

  private HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
    return ApiClient.at(origin()).send(request);
  }

  private static HttpRequest.BodyPublisher text(String body) {
    return HttpRequest.BodyPublishers.ofString(body);
  }

  private static HttpRequest.BodyPublisher none() {
    return HttpRequest.BodyPublishers.noBody();
  }

  private static void assertProblem(HttpResponse<String> answer, int status, String code) {
    assertThat(answer.statusCode()).as(answer.body()).isEqualTo(status);
    assertThat(JSON.readTree(answer.body()).path("code").asString()).isEqualTo(code);
  }

  private String bearer() {
    return "Bearer " + node.apis.token();
  }

  private String origin() {
    return "http://127.0.0.1:" + api.port();
  }

  private String host() {
    return "Host: 127.0.0.1:" + api.port();
  }
}
