package dev.sorcha.peer.net.address;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.StandardProtocolFamily;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Optional;

/**
 * Asks a STUN server for the address from which it sees this node, over UDP or TCP (RFC 8489).
 *
 * <p>An answer counts if it carries the transaction ID of its request and comes from the address
 * that was asked. An attacker who does not see the request cannot guess these 96 bits (RFC 8489,
 * 5).
 */
final class StunClient implements AutoCloseable {

  /** The first retransmission over UDP; each later one waits twice as long (RFC 8489, 6.2.1). */
  static final Duration FIRST_RETRANSMISSION = Duration.ofMillis(500);

  /**
   * Most packets to read while waiting for the answer. Spoofed packets are cheap to send; without a
   * bound, a flood would keep this thread busy until the deadline. A guess.
   */
  private static final int MAX_PACKETS = 1_000_000;

  private static final SecureRandom RANDOM = new SecureRandom();

  private final DatagramChannel channel;
  private final Selector selector;
  private int ignored;

  /** An answer, its sender, and the time it took. */
  record Answer(StunMessage message, InetSocketAddress from, Duration took) {}

  private StunClient(DatagramChannel channel, Selector selector) {
    this.channel = channel;
    this.selector = selector;
  }

  /** Opens a client with its own UDP socket; all its requests share one NAT mapping. */
  static StunClient open(InetSocketAddress local) throws IOException {
    boolean six = local.getAddress().getAddress().length == 16;
    DatagramChannel channel =
        DatagramChannel.open(six ? StandardProtocolFamily.INET6 : StandardProtocolFamily.INET);
    Selector selector = null;
    try {
      channel.bind(local);
      channel.configureBlocking(false);
      selector = Selector.open();
      channel.register(selector, SelectionKey.OP_READ);
      return new StunClient(channel, selector);
    } catch (IOException | RuntimeException failed) {
      if (selector != null) {
        selector.close();
      }
      channel.close();
      throw failed;
    }
  }

  InetSocketAddress local() throws IOException {
    return (InetSocketAddress) channel.getLocalAddress();
  }

  /** Number of received packets that answered no request: spoofed, late or broken. */
  int ignored() {
    return ignored;
  }

  /**
   * Runs one transaction over UDP.
   *
   * @param change 0, or flags for the address from which the server must answer; any sender is then
   *     accepted
   * @return empty if no answer arrived in time
   */
  Optional<Answer> ask(InetSocketAddress server, int change, Duration timeout) throws IOException {
    byte[] id = newId();
    byte[] request = StunMessage.request(id, change);
    long began = System.nanoTime();
    long deadline = began + timeout.toNanos();
    long pause = FIRST_RETRANSMISSION.toNanos();
    long resend = began;
    ByteBuffer packet = ByteBuffer.allocate(StunMessage.MAX_BYTES);
    for (int seen = 0; seen < MAX_PACKETS; ) {
      long now = System.nanoTime();
      if (now - deadline >= 0) {
        return Optional.empty();
      }
      if (now - resend >= 0) {
        channel.send(ByteBuffer.wrap(request), server);
        resend = now + pause;
        pause *= 2;
      }
      packet.clear();
      InetSocketAddress from = (InetSocketAddress) channel.receive(packet);
      if (from == null) {
        await(Math.min(deadline, resend) - now);
        continue;
      }
      seen++;
      Optional<StunMessage> answer = StunMessage.read(packet.flip());
      boolean rightSource = change != 0 || from.equals(server);
      if (answer.isPresent() && rightSource && answer.get().answers(id)) {
        return Optional.of(
            new Answer(answer.get(), from, Duration.ofNanos(System.nanoTime() - began)));
      }
      ignored++;
    }
    return Optional.empty();
  }

  private void await(long nanos) throws IOException {
    selector.select(Math.max(1, nanos / 1_000_000));
    selector.selectedKeys().clear();
  }

  /** Sends arbitrary bytes. */
  void sendRaw(byte[] bytes, InetSocketAddress to) throws IOException {
    channel.send(ByteBuffer.wrap(bytes), to);
  }

  /** Whether bytes that another socket sends to this address arrive at this socket in time. */
  boolean receives(StunClient sender, InetSocketAddress at, Duration timeout) throws IOException {
    byte[] token = newId();
    sender.sendRaw(token, at);
    long deadline = System.nanoTime() + timeout.toNanos();
    ByteBuffer packet = ByteBuffer.allocate(StunMessage.MAX_BYTES);
    while (System.nanoTime() - deadline < 0) {
      packet.clear();
      if (channel.receive(packet) == null) {
        await(deadline - System.nanoTime());
      } else if (packet.flip().equals(ByteBuffer.wrap(token))) {
        return true;
      }
    }
    return false;
  }

  /** Runs one transaction over TCP, for sites that block UDP. */
  static Optional<Answer> askOverTcp(InetSocketAddress server, Duration timeout)
      throws IOException {
    byte[] id = newId();
    long began = System.nanoTime();
    long deadline = began + timeout.toNanos();
    try (Socket socket = new Socket()) {
      socket.connect(server, millisUntil(deadline));
      socket.getOutputStream().write(StunMessage.request(id, 0));
      byte[] packet = new byte[StunMessage.MAX_BYTES];
      readFully(socket, packet, 0, StunMessage.HEADER_BYTES, deadline);
      Optional<Integer> length = StunMessage.lengthOf(ByteBuffer.wrap(packet));
      if (length.isEmpty()) {
        return Optional.empty();
      }
      readFully(socket, packet, StunMessage.HEADER_BYTES, length.get(), deadline);
      return StunMessage.read(ByteBuffer.wrap(packet, 0, length.get()))
          .filter(message -> message.answers(id))
          .map(message -> new Answer(message, server, Duration.ofNanos(System.nanoTime() - began)));
    } catch (SocketTimeoutException silent) {
      return Optional.empty();
    }
  }

  private static void readFully(Socket socket, byte[] into, int from, int until, long deadline)
      throws IOException {
    for (int at = from; at < until; ) {
      socket.setSoTimeout(millisUntil(deadline));
      int read = socket.getInputStream().read(into, at, until - at);
      if (read < 0) {
        throw new EOFException("the server closed after " + at + " bytes");
      }
      at += read;
    }
  }

  private static int millisUntil(long deadline) throws SocketTimeoutException {
    long left = (deadline - System.nanoTime()) / 1_000_000;
    if (left <= 0) {
      throw new SocketTimeoutException("no answer");
    }
    return (int) left;
  }

  /** The local address for packets to this server, which may differ between servers. */
  static InetAddress sourceFor(InetSocketAddress server) throws IOException {
    try (DatagramChannel probe = DatagramChannel.open()) {
      probe.connect(server);
      return ((InetSocketAddress) probe.getLocalAddress()).getAddress();
    }
  }

  private static byte[] newId() {
    byte[] id = new byte[StunMessage.ID_BYTES];
    RANDOM.nextBytes(id);
    return id;
  }

  @Override
  public void close() throws IOException {
    selector.close();
    channel.close();
  }
}
