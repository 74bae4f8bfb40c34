package dev.sorcha.peer.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.api.ApiTestNode;
import dev.sorcha.peer.api.RawHttp;
import dev.sorcha.peer.api.listener.Binding;
import dev.sorcha.peer.api.service.BodyMemory;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests requests as a reverse proxy with TLS and a path per node passes them on. */
@Timeout(value = 60, unit = TimeUnit.SECONDS)
final class ReverseProxyIT {

  private static final String HOST = "Host: peers.example.org";

  @AutoClose private final ApiTestNode node = new ApiTestNode();
  private final HttpApi api =
      node.apis.http(
          new Binding(
              InetAddress.ofLiteral("127.0.0.1"),
              0,
              Optional.empty(),
              List.of("peers.example.org"),
              "/node-1"),
          new BodyMemory(1 << 20));

  private String ask(String request, String... headers) throws IOException {
    String[] lines = new String[headers.length + 3];
    lines[0] = request + " HTTP/1.1";
    lines[1] = "Authorization: Bearer " + node.apis.token();
    lines[2] = "X-Forwarded-Proto: https";
    System.arraycopy(headers, 0, lines, 3, headers.length);
    return RawHttp.exchange(api.port(), lines);
  }

  @Test
  void prefixLeadsToTheSameRoutes() throws IOException {
    assertThat(ask("GET /node-1/api/v1/peers?state=online", HOST)).startsWith("HTTP/1.1 200 ");
    assertThat(ask("GET /node-1/api/v1/peers?state=odd", HOST))
        .as("the query is passed on")
        .startsWith("HTTP/1.1 400 ");
    assertThat(ask("GET /node-10/api/v1/peers", HOST)).startsWith("HTTP/1.1 404 ");
    // Commands of this machine do not pass the proxy.
    assertThat(ask("GET /api/v1/peers", "Host: 127.0.0.1:" + api.port()))
        .startsWith("HTTP/1.1 200 ");
  }

  @Test
  void prefixDoesNotOpenTheApi() throws IOException {
    assertThat(RawHttp.exchange(api.port(), "GET /node-1/api/v1/peers HTTP/1.1", HOST))
        .startsWith("HTTP/1.1 401 ");
    assertThat(RawHttp.exchange(api.port(), "GET /node-1/admin/../api/v1/peers HTTP/1.1", HOST))
        .startsWith("HTTP/1.1 4");
  }

  @Test
  void answersNamePathsWithThePrefix() throws IOException {
    assertThat(ask("POST /node-1/api/v1/transactions", HOST, "Content-Length: 1", "", "x"))
        .contains("\nLocation: /node-1/api/v1/transactions/");
    assertThat(ask("GET /node-1", HOST)).contains("/node-1/admin/peers");
    assertThat(ask("GET /node-1/admin/peers", HOST))
        .contains("src=\"/node-1/admin/app.js\"")
        .doesNotContain("\"/admin/");
    assertThat(ask("GET /admin/peers", "Host: 127.0.0.1:" + api.port()))
        .contains("src=\"/admin/app.js\"");
  }

  @Test
  void signInLinkLeadsThroughTheProxy() throws IOException {
    assertThat(ask("POST /node-1/api/v1/sign-in-links", HOST, "Content-Length: 0"))
        .contains("\"url\":\"https://peers.example.org/node-1/admin/peers#sign-in=");
    assertThat(api.signInLink().toString())
        .startsWith("http://127.0.0.1:" + api.port() + "/admin/peers#");
  }

  @Test
  void cookieIsForThisNodeAndTls() throws IOException {
    assertThat(
            ask(
                "POST /node-1/api/v1/session",
                HOST,
                "Origin: https://peers.example.org",
                "Content-Length: 2",
                "",
                "{}"))
        .startsWith("HTTP/1.1 200 ")
        .contains("; Path=/node-1; HttpOnly; SameSite=Strict; Secure");
  }

  @Test
  void configuredNameMayEndWithADot() throws IOException {
    assertThat(ask("GET /api/v1/peers", "Host: peers.example.org.:5002"))
        .startsWith("HTTP/1.1 200 ");
    assertThat(ask("GET /api/v1/peers", "Host: other.example.org.:5002"))
        .startsWith("HTTP/1.1 421 ");
  }

  @Test
  void otherNamesAndOriginsAreRefusedWithTheKeyToSet() throws IOException {
    assertThat(ask("GET /node-1/api/v1/peers", "Host: evil.test"))
        .startsWith("HTTP/1.1 421 ")
        .contains("Api.HostNames");
    assertThat(ask("GET /node-1/api/v1/peers", HOST, "Origin: https://evil.test"))
        .startsWith("HTTP/1.1 403 ")
        .contains("Api.HostNames");
  }
}
