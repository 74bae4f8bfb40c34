package dev.sorcha.peer.sinks;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A packet of MQTT 5 that {@link StrictBroker} reads field by field, and the means to write one.
 */
final class MqttPacket {

  // The identifiers of section 2.2.2.2.
  static final int MESSAGE_EXPIRY = 0x02;
  static final int SUBSCRIPTION_ID = 0x0b;
  static final int SESSION_EXPIRY = 0x11;
  static final int RECEIVE_MAXIMUM = 0x21;
  static final int TOPIC_ALIAS = 0x23;
  static final int MAXIMUM_QOS = 0x24;
  static final int RETAIN_AVAILABLE = 0x25;
  static final int USER_PROPERTY = 0x26;
  static final int MAXIMUM_PACKET_SIZE = 0x27;
  static final int SUBSCRIPTION_IDS_AVAILABLE = 0x29;

  /** The numeric properties by their identifiers, and the user properties in their order. */
  record Properties(Map<Integer, Long> numbers, List<Map.Entry<String, String>> user) {}

  final int type;
  final int flags;
  final int sizeBytes;
  private final ByteBuffer body;

  /** Waits for the next packet of a stream. */
  MqttPacket(DataInputStream in) throws IOException {
    int first = in.readUnsignedByte();
    int length = 0;
    int lengthBytes = 0;
    for (int next = 0x80; next >= 0x80; lengthBytes++) {
      require(lengthBytes < 4, "a length of more than four bytes");
      next = in.readUnsignedByte();
      length |= (next & 0x7f) << (7 * lengthBytes);
    }
    byte[] bytes = new byte[length];
    in.readFully(bytes);
    type = first >> 4;
    flags = first & 0xf;
    sizeBytes = 1 + lengthBytes + length;
    body = ByteBuffer.wrap(bytes);
  }

  static void require(boolean isValid, String violation) throws ProtocolException {
    if (!isValid) {
      throw new ProtocolException(violation);
    }
  }

  boolean hasMore() {
    return body.hasRemaining();
  }

  byte[] bytes(int count) throws ProtocolException {
    require(count <= body.remaining(), "a field beyond the end of a packet of type " + type);
    byte[] bytes = new byte[count];
    body.get(bytes);
    return bytes;
  }

  byte[] rest() throws ProtocolException {
    return bytes(body.remaining());
  }

  int int8() throws ProtocolException {
    return bytes(1)[0] & 0xff;
  }

  int int16() throws ProtocolException {
    return (int8() << 8) | int8();
  }

  private int variableInt() throws ProtocolException {
    int next = int8();
    return next < 0x80 ? next : (next & 0x7f) | (variableInt() << 7);
  }

  String text() throws ProtocolException {
    try {
      String text = UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes(int16()))).toString();
      require(text.indexOf(0) < 0, "a text with U+0000");
      return text;
    } catch (CharacterCodingException malformed) {
      throw new ProtocolException("a text that is not UTF-8");
    }
  }

  Properties properties() throws ProtocolException {
    int length = variableInt();
    int end = body.position() + length;
    Properties all = new Properties(new HashMap<>(), new ArrayList<>());
    while (body.position() < end) {
      int id = int8();
      if (id == USER_PROPERTY) {
        all.user().add(Map.entry(text(), text()));
        continue;
      }
      long value =
          switch (id) {
            case 0x01, 0x17, 0x19 -> int8();
            case RECEIVE_MAXIMUM, 0x22, TOPIC_ALIAS -> int16();
            case MESSAGE_EXPIRY, SESSION_EXPIRY, MAXIMUM_PACKET_SIZE ->
                ((long) int16() << 16) | int16();
            case SUBSCRIPTION_ID -> variableInt();
            case 0x03, 0x08, 0x09, 0x15, 0x16, 0x1f -> bytes(int16()).length;
            default -> throw new ProtocolException("a property that no client sends: " + id);
          };
      require(all.numbers().put(id, value) == null, "a repeated property: " + id);
    }
    require(body.position() == end, "a property beyond the length of all properties");
    return all;
  }

  /** The fields of a packet or of its properties. */
  static final class Writer {

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    Writer int8(int value) {
      out.write(value);
      return this;
    }

    Writer int16(int value) {
      return int8(value >> 8).int8(value);
    }

    Writer int32(long value) {
      return int16((int) (value >> 16)).int16((int) value);
    }

    Writer variableInt(int value) {
      return value < 0x80 ? int8(value) : int8(value | 0x80).variableInt(value >> 7);
    }

    Writer bytes(byte[] bytes) {
      out.writeBytes(bytes);
      return this;
    }

    Writer text(String text) {
      byte[] bytes = text.getBytes(UTF_8);
      return int16(bytes.length).bytes(bytes);
    }

    /** Adds other fields behind their length. */
    Writer sized(Writer fields) {
      return variableInt(fields.out.size()).bytes(fields.out.toByteArray());
    }

    byte[] toPacket(int firstByte) {
      return new Writer().int8(firstByte).sized(this).out.toByteArray();
    }
  }
}
