package dev.sorcha.peer.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.net.keys.NodeIdentity;
import dev.sorcha.peer.net.tls.OpenTrust;
import dev.sorcha.peer.support.TestTls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import javax.net.ssl.SSLContext;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A peer with only the five original REST routes, on the JDK's HTTP server and client. Like a C#
 * service, it writes names in PascalCase. It ignores {@code Range} and has only JSON.
 */
final class LegacyRestPeer implements AutoCloseable {

  private static final String TRANSACTIONS = "/api/v1/transactions/";

  /** The responses to requests for transactions, by the text of the hash. */
  final Map<String, HttpHandler> bodies = new ConcurrentHashMap<>();

  /** The last part of the path of each request for a transaction. */
  final Queue<String> asked = new ConcurrentLinkedQueue<>();

  final Queue<String> notified = new ConcurrentLinkedQueue<>();

  /** The status for an unknown hash. */
  volatile int notFoundStatus = 404;

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final HttpsServer server;
  private final HttpClient client;
  private final PeerAddress node;

  LegacyRestPeer(Path folder, PeerAddress node) throws Exception {
    SSLContext tls = tls(NodeIdentity.loadOrCreate(Files.createDirectories(folder)));
    this.node = node;
    this.client =
        HttpClient.newBuilder().sslContext(tls).version(HttpClient.Version.HTTP_1_1).build();
    this.server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setHttpsConfigurator(new HttpsConfigurator(tls));
    server.setExecutor(threads);
    server.createContext("/", this::serve);
    server.start();
  }

  /** Returns a context that presents this identity and accepts any other. */
  static SSLContext tls(NodeIdentity identity) throws Exception {
    return TestTls.presenting(
        identity.key(), identity.certificate(), new OpenTrust(Optional.empty()));
  }

  private void serve(HttpExchange call) throws IOException {
    byte[] content = call.getRequestBody().readAllBytes();
    String path = call.getRequestURI().getPath();
    switch (path) {
      case "/api/v1/peers/ping" -> respond(call, 200, "{\"PeerId\":\"rest\",\"Status\":1}");
      case "/api/v1/peers/list" -> respond(call, 200, "{\"Peers\":[],\"TotalPeers\":0}");
      case "/api/v1/peers/register" -> respond(call, 200, "{\"Success\":true}");
      case "/api/v1/transactions/notify" -> {
        notified.add(JsonMapper.shared().readTree(content).path("transactionHash").asString());
        respond(call, 200, "{\"WillRequest\":true}");
      }
      default -> serveBody(call, path.replace(TRANSACTIONS, ""));
    }
  }

  private void serveBody(HttpExchange call, String hash) throws IOException {
    asked.add(hash);
    if (!call.getRequestHeaders().getFirst("Accept").contains("application/json")) {
      respond(call, 406, "{}");
    } else {
      bodies
          .getOrDefault(hash, it -> respond(it, notFoundStatus, "{\"Found\":false}"))
          .handle(call);
    }
  }

  static void respond(HttpExchange call, int status, String json) throws IOException {
    byte[] bytes = status == 204 ? new byte[0] : json.getBytes(UTF_8);
    call.getResponseHeaders().set("Content-Type", "application/json; charset=utf-8");
    call.sendResponseHeaders(status, bytes.length == 0 ? -1 : bytes.length);
    try (call) {
      call.getResponseBody().write(bytes);
    }
  }

  /** Serves these bytes under this text of a hash. */
  void hold(String hash, byte[] body) {
    String data = Base64.getEncoder().encodeToString(body).replace("+", "\\u002B");
    String json = "{\"TransactionData\":\"" + data + "\",\"Found\":true}";
    bodies.put(hash, call -> respond(call, 200, json));
  }

  void register() throws Exception {
    post(
        "/api/v1/peers/register",
        "{\"peerInfo\":{\"address\":\"127.0.0.1\",\"port\":%d,\"supportedProtocols\":[\"Rest\"]}}"
            .formatted(server.getAddress().getPort()));
  }

  void announce(Transaction body) throws Exception {
    post(
        TRANSACTIONS + "notify",
        "{\"transactionHash\":\"%s\",\"transactionSize\":%d}"
            .formatted(body.id().base64(), body.size()));
  }

  byte[] fetch(String base64Hash) throws Exception {
    JsonNode response = send(to(TRANSACTIONS + base64Hash.replace("/", "%2F")));
    return Base64.getDecoder().decode(response.path("transactionData").asString());
  }

  private void post(String path, String json) throws Exception {
    send(to(path).POST(HttpRequest.BodyPublishers.ofString(json)));
  }

  private HttpRequest.Builder to(String path) {
    return HttpRequest.newBuilder(URI.create("https://" + node + path));
  }

  private JsonNode send(HttpRequest.Builder request) throws Exception {
    return JsonMapper.shared()
        .readTree(client.send(request.build(), HttpResponse.BodyHandlers.ofByteArray()).body());
  }

  @Override
  public void close() {
    client.shutdownNow();
    server.stop(0);
    threads.shutdownNow();
  }
}
