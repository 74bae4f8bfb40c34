package dev.sorcha.peer.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.api.ApiSamples;
import dev.sorcha.peer.api.ApiTestNode;
import dev.sorcha.peer.api.RawHttp;
import dev.sorcha.peer.api.httpserver.ApiAuthorizer;
import dev.sorcha.peer.support.ApiClient;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import tools.jackson.databind.json.JsonMapper;

/** Tests the protection of every route. */
@Timeout(value = 60, unit = TimeUnit.SECONDS)
final class EveryRouteIT {

  @AutoClose private final ApiTestNode node = new ApiTestNode();
  private final HttpApi api = node.apis.http();

  /** Cookie and key of a session. */
  private record Session(String cookie, String key) {}

  /** All but signing in, which is open, and signing out, which would end the session here. */
  private static List<Route> routes() throws IOException {
    return Route.all().stream()
        .filter(route -> route.path().startsWith("/api/"))
        .filter(route -> !route.path().equals(ApiAuthorizer.SESSION_PATH))
        .map(route -> new Route(route.method(), withValues(route.path())))
        .toList();
  }

  private static String withValues(String path) {
    return path.replace("{id}", ApiSamples.OTHER.hex())
        .replace("{hash}", "a".repeat(64))
        .replace("{name}", "billing")
        .replace("{invitation}", "lab-2")
        .replace("{topic}", "stock")
        .replace("{member}", "lab-2");
  }

  private static boolean changes(Route route) {
    return !route.method().equals("GET");
  }

  @Test
  void requiresTheToken() throws Exception {
    for (Route route : routes()) {
      assertThat(raw(route, host())).as(route.toString()).startsWith("HTTP/1.1 401 ");
    }
  }

  @Test
  void requiresItsOwnHost() throws Exception {
    for (Route route : routes()) {
      assertThat(raw(route, "Host: evil.test:" + api.port(), bearer()))
          .as(route.toString())
          .startsWith("HTTP/1.1 421 ");
    }
  }

  @Test
  void requiresItsOwnOrigin() throws Exception {
    for (Route route : routes()) {
      assertThat(raw(route, host(), bearer(), "Origin: http://evil.test"))
          .as(route.toString())
          .startsWith("HTTP/1.1 403 ");
    }
  }

  @Test
  void sessionNeedsOwnOriginAndJsonForChanges() throws Exception {
    Session session = session();
    for (Route route : routes().stream().filter(EveryRouteIT::changes).toList()) {
      assertThat(asked(route, session, "application/json", ""))
          .as("%s without Origin", route)
          .isEqualTo(403);
      for (String type : List.of("text/plain", "application/x-www-form-urlencoded")) {
        assertThat(asked(route, session, type, origin()))
            .as("%s as %s", route, type)
            .isEqualTo(415);
      }
      // Control: the dashboard's own page passes.
      assertThat(asked(route, session, "application/json", origin()))
          .as(route.toString())
          .isNotIn(401, 403, 415, 421);
    }
  }

  private String raw(Route route, String... headers) throws IOException {
    List<String> lines = new ArrayList<>();
    lines.add(route.method() + " " + route.path() + " HTTP/1.1");
    lines.addAll(List.of(headers));
    if (changes(route)) {
      lines.add("Content-Type: application/json");
      lines.add("Content-Length: 0");
    }
    return RawHttp.exchange(api.port(), lines.toArray(String[]::new));
  }

  private int asked(Route route, Session session, String type, String origin) throws Exception {
    ApiClient page =
        ApiClient.at(origin())
            .withHeaders("Cookie", session.cookie(), ApiAuthorizer.KEY_HEADER, session.key())
            .withHeaders("Content-Type", type);
    return (origin.isEmpty() ? page : page.withHeaders("Origin", origin))
        .call(route.method(), route.path(), "{}")
        .statusCode();
  }

  private Session session() throws Exception {
    String code = api.signInLink().getFragment().substring("sign-in=".length());
    HttpResponse<String> answer =
        ApiClient.at(origin())
            .withHeaders("Origin", origin())
            .post("/api/v1/session", "{\"code\":\"" + code + "\"}");
    return new Session(
        answer.headers().firstValue("Set-Cookie").orElseThrow().split(";", 2)[0],
        new JsonMapper().readTree(answer.body()).path("key").asString());
  }

  private String origin() {
    return "http://127.0.0.1:" + api.port();
  }

  private String host() {
    return "Host: 127.0.0.1:" + api.port();
  }

  private String bearer() {
    return "Authorization: Bearer " + node.apis.token();
  }
}
