package dev.sorcha.peer.net.address;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * NAT Port Mapping Protocol (RFC 6886), which older routers support instead of PCP.
 *
 * <p>The epoch in an answer, which reveals a restarted router, is ignored. Each renewal is a
 * complete request, which also restores a forgotten mapping (3.7).
 */
final class NatPmp implements PortProtocol {

  private static final int ADDRESS = 0;
  private static final int MAP_TCP = 2;
  private static final int ANSWER = 0x80;

  /** Result codes from 0 on (RFC 6886, 3.5). */
  private static final List<String> RESULTS =
      List.of(
          "success",
          "unsupported version",
          "not authorized",
          "the router has no external address",
          "out of resources",
          "unsupported opcode");

  private final UdpQuestion.Exchange router;
  private final int port;
  private Optional<Forwarded> granted = Optional.empty();

  /**
   * @param serverPort the router's port: {@link UdpQuestion#PORT}
   * @param port the peer port
   */
  NatPmp(Gateway gateway, int serverPort, int port) {
    this(UdpQuestion.with(gateway, serverPort), port);
  }

  NatPmp(UdpQuestion.Exchange router, int port) {
    this.router = router;
    this.port = port;
  }

  @Override
  public String name() {
    return "NAT-PMP";
  }

  @Override
  public Forwarded forward() throws IOException, InterruptedException {
    InetAddress outside = outside();
    ByteBuffer answer = map(granted.map(Forwarded::port).orElse(port), Forwarded.WANTED);
    Duration lifetime = Duration.ofSeconds(Integer.toUnsignedLong(answer.getInt(12)));
    Forwarded made = Forwarded.granted(outside, Short.toUnsignedInt(answer.getShort(10)), lifetime);
    granted = Optional.of(made);
    return made;
  }

  @Override
  public void remove() throws IOException, InterruptedException {
    if (granted.isPresent()) {
      map(0, Duration.ZERO);
      granted = Optional.empty();
    }
  }

  private InetAddress outside() throws IOException, InterruptedException {
    ByteBuffer answer = ask(ADDRESS, 12, new byte[] {0, ADDRESS});
    byte[] address = new byte[4];
    answer.get(8, address);
    return InetAddress.getByAddress(address);
  }

  private ByteBuffer map(int wanted, Duration lifetime) throws IOException, InterruptedException {
    ByteBuffer request = ByteBuffer.allocate(12).put((byte) 0).put((byte) MAP_TCP);
    request.putShort((short) 0).putShort((short) port).putShort((short) wanted);
    request.putInt((int) lifetime.toSeconds());
    return ask(MAP_TCP, 16, request.array());
  }

  private ByteBuffer ask(int operation, int bytes, byte[] request)
      throws IOException, InterruptedException {
    ByteBuffer answer = router.ask(request, packet -> isAnswer(packet, operation, bytes));
    int result = Short.toUnsignedInt(answer.getShort(2));
    if (result != 0) {
      throw new IOException(
          "refused: " + (result < RESULTS.size() ? RESULTS.get(result) : "result " + result));
    }
    return answer;
  }

  /** A refusal may be shorter than a successful answer. */
  private boolean isAnswer(ByteBuffer packet, int operation, int bytes) {
    if (packet.remaining() < 4 || Byte.toUnsignedInt(packet.get(1)) != (ANSWER | operation)) {
      return false;
    }
    if (packet.getShort(2) != 0) {
      return true;
    }
    return packet.remaining() >= bytes
        && (operation != MAP_TCP || Short.toUnsignedInt(packet.getShort(8)) == port);
  }
}
