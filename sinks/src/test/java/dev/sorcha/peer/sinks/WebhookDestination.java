package dev.sorcha.peer.sinks;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntSupplier;

/** A receiver of webhooks, which keeps what it accepts. */
final class WebhookDestination implements Destination {

  /** An accepted request. */
  record Call(
      String hash, String time, String sequence, String signature, String token, String body) {
    static Call of(HttpExchange exchange) throws IOException {
      return new Call(
          header(exchange, "webhook-id"),
          header(exchange, "webhook-timestamp"),
          header(exchange, "sorcha-sequence"),
          header(exchange, "webhook-signature"),
          header(exchange, "Authorization"),
          new String(exchange.getRequestBody().readAllBytes(), UTF_8));
    }

    private static String header(HttpExchange exchange, String name) {
      return exchange.getRequestHeaders().getFirst(name);
    }
  }

  static final int LOST = 0;

  final List<Call> accepted = new CopyOnWriteArrayList<>();
  private final HttpServer server;

  /**
   * @param status of the next answer; {@link #LOST} accepts the request without an answer
   */
  WebhookDestination(IntSupplier status) throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", exchange -> answer(exchange, status.getAsInt()));
    server.start();
  }

  private void answer(HttpExchange exchange, int status) throws IOException {
    try (exchange) {
      Call call = Call.of(exchange);
      if (status == 200 || status == LOST) {
        accepted.add(call);
      }
      if (status != LOST) {
        exchange.sendResponseHeaders(status, -1);
      }
    }
  }

  String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  @Override
  public String section() {
    return "webhook";
  }

  @Override
  public Map<String, String> changes() {
    return Map.of(
        "https://billing.example.org",
        url(),
        "${WEBHOOK_SECRET}",
        "whsec_c2VjcmV0",
        "${TOKEN}",
        "token");
  }

  @Override
  public List<Entry> entries() {
    return accepted.stream()
        .map(call -> new Entry(Long.parseLong(call.sequence), call.hash))
        .toList();
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
