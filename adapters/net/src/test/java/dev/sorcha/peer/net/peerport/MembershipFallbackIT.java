package dev.sorcha.peer.net.peerport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.net.peerport.membership.MembershipClient;
import dev.sorcha.peer.net.peerport.membership.MembershipHandler;
import dev.sorcha.peer.support.TcpRelay;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Requests for certificates fall back to the upgrade where links do, and only there. */
@Tag("system")
final class MembershipFallbackIT {

  /** TLS alerts (RFC 8446, 6). */
  private static final byte HANDSHAKE_FAILURE = 40;

  private static final byte NO_APPLICATION_PROTOCOL = 120;

  /** Its refusals show that a request has arrived. */
  private static final MembershipHandler AUTHORITY =
      new MembershipHandler() {
        @Override
        public Membership join(PublicKey key, String secret, String requestId)
            throws RefusedException {
          throw new RefusedException("no such invitation");
        }

        @Override
        public Membership renew(X509Certificate shown, PublicKey next, String admission)
            throws RefusedException {
          throw new RefusedException("no member");
        }
      };

  @Test
  void joiningAndRenewalPassADeviceThatDeclinesHttp2(@TempDir Path folder) throws Exception {
    try (TwoPorts ports = new TwoPorts(folder);
        Device device = new Device(ports.address(), NO_APPLICATION_PROTOCOL)) {
      MembershipClient client = through(device, ports);

      assertThatThrownBy(() -> client.join("secret", "")).hasMessage("no such invitation");
      assertThatThrownBy(() -> client.renew(Optional.empty(), ports.callerId, ""))
          .hasMessage("no member");
    }
  }

  @Test
  void refusedHandshakeCausesNoFallback(@TempDir Path folder) throws Exception {
    try (TwoPorts ports = new TwoPorts(folder);
        Device device = new Device(ports.address(), HANDSHAKE_FAILURE)) {
      assertThatThrownBy(() -> through(device, ports).join("secret", ""))
          .isInstanceOf(IOException.class);
      assertThat(device.passed).hasValue(0);
    }
  }

  private static MembershipClient through(Device device, TwoPorts ports) {
    ports.called.serveMemberships(AUTHORITY);
    return ports.members(ports.caller.connector(), new PeerAddress("127.0.0.1", device.port()));
  }

  /** Answers a hello that offers HTTP/2 with an alert, and passes other connections on. */
  private static final class Device extends TcpRelay {
    private final PeerAddress target;
    private final byte alert;
    private final AtomicInteger passed = new AtomicInteger();

    Device(PeerAddress target, byte alert) throws IOException {
      this.target = target;
      this.alert = alert;
      start();
    }

    @Override
    protected void connect(Socket near, Socket far) throws IOException {
      DataInputStream in = new DataInputStream(near.getInputStream());
      byte[] head = in.readNBytes(5);
      byte[] hello = in.readNBytes(ByteBuffer.wrap(head).getChar(3));
      if (new String(hello, StandardCharsets.ISO_8859_1).contains("\0\3\2h2")) {
        near.getOutputStream().write(new byte[] {21, 3, 3, 0, 2, 2, alert});
        near.shutdownOutput();
        in.readAllBytes();
        throw new IOException("HTTP/2 is declined");
      }
      passed.incrementAndGet();
      far.connect(new InetSocketAddress(target.host(), target.port()));
      far.getOutputStream().write(head);
      far.getOutputStream().write(hello);
    }
  }
}
