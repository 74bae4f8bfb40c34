package dev.sorcha.peer.sinks;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.sorcha.peer.sinks.MqttReport.Skip;
import dev.sorcha.peer.sinks.Settings.ConfigException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Serves the counts of a bridge's routes at {@code /metrics}, in the Prometheus text format. */
final class MqttMetrics {

  private static final String KEY = "mqtt.metrics";
  private static final Pattern ADDRESS = Pattern.compile("([^:/\\s]+|\\[.+]):([1-9][0-9]{0,4})");

  private static final String IMPORTED = "mqtt_messages_imported_total";
  private static final String SKIPPED = "mqtt_messages_skipped_total";

  /** Plenty for a few monitoring systems. */
  private static final String MAX_CONNECTIONS = "32";

  private static final String REQUEST_SECONDS = "10";

  private MqttMetrics() {}

  /** Listens until the process ends, if the settings have an address for that. */
  static void serveIfAsked(Settings settings, List<MqttImporter> routes) throws ConfigException {
    MqttSettings bridge = settings.mqtt();
    if (bridge != null && bridge.metrics() != null) {
      serve(bridge.metrics(), routes.stream().map(MqttImporter::report).toList());
    }
  }

  private static void serve(String address, List<MqttReport> routes) throws ConfigException {
    Matcher parts = ADDRESS.matcher(address);
    if (!parts.matches() || Integer.parseInt(parts.group(2)) > 65_535) {
      throw Settings.invalid(KEY, "HOST:PORT, such as 127.0.0.1:5005");
    }
    // The JDK's server has no limits by default, and no other way to get them.
    System.setProperty("jdk.httpserver.maxConnections", MAX_CONNECTIONS);
    System.setProperty("sun.net.httpserver.maxReqTime", REQUEST_SECONDS);
    System.setProperty("sun.net.httpserver.maxRspTime", REQUEST_SECONDS);
    try {
      HttpServer server =
          HttpServer.create(
              new InetSocketAddress(parts.group(1), Integer.parseInt(parts.group(2))), 0);
      server.createContext("/metrics", exchange -> respond(exchange, routes));
      server.setExecutor(Thread::startVirtualThread);
      server.start();
    } catch (IOException failure) {
      throw new ConfigException(KEY, "cannot listen there: " + failure.getMessage());
    }
  }

  private static void respond(HttpExchange exchange, List<MqttReport> routes) throws IOException {
    try (exchange) {
      if (!exchange.getRequestMethod().equals("GET")) {
        exchange.getResponseHeaders().set("Allow", "GET");
        exchange.sendResponseHeaders(405, -1);
        return;
      }
      byte[] body = page(routes).getBytes(UTF_8);
      exchange.getResponseHeaders().set("Content-Type", "text/plain; version=0.0.4; charset=utf-8");
      exchange.sendResponseHeaders(200, body.length);
      exchange.getResponseBody().write(body);
    }
  }

  /** The name of a topic has no character that a label must escape. */
  private static String page(List<MqttReport> routes) {
    StringBuilder page = new StringBuilder(head(IMPORTED, "Messages that a route has stored"));
    for (MqttReport route : routes) {
      page.append("%s{topic=\"%s\"} %s\n".formatted(IMPORTED, route.topic(), route.published()));
    }
    page.append(head(SKIPPED, "Messages that a route has taken from the broker but not stored"));
    for (MqttReport route : routes) {
      for (Skip reason : Skip.values()) {
        page.append(
            "%s{topic=\"%s\",reason=\"%s\"} %s\n"
                .formatted(SKIPPED, route.topic(), reason.word(), route.skipped(reason)));
      }
    }
    return page.toString();
  }

  private static String head(String name, String help) {
    return "# HELP " + name + " " + help + "\n# TYPE " + name + " counter\n";
  }
}
