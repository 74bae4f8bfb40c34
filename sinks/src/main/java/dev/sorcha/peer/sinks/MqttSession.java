package dev.sorcha.peer.sinks;

import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.datatypes.MqttTopicFilter;
import com.hivemq.client.mqtt.lifecycle.MqttClientConnectedContext;
import com.hivemq.client.mqtt.mqtt5.Mqtt5AsyncClient;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5SubAckException;
import com.hivemq.client.mqtt.mqtt5.lifecycle.Mqtt5ClientConnectedContext;
import com.hivemq.client.mqtt.mqtt5.message.connect.Mqtt5Connect;
import com.hivemq.client.mqtt.mqtt5.message.connect.Mqtt5ConnectBuilder;
import com.hivemq.client.mqtt.mqtt5.message.connect.connack.Mqtt5ConnAck;
import com.hivemq.client.mqtt.mqtt5.message.subscribe.Mqtt5RetainHandling;
import com.hivemq.client.mqtt.mqtt5.message.subscribe.Mqtt5Subscribe;
import com.hivemq.client.mqtt.mqtt5.message.subscribe.suback.Mqtt5SubAck;
import com.hivemq.client.mqtt.mqtt5.message.subscribe.suback.Mqtt5SubAckReasonCode;
import dev.sorcha.peer.sinks.MqttImporter.Mode;
import dev.sorcha.peer.sinks.MqttImporter.Route;
import dev.sorcha.peer.sinks.Settings.ConfigException;
import dev.sorcha.peer.sinks.packets.MqttArrival;
import dev.sorcha.peer.sinks.packets.MqttChannel;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection to a route's session at the broker, which fills the route's backlog. It asks for a
 * session without an end and for QoS 1, and works with whatever the broker grants.
 *
 * <p>The connection stops reading while the backlog is full. MQTT's Receive Maximum cannot do that
 * job: it counts neither bytes nor messages with QoS 0, and Mosquitto 2.0.11 sends that many
 * further messages after every single acknowledgement.
 */
