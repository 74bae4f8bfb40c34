package dev.sorcha.peer.sinks;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.exceptions.ConnectionClosedException;
import com.hivemq.client.mqtt.mqtt5.Mqtt5AsyncClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.hivemq.client.mqtt.mqtt5.Mqtt5ClientBuilder;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5ConnAckException;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5DisconnectException;
import com.hivemq.client.mqtt.mqtt5.message.auth.Mqtt5SimpleAuth;
import com.hivemq.client.mqtt.mqtt5.message.connect.Mqtt5ConnectBuilder;
import com.hivemq.client.mqtt.mqtt5.message.connect.connack.Mqtt5ConnAck;
import com.hivemq.client.mqtt.mqtt5.message.connect.connack.Mqtt5ConnAckReasonCode;
import dev.sorcha.peer.sinks.Settings.ConfigException;
import io.reactivex.schedulers.Schedulers;
import java.io.IOException;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.TrustManagerFactory;

/**
 * The way to an MQTT 5 broker. A client is used for one connection, so the library never reconnects
 * or resends by itself. All callbacks run on the one thread that serves the sockets.
 *
 * @param authorities empty for those of the Java runtime
 * @param trialPrefix for the {@link MqttIdTrial}; empty if the bridge has only one connection
 */
record MqttBroker(
    String host,
    int port,
    boolean isTls,
    Optional<TrustManagerFactory> authorities,
    Optional<ClientCertificate> certificate,
    Optional<String> username,
    Optional<String> password,
    Optional<String> trialPrefix) {

  /** A connection that did not come about. */
  static final class ConnectFailure extends IOException {

    private final boolean isRefusal;

    private ConnectFailure(String message, boolean isRefusal) {
      super(message);
      this.isRefusal = isRefusal;
    }

    /** Whether the broker has refused this login or client ID, and not just for the moment. */
    boolean isRefusal() {
      return isRefusal;
    }
  }

  private static final Set<Mqtt5ConnAckReasonCode> TEMPORARY =
      Set.of(
          Mqtt5ConnAckReasonCode.SERVER_UNAVAILABLE,
          Mqtt5ConnAckReasonCode.SERVER_BUSY,
          Mqtt5ConnAckReasonCode.CONNECTION_RATE_EXCEEDED);

  /**
   * A connection ends after twice this time without a packet. That must outlast the two minutes for
   * which the node's client retries a batch, because a route may not read meanwhile.
   */
  private static final int KEEP_ALIVE_SECONDS = 90;

  private static final long DISCONNECT_SECONDS = 5;

  private static final Executor THREADS =
      task -> Thread.ofPlatform().name("mqtt-sockets").daemon().start(task);

  Mqtt5ClientBuilder client(String clientId) {
    Mqtt5ClientBuilder builder =
        Mqtt5Client.builder()
            .identifier(clientId)
            .serverHost(host)
            .serverPort(port)
            .executorConfig()
            .nettyExecutor(THREADS)
            .nettyThreads(1)
            .applicationScheduler(Schedulers.from(Runnable::run))
            .applyExecutorConfig();
    if (isTls) {
      builder =
          builder
              .sslConfig()
              .trustManagerFactory(authorities.orElse(null))
              .keyManagerFactory(certificate.map(ClientCertificate::keys).orElse(null))
              .applySslConfig();
    }
    if (username.isPresent()) {
      var login = Mqtt5SimpleAuth.builder().username(username.get());
      if (password.isPresent()) {
        login = login.password(password.get().getBytes(UTF_8));
      }
      builder = builder.simpleAuth(login.build());
    }
    return builder;
  }

  /**
   * Connects once it is certain that this displaces no other connection of the bridge. That is
   * tried each time, because the broker may have restarted with other settings.
   */
  Mqtt5ConnAck connect(Mqtt5AsyncClient client, Mqtt5ConnectBuilder request)
      throws IOException, InterruptedException, ConfigException {
    if (trialPrefix.isPresent()) {
      MqttIdTrial.run(this, trialPrefix.get());
    }
    return connectAtOnce(client, request);
  }

  /** Connects, within the library's time limits for the socket, TLS and the broker's response. */
  Mqtt5ConnAck connectAtOnce(Mqtt5AsyncClient client, Mqtt5ConnectBuilder request)
      throws ConnectFailure, InterruptedException {
    try {
      return client.connect(request.keepAlive(KEEP_ALIVE_SECONDS).build()).get();
    } catch (ExecutionException failed) {
      throw new ConnectFailure(
          "cannot connect to " + this + ": " + reason(failed) + hint(failed),
          failed.getCause() instanceof Mqtt5ConnAckException answer
              && !TEMPORARY.contains(answer.getMqttMessage().getReasonCode()));
    }
  }

  /** A broker that refuses a certificate may only close the connection. */
  private String hint(ExecutionException failed) {
    Optional<String> invalidity = certificate.flatMap(it -> it.invalidityAt(Instant.now()));
    if (invalidity.isPresent()) {
      return " (" + invalidity.get() + ")";
    }
    if (!isTls || !(failed.getCause() instanceof ConnectionClosedException)) {
      return "";
    }
    return certificate.isPresent()
        ? " (check that the broker accepts mqtt.certificate)"
        : " (if the broker requires a client certificate, set mqtt.certificate)";
  }

  /** Waits for a disconnection, which fails if the connection has ended before. */
  static void awaitEnd(CompletableFuture<Void> ended) {
    ended
        .exceptionally(_ -> null)
        .completeOnTimeout(null, DISCONNECT_SECONDS, TimeUnit.SECONDS)
        .join();
  }

  /** Returns the broker's reason code, or else the innermost message. */
  static String reason(Throwable failure) {
    return switch (failure) {
      case Mqtt5ConnAckException refused when refused.getMqttMessage().getReasonCode().isError() ->
          "the broker answered " + refused.getMqttMessage().getReasonCode();
      case Mqtt5DisconnectException ended ->
          ended.getMqttMessage().getReasonCode() + " (" + ended.getMessage() + ")";
      default ->
          failure.getCause() == null
              ? Objects.requireNonNullElse(failure.getMessage(), failure.toString())
              : reason(failure.getCause());
    };
  }

  /** Leaves out the password. */
  @Override
  public String toString() {
    return "the broker at " + host + ":" + port;
  }
}
