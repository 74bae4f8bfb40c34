package dev.sorcha.peer.net.address;

import dev.sorcha.peer.core.model.Sha256;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Port Control Protocol, version 2 (RFC 6887).
 *
 * <p>A router accepts a renewal only with the nonce of the first request (11.2.1 and 11.3). The
 * nonce derives from a secret of the node, so a node that crashed still renews its port after the
 * restart.
 */
final class Pcp implements PortProtocol {

  static final int NONCE_BYTES = 12;

  private static final int VERSION = 2;
  private static final int MAP = 1;
  private static final int ANSWER = 0x80;
  private static final int TCP = 6;
  private static final int HEADER_BYTES = 24;
  private static final int MAP_BYTES = HEADER_BYTES + 36;

  /** Result codes from 0 on (RFC 6887, 7.4). */
  private static final List<String> RESULTS =
      List.of(
          "SUCCESS",
          "UNSUPP_VERSION",
          "NOT_AUTHORIZED",
          "MALFORMED_REQUEST",
          "UNSUPP_OPCODE",
          "UNSUPP_OPTION",
          "MALFORMED_OPTION",
          "NETWORK_FAILURE",
          "NO_RESOURCES",
          "UNSUPP_PROTOCOL",
          "USER_EX_QUOTA",
          "CANNOT_PROVIDE_EXTERNAL",
          "ADDRESS_MISMATCH",
          "EXCESSIVE_REMOTE_PEERS");

  private final InetAddress local;
  private final UdpQuestion.Exchange router;
  private final int port;
  private final byte[] nonce;
  private Optional<Forwarded> granted = Optional.empty();

  /**
   * @param serverPort the router's port: {@link UdpQuestion#PORT}
   * @param port the peer port
   * @param nonce unchanged by restarts of the node
   */
  Pcp(Gateway gateway, int serverPort, int port, byte[] nonce) {
    this(gateway.local(), UdpQuestion.with(gateway, serverPort), port, nonce);
  }

  Pcp(InetAddress local, UdpQuestion.Exchange router, int port, byte[] nonce) {
    this.local = local;
    this.router = router;
    this.port = port;
    this.nonce = nonce.clone();
  }

  /** Derives the nonce from a secret of this node, so that no other host can guess it. */
  static byte[] nonce(byte[] secret) {
    MessageDigest digest = Sha256.newDigest();
    digest.update("sorcha-peer pcp nonce".getBytes(StandardCharsets.US_ASCII));
    return Arrays.copyOf(digest.digest(secret), NONCE_BYTES);
  }

  @Override
  public String name() {
    return "PCP";
  }

  @Override
  public Forwarded forward() throws IOException, InterruptedException {
    ByteBuffer answer = ask(Forwarded.WANTED);
    Duration lifetime = Duration.ofSeconds(Integer.toUnsignedLong(answer.getInt(4)));
    byte[] outside = new byte[16];
    answer.get(44, outside);
    Forwarded made =
        Forwarded.granted(address(outside), Short.toUnsignedInt(answer.getShort(42)), lifetime);
    granted = Optional.of(made);
    return made;
  }

  @Override
  public void remove() throws IOException, InterruptedException {
    if (granted.isPresent()) {
      ask(Duration.ZERO);
      granted = Optional.empty();
    }
  }

  private ByteBuffer ask(Duration lifetime) throws IOException, InterruptedException {
    ByteBuffer answer = router.ask(request(lifetime), this::isAnswer);
    if (answer.get(0) != VERSION) {
      throw new IOException("not supported");
    }
    int result = Byte.toUnsignedInt(answer.get(3));
    if (result != 0) {
      throw new IOException(
          "refused: " + (result < RESULTS.size() ? RESULTS.get(result) : "result " + result));
    }
    return answer;
  }

  private byte[] request(Duration lifetime) {
    ByteBuffer out = ByteBuffer.allocate(MAP_BYTES);
    out.put((byte) VERSION).put((byte) MAP).putShort((short) 0);
    out.putInt((int) lifetime.toSeconds()).put(sixteen(local));
    out.put(nonce).put((byte) TCP).put(new byte[3]).putShort((short) port);
    if (lifetime.isZero()) {
      // A deletion suggests neither port nor address (RFC 6887, 15.1, with erratum 3621).
      return out.putShort((short) 0).put(anyAddress()).array();
    }
    // A renewal suggests the granted port and address, so that they survive a restart of the
    // router.
    out.putShort((short) (int) granted.map(Forwarded::port).orElse(port));
    out.put(granted.map(it -> sixteen(it.outside())).orElseGet(this::anyAddress));
    return out.array();
  }

  private byte[] anyAddress() {
    byte[] any = sixteen(local);
    Arrays.fill(any, local instanceof Inet4Address ? 12 : 0, 16, (byte) 0);
    return any;
  }

  /** IPv4 addresses are written as ::ffff:a.b.c.d (RFC 6887, 5). */
  private static byte[] sixteen(InetAddress address) {
    byte[] bytes = address.getAddress();
    return bytes.length == 16
        ? bytes
        : ByteBuffer.allocate(16).putInt(8, 0xffff).put(12, bytes).array();
  }

  private static InetAddress address(byte[] sixteen) throws UnknownHostException {
    // The JDK converts ::ffff:a.b.c.d to an IPv4 address.
    return InetAddress.getByAddress(sixteen);
  }

  /**
   * An older router answers in the format of NAT-PMP, whose version is 0 (RFC 6887, appendix A).
   */
  private boolean isAnswer(ByteBuffer packet) {
    if (packet.remaining() < 4 || (packet.get(1) & ANSWER) == 0) {
      return false;
    }
    if (packet.get(0) != VERSION || packet.get(3) == 1) {
      return true;
    }
    return Byte.toUnsignedInt(packet.get(1)) == (ANSWER | MAP)
        && packet.remaining() >= MAP_BYTES
        && packet.slice(HEADER_BYTES, NONCE_BYTES).equals(ByteBuffer.wrap(nonce))
        && packet.get(36) == TCP
        && Short.toUnsignedInt(packet.getShort(40)) == port;
  }
}
