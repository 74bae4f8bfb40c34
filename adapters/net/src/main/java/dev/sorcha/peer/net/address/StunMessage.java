package dev.sorcha.peer.net.address;

import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * STUN on the wire (RFC 8489, 5 and 14; RFC 5780, 7): a binding request, and the fields that this
 * node reads from its answer.
 *
 * @param id the transaction ID, 96 bits
 * @param mapped the address from which the server saw the request: XOR-MAPPED-ADDRESS, or
 *     MAPPED-ADDRESS of an old server
 * @param other the server's second address and port, if it has one (RFC 5780): OTHER-ADDRESS, or
 *     CHANGED-ADDRESS
 * @param error the code of an error response; 0 for a success
 * @param alternate the server to ask instead, which error 300 names: ALTERNATE-SERVER
 */
record StunMessage(
    BigInteger id,
    Optional<InetSocketAddress> mapped,
    Optional<InetSocketAddress> other,
    int error,
    Optional<InetSocketAddress> alternate) {

  /** Error code: ask the alternate server that the response names (RFC 8489, 14.8). */
  static final int TRY_ALTERNATE = 300;

  /** Longest answer that this node reads: one packet. */
  static final int MAX_BYTES = 1_500;

  static final int HEADER_BYTES = 20;
  static final int ID_BYTES = 12;

  /** For CHANGE-REQUEST: answer from the other port. */
  static final int CHANGE_PORT = 2;

  /** For CHANGE-REQUEST: answer from the other address. */
  static final int CHANGE_ADDRESS = 4;

  private static final int COOKIE = 0x2112A442;
  private static final short REQUEST = 0x0001;
  private static final short SUCCESS = 0x0101;
  private static final short ERROR = 0x0111;
  private static final short CHANGE_REQUEST = 0x0003;
  private static final int MAPPED_ADDRESS = 0x0001;
  private static final int CHANGED_ADDRESS = 0x0005;
  private static final int ERROR_CODE = 0x0009;
  private static final int XOR_MAPPED_ADDRESS = 0x0020;
  private static final int ALTERNATE_SERVER = 0x8023;
  private static final int OTHER_ADDRESS = 0x802C;

  /**
   * Builds a binding request with this transaction ID; {@code change} is 0 or a sum of CHANGE
   * values.
   */
  static byte[] request(byte[] id, int change) {
    ByteBuffer out = ByteBuffer.allocate(HEADER_BYTES + (change == 0 ? 0 : 8));
    out.putShort(REQUEST).putShort((short) (out.capacity() - HEADER_BYTES)).putInt(COOKIE).put(id);
    if (change != 0) {
      out.putShort(CHANGE_REQUEST).putShort((short) 4).putInt(change);
    }
    return out.array();
  }

  /** Length in bytes of the whole message with this header; empty if it is not STUN. */
  static Optional<Integer> lengthOf(ByteBuffer header) {
    int length = Short.toUnsignedInt(header.getShort(header.position() + 2));
    boolean stun = header.get(header.position()) >> 6 == 0 && length % 4 == 0;
    return stun && length <= MAX_BYTES - HEADER_BYTES
        ? Optional.of(HEADER_BYTES + length)
        : Optional.empty();
  }

  /**
   * Reads an answer to a binding request: a success or an error. Returns empty for other, truncated
   * or inconsistent packets, because any host can send packets here.
   */
  static Optional<StunMessage> read(ByteBuffer packet) {
    if (packet.remaining() < HEADER_BYTES) {
      return Optional.empty();
    }
    Optional<Integer> length = lengthOf(packet);
    if (length.isEmpty() || length.get() != packet.remaining()) {
      return Optional.empty();
    }
    ByteBuffer in = packet.slice();
    short type = in.getShort();
    if (type != SUCCESS && type != ERROR) {
      return Optional.empty();
    }
    in.getShort();
    if (in.getInt() != COOKIE) {
      return Optional.empty();
    }
    byte[] id = new byte[ID_BYTES];
    in.get(id);
    return attributes(in, id, type == ERROR);
  }

  private static Optional<StunMessage> attributes(ByteBuffer in, byte[] id, boolean failed) {
    Optional<InetSocketAddress> xored = Optional.empty();
    Optional<InetSocketAddress> plain = Optional.empty();
    Optional<InetSocketAddress> other = Optional.empty();
    Optional<InetSocketAddress> alternate = Optional.empty();
    int error = 0;
    while (in.remaining() >= 4) {
      int kind = Short.toUnsignedInt(in.getShort());
      int size = Short.toUnsignedInt(in.getShort());
      int padded = (size + 3) / 4 * 4;
      if (padded > in.remaining()) {
        return Optional.empty();
      }
      ByteBuffer value = in.slice(in.position(), size);
      in.position(in.position() + padded);
      switch (kind) {
        case XOR_MAPPED_ADDRESS -> xored = xored.or(() -> address(value, mask(id)));
        case MAPPED_ADDRESS -> plain = plain.or(() -> address(value, new byte[16]));
        case ALTERNATE_SERVER -> alternate = address(value, new byte[16]);
        case ERROR_CODE -> error = failed ? error(value) : 0;
        case OTHER_ADDRESS, CHANGED_ADDRESS -> other = other.or(() -> address(value, new byte[16]));
        default -> {
          // Other attributes are not needed.
        }
      }
    }
    if (failed != (error != 0)) {
      // An error response always has a code (RFC 8489, 6.3.4).
      return Optional.empty();
    }
    Optional<InetSocketAddress> noXor = plain;
    return Optional.of(
        new StunMessage(
            new BigInteger(1, id),
            xored.or(() -> noXor),
            other,
            error,
            error == TRY_ALTERNATE ? alternate : Optional.empty()));
  }

  /** The code is sent as hundreds and remainder (RFC 8489, 14.8). */
  private static int error(ByteBuffer value) {
    if (value.remaining() < 4) {
      return 0;
    }
    int hundreds = value.get(2) & 7;
    int rest = value.get(3);
    return hundreds >= 3 && hundreds <= 6 && rest >= 0 && rest < 100 ? hundreds * 100 + rest : 0;
  }

  private static byte[] mask(byte[] id) {
    return ByteBuffer.allocate(16).putInt(COOKIE).put(id).array();
  }

  private static Optional<InetSocketAddress> address(ByteBuffer value, byte[] mask) {
    if (value.remaining() != 8 && value.remaining() != 20) {
      return Optional.empty();
    }
    int family = Short.toUnsignedInt(value.getShort()) & 0xff;
    int port = Short.toUnsignedInt(value.getShort()) ^ (ByteBuffer.wrap(mask).getShort() & 0xffff);
    byte[] bytes = new byte[value.remaining()];
    value.get(bytes);
    if (family != (bytes.length == 4 ? 1 : 2)) {
      return Optional.empty();
    }
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] ^= mask[i];
    }
    try {
      return Optional.of(new InetSocketAddress(InetAddress.getByAddress(bytes), port));
    } catch (UnknownHostException neverForFourOrSixteenBytes) {
      throw new AssertionError(neverForFourOrSixteenBytes);
    }
  }

  boolean isSuccess() {
    return error == 0;
  }

  /** Whether this answers the request with this ID. */
  boolean answers(byte[] request) {
    return id.equals(new BigInteger(1, request));
  }
}
