package dev.sorcha.peer.net.address;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A router on loopback with either PCP or NAT-PMP. It follows RFC 6887, 11.3: a request for a
 * forwarded port with another nonce is refused.
 */
final class UdpRouter implements AutoCloseable {

  static final String OUTSIDE = "44.7.7.7";

  private final DatagramSocket socket;
  private final boolean pcp;
  private final Thread thread;
  private final Map<Integer, Grant> table = new LinkedHashMap<>();
  private final List<Integer> lifetimes = new ArrayList<>();
  private int lifetime = 3_600;
  private String lastSuggestion = "";
  private int taken;
  private boolean silent;

  private record Grant(ByteBuffer nonce, int outside) {}

  private UdpRouter(boolean pcp) throws IOException {
    this.socket = new DatagramSocket(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    this.pcp = pcp;
    this.thread = Thread.ofVirtual().start(this::serve);
  }

  static UdpRouter pcp() throws IOException {
    return new UdpRouter(true);
  }

  static UdpRouter natPmp() throws IOException {
    return new UdpRouter(false);
  }

  static Gateway gateway() {
    return new Gateway(InetAddress.getLoopbackAddress(), InetAddress.getLoopbackAddress());
  }

  int port() {
    return socket.getLocalPort();
  }

  /** Grants this lifetime in seconds, whatever a node requests. */
  synchronized void setLifetime(int seconds) {
    lifetime = seconds;
  }

  /** Marks this external port as used by another host. */
  synchronized void occupy(int port) {
    taken = port;
  }

  synchronized void setSilent(boolean now) {
    silent = now;
  }

  /** Forgets all ports, like a restarted router. */
  synchronized void forgetPorts() {
    table.clear();
  }

  /** The external ports that the router forwards. */
  synchronized List<Integer> forwardedPorts() {
    return table.values().stream().map(Grant::outside).toList();
  }

  /** The lifetimes that nodes requested, in seconds; 0 stands for a removal. */
  synchronized List<Integer> lifetimes() {
    return List.copyOf(lifetimes);
  }

  /** The external port and address that the last PCP request suggested, in hex. */
  synchronized String lastSuggestion() {
    return lastSuggestion;
  }

  private void serve() {
    byte[] buffer = new byte[1_100];
    try {
      while (true) {
        DatagramPacket packet = new DatagramPacket(buffer, buffer.length);
        socket.receive(packet);
        byte[] answer = answer(ByteBuffer.wrap(Arrays.copyOf(buffer, packet.getLength())));
        if (answer.length > 0) {
          socket.send(new DatagramPacket(answer, answer.length, packet.getSocketAddress()));
        }
      }
    } catch (SocketException closed) {
      return;
    } catch (IOException broken) {
      throw new IllegalStateException(broken);
    }
  }

  private synchronized byte[] answer(ByteBuffer request) {
    if (silent) {
      return new byte[0];
    }
    if (pcp) {
      return request.get(0) == 2 ? map(request) : new byte[0];
    }
    if (request.get(0) != 0) {
      // RFC 6886, 3.5: an unsupported version.
      return ByteBuffer.allocate(8).put(1, (byte) 0x80).putShort(2, (short) 1).array();
    }
    return request.get(1) == 0
        ? ByteBuffer.allocate(12).put(1, (byte) 0x80).put(8, outside()).array()
        : mapByNatPmp(request);
  }

  private synchronized byte[] map(ByteBuffer request) {
    byte[] suggestion = new byte[18];
    request.get(42, suggestion);
    lastSuggestion = HexFormat.of().formatHex(suggestion);
    ByteBuffer nonce = ByteBuffer.allocate(12).put(0, request, 24, 12);
    int inside = Short.toUnsignedInt(request.getShort(40));
    ByteBuffer answer = ByteBuffer.allocate(60).put(0, request, 0, 60);
    answer.put(1, (byte) 0x81).putInt(8, 1_000);
    Grant known = table.get(inside);
    if (known != null && !known.nonce().equals(nonce)) {
      return answer.put(3, (byte) 2).array();
    }
    int given = grant(inside, Short.toUnsignedInt(request.getShort(42)), request.getInt(4), nonce);
    answer.putInt(4, request.getInt(4) == 0 ? 0 : lifetime).putShort(42, (short) given);
    answer.put(44, new byte[10]).putShort(54, (short) 0xffff).put(56, outside());
    return answer.array();
  }

  private byte[] mapByNatPmp(ByteBuffer request) {
    int inside = Short.toUnsignedInt(request.getShort(4));
    int wanted = request.getInt(8);
    int given =
        grant(inside, Short.toUnsignedInt(request.getShort(6)), wanted, ByteBuffer.allocate(0));
    return ByteBuffer.allocate(16)
        .put(1, (byte) 0x82)
        .putShort(8, (short) inside)
        .putShort(10, (short) given)
        .putInt(12, wanted == 0 ? 0 : lifetime)
        .array();
  }

  private int grant(int inside, int outside, int wanted, ByteBuffer nonce) {
    lifetimes.add(wanted);
    if (wanted == 0) {
      table.remove(inside);
      return 0;
    }
    int given = outside == taken ? outside + 1_000 : outside;
    table.put(inside, new Grant(nonce, given));
    return given;
  }

  private static byte[] outside() {
    return InetAddress.ofLiteral(OUTSIDE).getAddress();
  }

  @Override
  public void close() {
    socket.close();
    try {
      thread.join();
    } catch (InterruptedException interruption) {
      Thread.currentThread().interrupt();
    }
  }
}
