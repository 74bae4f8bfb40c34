package dev.sorcha.peer.sinks.packets;

import com.hivemq.client.internal.mqtt.MqttClientConnectionConfig;
import com.hivemq.client.internal.mqtt.datatypes.MqttUserPropertiesImpl;
import com.hivemq.client.internal.mqtt.handler.publish.incoming.MqttIncomingQosHandler;
import com.hivemq.client.internal.mqtt.message.publish.MqttStatefulPublish;
import com.hivemq.client.internal.mqtt.message.publish.puback.MqttPubAck;
import com.hivemq.client.internal.mqtt.message.subscribe.MqttStatefulSubscribe;
import com.hivemq.client.internal.util.collections.ImmutableIntList;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.datatypes.MqttTopicFilter;
import com.hivemq.client.mqtt.lifecycle.MqttClientConnectedContext;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;
import dev.sorcha.peer.sinks.packets.MqttArrival.Kind;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Takes a route's messages from the socket of the MQTT library, and acknowledges them there. The
 * library has no public way to pause reading, to see a packet's ID or subscription, or to let go of
 * a message before its acknowledgement.
 */
public final class MqttChannel extends ChannelDuplexHandler {

  /** A stored session may have the identifier 1, which the library gives to all filters. */
  private static final int FIRST_SUBSCRIPTION_ID = 2;

  private static final int MAX_SUBSCRIPTION_ID = 268_435_455;

  private static final long CLOSE_MILLIS = 1_000;

  private final Channel channel;
  private final List<MqttTopicFilter> filters;
  private final Consumer<MqttArrival> receiver;
  private final BooleanSupplier mayRead;

  /** Must be called on the thread of the sockets, which also calls both functions. */
  public MqttChannel(
      MqttClientConnectedContext context,
      List<MqttTopicFilter> filters,
      Consumer<MqttArrival> receiver,
      BooleanSupplier mayRead) {
    this.channel = socketOf(context);
    this.filters = filters;
    this.receiver = receiver;
    this.mayRead = mayRead;
    // A timer would keep the client until the session expires. The broker does not see this value.
    configOf(context).setSessionExpiryInterval(0);
    channel.pipeline().addBefore(MqttIncomingQosHandler.NAME, "route", this);
    MqttPropertyFilter.install(channel);
  }

  public static Channel socketOf(MqttClientConnectedContext context) {
    return configOf(context).getChannel();
  }

  private static MqttClientConnectionConfig configOf(MqttClientConnectedContext context) {
    return (MqttClientConnectionConfig)
        context.getClientConfig().getConnectionConfig().orElseThrow();
  }

  /** Depends only on the filter, so that it stays valid for the queued messages of a session. */
  private static int subscriptionId(MqttTopicFilter filter) {
    return FIRST_SUBSCRIPTION_ID
        + Math.floorMod(filter.toString().hashCode(), MAX_SUBSCRIPTION_ID - FIRST_SUBSCRIPTION_ID);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object packet) {
    if (!(packet instanceof MqttStatefulPublish publish)) {
      context.fireChannelRead(packet);
      return;
    }
    Mqtt5Publish message = publish.stateless();
    if (message.getQos() == MqttQos.EXACTLY_ONCE) {
      throw new IllegalStateException("the broker sent QoS 2, which no route asks for");
    }
    byte[] payload = message.getPayloadAsBytes();
    receiver.accept(
        new MqttArrival(
            message.getTopic().toString(),
            payload,
            message.getQos() == MqttQos.AT_MOST_ONCE
                ? MqttArrival.NO_ID
                : publish.getPacketIdentifier(),
            publish.isDup(),
            message.isRetain(),
            MqttExpiry.deadlineOf(message),
            kindOf(message, payload, publish.getSubscriptionIdentifiers()),
            System.nanoTime()));
    channel.config().setAutoRead(mayRead.getAsBoolean());
  }

  private Kind kindOf(Mqtt5Publish message, byte[] payload, ImmutableIntList subscriptions) {
    Map<String, String> properties = new HashMap<>();
    message
        .getUserProperties()
        .asList()
        .forEach(it -> properties.put(it.getName().toString(), it.getValue().toString()));
    if (MqttLoopMark.isEcho(message.getTopic().toString(), payload, properties)) {
      return Kind.ECHO;
    }
    if (filters.stream().anyMatch(filter -> filter.matches(message.getTopic()))) {
      return Kind.MATCHING;
    }
    boolean isFormer =
        !subscriptions.isEmpty()
            && IntStream.range(0, subscriptions.size())
                .map(subscriptions::get)
                .noneMatch(id -> filters.stream().anyMatch(it -> subscriptionId(it) == id));
    return isFormer ? Kind.FORMER_FILTER : Kind.UNMATCHED;
  }

  /** Replaces the library's identifier, which it leaves out if the broker supports none. */
  @Override
  public void write(ChannelHandlerContext context, Object packet, ChannelPromise promise) {
    Object sent = packet;
    if (packet instanceof MqttStatefulSubscribe request
        && request.getSubscriptionIdentifier() > 0) {
      MqttTopicFilter filter = request.stateless().getSubscriptions().get(0).getTopicFilter();
      sent =
          request.stateless().createStateful(request.getPacketIdentifier(), subscriptionId(filter));
    }
    var _ = context.write(sent, promise);
  }

  /** Sends acknowledgements, if any, and then goes on reading if that is allowed. */
  public void release(List<Integer> packetIds) {
    try {
      channel.eventLoop().execute(() -> writeAll(packetIds));
    } catch (RejectedExecutionException ended) {
      // The thread of the sockets ends with the last connection.
    }
  }

  private void writeAll(List<Integer> packetIds) {
    for (int id : packetIds) {
      var _ =
          channel.write(
              new MqttPubAck(
                  id,
                  MqttPubAck.DEFAULT_REASON_CODE,
                  null,
                  MqttUserPropertiesImpl.NO_USER_PROPERTIES));
    }
    channel.flush();
    channel.config().setAutoRead(mayRead.getAsBoolean());
  }

  /** Closes the socket, and returns when no further message can arrive. */
  public void close() {
    if (channel.isOpen()) {
      var _ = channel.close().awaitUninterruptibly(CLOSE_MILLIS);
    }
  }
}