final class MqttSession implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(MqttSession.class);

  /** Above the 3,500 messages of a full backlog and the 10,000 that its last read can add. */
  private static final int RECEIVE_MAXIMUM = 20_000;

  /** The broker drops larger messages. Several copies of one fit into a heap of 128 MiB. */
  private static final int MAX_PACKET_BYTES = 11 << 20;

  /** The wait for the broker to send what it has begun to send, and to close its socket. */
  private static final long CLOSE_SECONDS = 5;

  private enum Phase {
    /** The backlog gets all messages. */
    OPEN,
    /** It gets only those that the broker does not send again. */
    ENDING,
    /** Nobody empties it, so it keeps those only as long as it has room. */
    ABANDONED
  }

  private final MqttBroker broker;
  private final Route route;
  private final MqttBacklog backlog;
  private final MqttReport report;
  private final Mqtt5AsyncClient client;
  private final AtomicInteger unconfirmedFilters;
  private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
  private volatile Optional<MqttChannel> channel = Optional.empty();
  private volatile Phase phase = Phase.OPEN;
  private volatile boolean isLasting;
  private boolean isDisconnecting;
  private Optional<String> failure = Optional.empty();

  /** Connects and asks for the subscriptions, whose confirmation may come behind a backlog. */
  MqttSession(MqttBroker broker, Route route, MqttBacklog backlog, MqttReport report)
      throws IOException, InterruptedException, ConfigException {
    this.broker = broker;
    this.route = route;
    this.backlog = backlog;
    this.report = report;
    this.unconfirmedFilters = new AtomicInteger(route.filters().size());
    this.client =
        broker
            .client(route.clientId())
            .addConnectedListener(this::onConnected)
            .addDisconnectedListener(context -> onDisconnected(context.getCause()))
            .buildAsync();
    var _ = broker.connect(client, request());
    route.filters().forEach(filter -> subscribe(filter, Mqtt5RetainHandling.DO_NOT_SEND));
  }

  /** Returns the request that resumes a session, and keeps it afterwards. */
  static Mqtt5ConnectBuilder request() {
    return Mqtt5Connect.builder()
        .cleanStart(false)
        .noSessionExpiry()
        .restrictions()
        .receiveMaximum(RECEIVE_MAXIMUM)
        .maximumPacketSize(MAX_PACKET_BYTES)
        .applyRestrictions();
  }

  private void onConnected(MqttClientConnectedContext context) {
    Mqtt5ConnAck response = ((Mqtt5ClientConnectedContext) context).getConnAck();
    long seconds = response.getSessionExpiryInterval().orElse(Mqtt5Connect.NO_SESSION_EXPIRY);
    isLasting = seconds > 0;
    backlog.onConnected(response.isSessionPresent());
    channel =
        Optional.of(new MqttChannel(context, route.filters(), this::onMessage, this::mayRead));
    if (!response.isSessionPresent()) {
      LOG.warn(
          "{} has no session {}, so it has kept no earlier messages", broker, route.clientId());
    }
    if (route.mode() == Mode.TABLE && !response.getRestrictions().isRetainAvailable()) {
      report.warnOnce(
          "{} supports no retained messages, so the route to {} gets none", broker, route.topic());
    }
    if (seconds != Mqtt5Connect.NO_SESSION_EXPIRY) {
      report.warnOnce(
          "{} keeps the session {} for only {} s, so a longer absence loses messages",
          broker,
          route.clientId(),
          seconds);
    }
  }

  private synchronized void onDisconnected(Throwable cause) {
    fail("lost the connection to " + broker + ": " + MqttBroker.reason(cause));
    if (phase != Phase.ABANDONED) {
      backlog.onDisconnected();
    }
    ended.complete(true);
  }

  /** Repeats the subscriptions, so that the broker sends the messages that it retains now. */
  void askForRetained() {
    route.filters().forEach(filter -> subscribe(filter, Mqtt5RetainHandling.SEND));
  }

  /** Each filter has its own request, because a request has only one subscription identifier. */
  private void subscribe(MqttTopicFilter filter, Mqtt5RetainHandling replay) {
    var _ =
        client
            .subscribe(
                Mqtt5Subscribe.builder()
                    .topicFilter(filter)
                    .qos(MqttQos.AT_LEAST_ONCE)
                    .noLocal(true)
                    .retainAsPublished(route.mode() == Mode.TABLE)
                    .retainHandling(replay)
                    .build())
            .whenComplete((response, error) -> onSubscribed(filter, response, error));
  }

  private void onSubscribed(
      MqttTopicFilter filter, @Nullable Mqtt5SubAck response, @Nullable Throwable error) {
    Mqtt5SubAck answer =
        error instanceof Mqtt5SubAckException refused ? refused.getMqttMessage() : response;
    if (answer == null) {
      fail("cannot subscribe to " + filter + ": " + error);
      return;
    }
    if (error != null) {
      fail("the broker answered " + answer.getReasonCodes() + " to the filter " + filter);
      return;
    }
    if (answer.getReasonCodes().contains(Mqtt5SubAckReasonCode.GRANTED_QOS_0)) {
      report.warnOnce(
          "{} grants only QoS 0 for {}, so it may lose messages while the route is away",
          broker,
          filter);
    }
    if (unconfirmedFilters.decrementAndGet() == 0) {
      LOG.info("subscribed to {}", route.filters());
    }
  }

  boolean isSubscribed() {
    return unconfirmedFilters.get() <= 0;
  }

  private synchronized void fail(String reason) {
    failure = failure.or(() -> Optional.of(reason));
  }

  /** Throws if a subscription was refused, or if the connection has ended and left no message. */
  synchronized void requireUsable() throws IOException {
    if (failure.isPresent() && (!hasEnded() || backlog.size() == 0)) {
      throw new IOException(failure.get());
    }
  }

  boolean hasEnded() {
    return ended.isDone();
  }

  private synchronized void onMessage(MqttArrival arrival) {
    if (phase != Phase.OPEN && isLasting && arrival.needsAcknowledgement()) {
      return;
    }
    if (phase == Phase.ABANDONED) {
      backlog.keep(arrival);
    } else {
      backlog.add(arrival);
    }
  }

  /**
   * A socket that is closed with unread data is reset, and the broker may lose acknowledgements.
   */
  private boolean mayRead() {
    return phase == Phase.ABANDONED || !backlog.isFull();
  }

  /** Lets the broker forget messages, and goes on reading if the backlog has room. */
  void acknowledge(List<Integer> packetIds) {
    channel.ifPresent(open -> open.release(isDisconnecting ? List.of() : packetIds));
  }

  /** Leaves all further messages to the broker if it can send them again. */
  synchronized void stopTaking() {
    phase = Phase.ENDING;
  }

  /** Asks the broker to end the connection. What it has sent until then still arrives. */
  void disconnect() {
    isDisconnecting = true;
    var _ = client.disconnect();
  }

  @Override
  public void close() {
    synchronized (this) {
      phase = Phase.ABANDONED;
      backlog.abandon(isLasting);
    }
    disconnect();
    acknowledge(List.of());
    var _ = ended.copy().completeOnTimeout(false, CLOSE_SECONDS, TimeUnit.SECONDS).join();
    channel.ifPresent(MqttChannel::close);
  }
}
