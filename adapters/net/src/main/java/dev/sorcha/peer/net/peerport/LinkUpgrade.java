package dev.sorcha.peer.net.peerport;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.Transport;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.stream.Stream;
import javax.net.ssl.SSLSession;

/**
 * The HTTP/1.1 exchange after which a TLS connection carries HTTP/2, and so an ordinary link (RFC
 * 9110, 7.8). It serves networks that reject {@code h2} in the TLS handshake. {@link UpgradeDial}
 * asks for it, and {@link UpgradeListener} grants it.
 *
 * <p>The request is a ping, which any other peer answers without an effect.
 */
public final class LinkUpgrade {

  static final String REQUEST_LINE = "GET /api/v1/peers/ping HTTP/1.1";

  private static final String PROTOCOL = "sorcha-link/1";
  private static final String HEADERS = "Connection: Upgrade\r\nUpgrade: " + PROTOCOL + "\r\n\r\n";

  /** gRPC shows a call only the TLS session, so an upgrade is noted there under this key. */
  private static final String UPGRADED = "dev.sorcha.peer.upgraded";

  private LinkUpgrade() {}

  /**
   * @param network named so that a peer without the upgrade does not report an outsider
   */
  static ByteBuf request(PeerAddress to, String network) {
    String named = network.isEmpty() ? "" : NetworkHeader.NAME + ": " + network + "\r\n";
    return bytes(REQUEST_LINE + "\r\nHost: " + to.authority() + "\r\n" + named + HEADERS);
  }

  /** A request with a body is served as an ordinary one, or the body would pass for HTTP/2. */
  static boolean isRequest(HttpHead head) {
    return head.firstLine().equals(REQUEST_LINE)
        && head.has("Host")
        && Stream.of("Content-Length", "Transfer-Encoding", "Expect").noneMatch(head::has)
        && head.hasToken("Connection", "Upgrade")
        && head.hasToken("Upgrade", PROTOCOL);
  }

  static ByteBuf response() {
    return bytes("HTTP/1.1 101 Switching Protocols\r\n" + HEADERS);
  }

  static boolean isResponse(HttpHead head) {
    return head.firstLine().startsWith("HTTP/1.1 101 ") && head.hasToken("Upgrade", PROTOCOL);
  }

  public static void markUpgraded(SSLSession session) {
    session.putValue(UPGRADED, true);
  }

  /** Returns the transport with which an accepted connection began. */
  public static Transport transportOf(SSLSession session) {
    return session.getValue(UPGRADED) == null ? Transport.GRPC_STREAM : Transport.REST;
  }

  private static ByteBuf bytes(String text) {
    return Unpooled.copiedBuffer(text, ISO_8859_1);
  }
}
