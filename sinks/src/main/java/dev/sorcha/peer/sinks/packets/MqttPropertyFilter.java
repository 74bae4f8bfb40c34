package dev.sorcha.peer.sinks.packets;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.internal.mqtt.codec.decoder.MqttDecoder;
import com.hivemq.client.internal.mqtt.codec.decoder.MqttDecoderContext;
import com.hivemq.client.internal.mqtt.codec.decoder.MqttDecoderException;
import com.hivemq.client.internal.mqtt.codec.decoder.MqttMessageDecoder;
import com.hivemq.client.internal.mqtt.codec.decoder.MqttMessageDecoders;
import com.hivemq.client.internal.mqtt.datatypes.MqttTopicImpl;
import com.hivemq.client.internal.mqtt.datatypes.MqttUtf8StringImpl;
import com.hivemq.client.internal.mqtt.datatypes.MqttVariableByteInteger;
import com.hivemq.client.internal.mqtt.message.MqttMessage;
import com.hivemq.client.mqtt.mqtt5.message.Mqtt5MessageType;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import java.lang.reflect.Field;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Removes the properties that the bridge does not use from each PUBLISH packet, before the MQTT
 * library decodes it. Mosquitto passes on invalid ones, such as a response topic with a wildcard.
 * The library would disconnect at such a message on every attempt, so one device could block its
 * route for good. It has no public way to tolerate them. It would also make several objects of each
 * user property, of which one packet can have two million.
 *
 * <p>It replaces an invalid topic for the same reason. RabbitMQ passes on any bytes as a topic.
 */
public record MqttPropertyFilter(MqttMessageDecoder decoder) implements MqttMessageDecoder {

  // The identifiers of MQTT 5, section 2.2.2.2.
  private static final int PAYLOAD_FORMAT = 0x01;
  private static final int MESSAGE_EXPIRY = 0x02;
  private static final int CONTENT_TYPE = 0x03;
  private static final int RESPONSE_TOPIC = 0x08;
  private static final int CORRELATION_DATA = 0x09;
  private static final int SUBSCRIPTION_ID = 0x0b;
  private static final int TOPIC_ALIAS = 0x23;
  private static final int USER_PROPERTY = 0x26;

  private static final int QOS_FLAGS = 0b0110;

  /** The library accepts this control character in a topic, but no header does. */
  private static final String UNFIT = "\u0001";

  /** Takes effect for the packets after the CONNACK. All connections share their decoders. */
  public static synchronized void install(Channel connection) {
    try {
      Object table = read(MqttDecoder.class, connection.pipeline().get(MqttDecoder.class));
      var decoders = (MqttMessageDecoder[]) read(MqttMessageDecoders.class, table);
      int type = Mqtt5MessageType.PUBLISH.getCode();
      if (!(decoders[type] instanceof MqttPropertyFilter)) {
        decoders[type] = new MqttPropertyFilter(decoders[type]);
      }
    } catch (ReflectiveOperationException changed) {
      throw new LinkageError("this version of the MQTT library is not supported", changed);
    }
  }

  private static Object read(Class<?> type, Object owner) throws ReflectiveOperationException {
    Field field = type.getDeclaredField("decoders");
    field.setAccessible(true);
    return field.get(owner);
  }

  @Override
  public MqttMessage decode(int flags, ByteBuf packet, MqttDecoderContext context)
      throws MqttDecoderException {
    Optional<ByteBuf> filtered = repaired(flags, packet.duplicate());
    if (filtered.isEmpty()) {
      return decoder.decode(flags, packet, context);
    }
    packet.skipBytes(packet.readableBytes());
    return decoder.decode(flags, filtered.get(), context);
  }

  /** Returns empty if there is nothing to change, or if the library must report the packet. */
  private static Optional<ByteBuf> repaired(int flags, ByteBuf in) {
    try {
      int start = in.readerIndex();
      byte[] givenTopic = readString(in);
      byte[] topic = validTopic(givenTopic);
      ByteBuf packetId = in.readSlice((flags & QOS_FLAGS) == 0 ? 0 : Short.BYTES);
      ByteBuf properties = in.readSlice(MqttVariableByteInteger.decode(in));
      ByteBuf kept = Unpooled.buffer(properties.readableBytes());
      Set<Object> names = new HashSet<>();
      while (properties.isReadable()) {
        int from = properties.readerIndex();
        if (passProperty(properties, names)) {
          kept.writeBytes(properties, from, properties.readerIndex() - from);
        }
      }
      if (kept.readableBytes() == properties.capacity() && Arrays.equals(topic, givenTopic)) {
        return Optional.empty();
      }
      ByteBuf out = Unpooled.buffer(in.writerIndex() - start);
      out.writeShort(topic.length).writeBytes(topic).writeBytes(packetId);
      MqttVariableByteInteger.encode(kept.readableBytes(), out);
      return Optional.of(out.writeBytes(kept).writeBytes(in));
    } catch (IndexOutOfBoundsException | IllegalArgumentException malformed) {
      return Optional.empty();
    }
  }

  /**
   * Returns a topic that the library accepts. RabbitMQ delivers an asterisk as a plus sign, so this
   * turns it back. Any other invalid topic becomes one that the route skips as unfit.
   */
  private static byte[] validTopic(byte[] topic) {
    if (MqttTopicImpl.of(topic) != null) {
      return topic;
    }
    String bytes = new String(topic, ISO_8859_1).replace('+', '*');
    if (MqttTopicImpl.of(bytes.getBytes(ISO_8859_1)) == null) {
      bytes = bytes.replaceAll("#|\\P{Print}|^$", UNFIT);
    }
    return bytes.getBytes(ISO_8859_1);
  }

  /**
   * Reads past one property, and returns whether the bridge or the library needs it.
   *
   * @param names of the user properties that are kept so far, and the IDs of the other ones
   */
  private static boolean passProperty(ByteBuf in, Set<Object> names) {
    int id = in.readUnsignedByte();
    switch (id) {
      case PAYLOAD_FORMAT -> in.skipBytes(Byte.BYTES);
      case MESSAGE_EXPIRY -> {
        in.skipBytes(Integer.BYTES);
        return names.add(id);
      }
      case CONTENT_TYPE, RESPONSE_TOPIC, CORRELATION_DATA -> skipString(in);
      case SUBSCRIPTION_ID -> MqttVariableByteInteger.decode(in);
      case TOPIC_ALIAS -> in.skipBytes(Short.BYTES);
      case USER_PROPERTY -> {
        String name = in.readCharSequence(in.readUnsignedShort(), UTF_8).toString();
        if (!MqttLoopMark.reads(name)) {
          skipString(in);
          return false;
        }
        return MqttUtf8StringImpl.of(readString(in)) != null && names.add(name);
      }
      default -> throw new IllegalArgumentException("property " + id);
    }
    return id == SUBSCRIPTION_ID || id == TOPIC_ALIAS;
  }

  private static byte[] readString(ByteBuf in) {
    return ByteBufUtil.getBytes(in.readSlice(in.readUnsignedShort()));
  }

  private static void skipString(ByteBuf in) {
    in.skipBytes(in.readUnsignedShort());
  }
}
