package dev.sorcha.peer.client;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.sorcha.peer.client.internal.NodeVersion;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;

/** An API whose answers a test chooses. */
final class FakeNode implements AutoCloseable {

  /** Methods and paths of all requests. */
  final List<String> requests = new CopyOnWriteArrayList<>();

  private final HttpServer server;

  /** An answer to a request. */
  interface Answer {
    void give(HttpExchange exchange, String request) throws IOException;
  }

  FakeNode(Answer answer) throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setExecutor(Executors.newCachedThreadPool());
    server.createContext(
        "/",
        exchange -> {
          String request = exchange.getRequestMethod() + " " + exchange.getRequestURI();
          exchange.getRequestBody().readAllBytes();
          requests.add(request);
          exchange.getResponseHeaders().set(NodeVersion.HEADER, "0.6.0");
          answer.give(exchange, request);
          exchange.close();
        });
    server.start();
  }

  static void say(HttpExchange exchange, int status, String json) throws IOException {
    byte[] body = json.getBytes(StandardCharsets.UTF_8);
    exchange.sendResponseHeaders(status, body.length);
    exchange.getResponseBody().write(body);
  }

  static void refuse(HttpExchange exchange, int status, String code) throws IOException {
    say(
        exchange,
        status,
        "{\"status\":" + status + ",\"code\":\"" + code + "\",\"detail\":\"no\"}");
  }

  PeerClient.Builder client() {
    return PeerClient.builder().api(address()).token("token");
  }

  URI address() {
    return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
