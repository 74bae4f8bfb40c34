package dev.sorcha.peer.sinks;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * An MQTT 5 broker on loopback that grants only its {@link BrokerLimits}. It stands in for the
 * brokers that a test cannot install. {@link #close} fails if a client has violated the protocol.
 */
final class StrictBroker implements AutoCloseable {

  private static final int SERVER_SHUTTING_DOWN = 0x8b;
  private static final int SESSION_TAKEN_OVER = 0x8e;

  /** A message with its user properties. */
  @SuppressWarnings("ArrayRecordComponent") // Tests compare its text.
  record Publication(
      String topic, byte[] payload, int qos, List<Map.Entry<String, String>> properties) {

    Publication(String topic, String text, int qos) {
      this(topic, text.getBytes(UTF_8), qos, List.of());
    }

    String text() {
      return new String(payload, UTF_8);
    }
  }

  final Map<String, BrokerSession> sessions = new HashMap<>();
  final List<BrokerConnection> connections = new ArrayList<>();
  final List<Integer> refusals = new ArrayList<>();
  final Map<String, Publication> retained = new HashMap<>();

  private final BrokerLimits limits;
  private final ServerSocket server;
  private final List<Socket> sockets = new ArrayList<>();
  private final List<Publication> received = new ArrayList<>();
  private final List<String> violations = new ArrayList<>();
  private int connects;

  StrictBroker(BrokerLimits limits) throws IOException {
    this.limits = limits;
    this.server = new ServerSocket(0, 0, InetAddress.ofLiteral("127.0.0.1"));
    Thread.ofPlatform().daemon().start(this::accept);
  }

  private void accept() {
    try {
      while (true) {
        Socket socket = server.accept();
        BrokerConnection connection = new BrokerConnection(this, limits, socket);
        synchronized (this) {
          sockets.add(socket);
          connections.add(connection);
        }
        Thread.ofPlatform().daemon().start(connection::serve);
      }
    } catch (IOException closed) {
      // The test has ended.
    }
  }

  int port() {
    return server.getLocalPort();
  }

  String url() {
    return "mqtt://127.0.0.1:" + port();
  }

  /** Publishes as a device does, with QoS 1. */
  void publish(String topic, String text) {
    publish(new Publication(topic, text, 1));
  }

  synchronized void publish(Publication message) {
    route(message, null, false);
  }

  synchronized void retain(Publication message) {
    route(message, null, true);
  }

  /** Ends all connections in an orderly way, and keeps the lasting sessions. */
  synchronized void restart() {
    List.copyOf(connections).forEach(each -> each.disconnect(SERVER_SHUTTING_DOWN));
  }

  /** Returns what it has accepted from its clients, with the topics that they gave. */
  synchronized List<Publication> received() {
    return List.copyOf(received);
  }

  /** Returns the reason of each DISCONNECT with which it has refused a packet. */
  synchronized List<Integer> refusals() {
    return List.copyOf(refusals);
  }

  /** Returns the text that it retains for each topic. */
  synchronized Map<String, String> retainedTexts() {
    return retained.values().stream().collect(toMap(Publication::topic, Publication::text));
  }

  synchronized int connects() {
    return connects;
  }

  synchronized int subscriptions() {
    return sessions.values().stream().mapToInt(each -> each.subscriptions.size()).sum();
  }

  /** Returns the number of messages that wait to be sent. */
  synchronized int queued() {
    return sessions.values().stream().mapToInt(BrokerSession::queued).sum();
  }

  /** Returns the number of messages that are sent, but not acknowledged. */
  synchronized int inFlight() {
    return sessions.values().stream().mapToInt(BrokerSession::inFlight).sum();
  }

  /** Returns the number of messages that exceeded a queue or a client's packet size. */
  synchronized int dropped() {
    return sessions.values().stream().mapToInt(each -> each.dropped).sum();
  }

  /** Ends the client's former connection, and returns its session. */
  synchronized Optional<BrokerSession> onConnect(String clientId) {
    connects++;
    List.copyOf(connections).stream()
        .filter(each -> each.isOf(clientId))
        .forEach(each -> each.disconnect(SESSION_TAKEN_OVER));
    return Optional.ofNullable(sessions.get(clientId));
  }

  synchronized void onPublish(Publication message, BrokerSession sender, boolean isRetained) {
    received.add(message);
    route(message, sender, isRetained);
  }

  synchronized void onViolation(String violation) {
    violations.add(violation);
  }

  private void route(Publication message, @Nullable BrokerSession sender, boolean isRetained) {
    if (isRetained && limits.isStored.test(message.topic())) {
      retained.compute(message.topic(), (_, _) -> message.payload().length == 0 ? null : message);
    }
    String topic = limits.renaming.apply(message.topic());
    Publication renamed =
        new Publication(topic, message.payload(), message.qos(), message.properties());
    sessions
        .values()
        .forEach(each -> each.offer(renamed, each.equals(sender), isRetained, limits.queue));
    notifyAll();
  }

  @Override
  public synchronized void close() throws IOException {
    server.close();
    for (Socket each : sockets) {
      each.close();
    }
    assertThat(violations).as("violations of MQTT 5").isEmpty();
  }
}
