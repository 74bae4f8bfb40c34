package dev.sorcha.peer.api.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.api.ApiSamples;
import dev.sorcha.peer.api.ApiTestNode;
import dev.sorcha.peer.api.RawHttp;
import dev.sorcha.peer.api.listener.Binding;
import dev.sorcha.peer.support.Command;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that a closed connection ends its stream. The heartbeat is too rare to reveal the end, so
 * no failed write can help.
 */
@Timeout(60)
@ParameterizedClass(name = "TLS: {0}")
@ValueSource(booleans = {false, true})
@Tag("system")
final class DisconnectIT {

  private static final String LONG_POLL = "/transactions/batch?wait=20";
  private static final String WORKER =
      "/transactions/stream?subscriber=orders&shared=true&after=0&ackSeconds=3600";

  /** Shorter than the long poll, which would free its slot by itself. */
  private static final Duration BEFORE_THE_POLL_ENDS = Duration.ofSeconds(10);

  private static SSLContext tls;

  @AutoClose private final ApiTestNode node = new ApiTestNode();
  private final List<Socket> sockets = new ArrayList<>();
  private HttpApi api;
  @Parameter private boolean isSecure;

  @BeforeAll
  static void createCertificate(@TempDir Path folder) throws Exception {
    Path file = folder.resolve("api.p12");
    char[] password = "password".toCharArray();
    Command.of(Command.jdkProgram("keytool"), "-genkeypair", "-keyalg", "EC")
        .arguments("-dname", "CN=localhost", "-keystore", file, "-storepass", new String(password))
        .succeed();
    KeyStore store = KeyStore.getInstance(file.toFile(), password);
    KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
    keys.init(store, password);
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(store);
    tls = SSLContext.getInstance("TLS");
    tls.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
  }

  @BeforeEach
  void open() {
    Binding binding =
        new Binding(
            InetAddress.ofLiteral("127.0.0.1"),
            0,
            isSecure ? Optional.of(tls) : Optional.empty(),
            List.of(),
            "");
    api = node.apis.http(binding, Duration.ofHours(1));
  }

  @AfterEach
  void close() throws IOException {
    for (Socket socket : sockets) {
      socket.close();
    }
  }

  private String request(String path) {
    return "GET /api/v1%s HTTP/1.1\r\nHost: 127.0.0.1:%d\r\nAuthorization: Bearer %s\r\n\r\n"
        .formatted(path, api.port(), node.apis.token());
  }

  private RawHttp get(String path) throws IOException {
    Socket socket = new Socket(InetAddress.ofLiteral("127.0.0.1"), api.port());
    sockets.add(socket);
    RawHttp http =
        new RawHttp(
            isSecure
                ? tls.getSocketFactory().createSocket(socket, "localhost", api.port(), true)
                : socket);
    http.send(request(path));
    return http;
  }

  /** Without {@code orderly}, TCP ends without the closing message of TLS, as after a kill. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void closedConnectionsFreeTheirSlots(boolean orderly) throws Exception {
    List<RawHttp> clients = new ArrayList<>();
    for (String path :
        List.of(
            "/transactions/stream",
            "/transactions/stream?subscriber=audit",
            WORKER,
            "/events/stream")) {
      clients.add(get(path));
      clients.getLast().lineFrom(":");
    }
    while (clients.size() < HttpApi.MAX_STREAMS) {
      clients.add(get(LONG_POLL));
    }
    await().atMost(ApiSamples.SOON).until(() -> api.streams() == HttpApi.MAX_STREAMS);
    assertThat(get(LONG_POLL).line()).startsWith("HTTP/1.1 429 ");

    for (AutoCloseable client : orderly ? clients : sockets) {
      client.close();
    }

    await().atMost(BEFORE_THE_POLL_ENDS).until(() -> api.streams() == 0);
  }

  @Test
  void transactionOfAClosedWorkerGoesToAnother() throws Exception {
    node.deliver("one".getBytes(UTF_8));
    RawHttp first = get(WORKER);
    first.lineFrom("data: ");
    RawHttp second = get(WORKER);
    second.lineFrom(":");

    first.close();

    assertThat(second.lineFrom("data: ")).contains("\"sequence\":1,", "\"deliveries\":2");
  }

  @Test
  void connectionServesTheNextRequestAfterALongPoll() throws Exception {
    RawHttp client = get("/transactions/batch?wait=1");
    assertThat(client.line()).startsWith("HTTP/1.1 200 ");

    client.send(request("/subscribers"));

    assertThat(client.lineFrom("HTTP/1.1 ")).startsWith("HTTP/1.1 200 ");
  }

  @Test
  void requestBehindALongPollEndsTheConnectionAfterTheResponse() throws Exception {
    RawHttp client = get("/transactions/batch?wait=2");
    await().atMost(ApiSamples.SOON).until(() -> api.streams() == 1);

    client.send(request("/subscribers"));

    assertThat(client.rest()).startsWith("HTTP/1.1 200 ").containsOnlyOnce("HTTP/1.1 ");
  }
}
