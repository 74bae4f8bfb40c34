package dev.sorcha.peer.net.peerport;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Dialect;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Failure;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.model.Capabilities;
import dev.sorcha.peer.core.model.NetworkState;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerInfo;
import dev.sorcha.peer.core.model.Transport;
import dev.sorcha.peer.net.peerport.wiring.LimitedPort;
import dev.sorcha.peer.net.peerport.wiring.PeerPort;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Pins the behaviour of gRPC's internal negotiators, on which the upgrade relies at both ends. */
@Tag("system")
@Timeout(60)
final class LinkUpgradeIT {

  private static final String PING = "GET /api/v1/peers/ping HTTP/1.1\r\nHost: hub\r\n";
  private static final String UPGRADE =
      PING + "Connection: Upgrade\r\nUpgrade: sorcha-link/1\r\n\r\n";

  @TempDir Path folder;

  @Test
  void upgradedConnectionCarriesFramesBothWaysAndBothEndsNameItsTransport() throws Exception {
    try (var ports = new TwoPorts(folder)) {
      ports.caller.dial(upgrade(ports, ports.calledId));

      Input.LinkUp accepted = ports.next(Input.LinkUp.class);
      ports.called.send(accepted.link(), Dialect.OURS, hello(ports.calledId));
      Input.LinkUp dialled = ports.next(Input.LinkUp.class);
      assertThat(ports.next(Input.FrameArrived.class).frame()).isEqualTo(hello(ports.calledId));
      ports.caller.send(dialled.link(), Dialect.OURS, hello(ports.callerId));
      assertThat(ports.next(Input.FrameArrived.class).frame()).isEqualTo(hello(ports.callerId));

      assertThat(List.of(accepted.peer(), dialled.peer()))
          .containsExactly(ports.callerId, ports.calledId);
      assertThat(List.of(accepted.transport(), dialled.transport())).containsOnly(Transport.REST);
      assertThat(ports.asked).as("the ping does not reach the core").isEmpty();
    }
  }

  @Test
  void anotherKeyEndsTheDial() throws Exception {
    try (var ports = new TwoPorts(folder)) {
      ports.caller.dial(upgrade(ports, new PeerId("ab".repeat(32))));

      Input.DialFailed failed = ports.next(Input.DialFailed.class);

      assertThat(failed.transport()).isEqualTo(Transport.REST);
      assertThat(failed.failure().kind()).isEqualTo(Failure.Kind.IDENTITY);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "'connection: keep-alive, UPGRADE|upgrade: h2c, Sorcha-Link/1|', 101",
    "'', 200",
    "'Upgrade: sorcha-link/1|', 200",
    "'Connection: Upgrade|Upgrade: sorcha-link/2|', 200",
    "'Connection: Upgrade|Upgrade: websocket|', 200",
    "'Connection: Upgrade|Upgrade: sorcha-link/1|Content-Length: 2||{}', 200",
    "'Connection: Upgrade|Upgrade: sorcha-link/1|Expect: 100-continue|', 100"
  })
  void onlyARequestForThisProtocolIsUpgradedAlsoIfItComesByteByByte(String headers, int status)
      throws Exception {
    try (PeerPort port = pingablePort();
        Socket socket =
            RawHttp2.secured(folder.resolve("caller"), LimitedPort.at(port), "http/1.1")) {
      for (byte one : (PING + headers.replace("|", "\r\n") + "\r\n").getBytes(US_ASCII)) {
        socket.getOutputStream().write(one);
      }

      assertThat(firstLine(socket)).startsWith("HTTP/1.1 " + status);
    }
  }

  @Test
  void requestWithTooManyHeadersIsRefusedAsAnyOther() throws Exception {
    try (PeerPort port = pingablePort();
        Socket socket =
            RawHttp2.secured(folder.resolve("caller"), LimitedPort.at(port), "http/1.1")) {
      String padded = UPGRADE.replace("Host: hub", "Host: " + "h".repeat(9_000));
      socket.getOutputStream().write(padded.getBytes(US_ASCII));

      assertThat(firstLine(socket)).startsWith("HTTP/1.1 431");
    }
  }

  @Test
  void limitsOfHttp2ApplyFromTheFirstByteAfterTheRequest() throws Exception {
    try (PeerPort port = pingablePort();
        RawHttp2 flooding = upgraded(port, 500);
        RawHttp2 control = upgraded(port, 1)) {
      assertThat(flooding.isClosedWithin(Duration.ofSeconds(30))).isTrue();
      assertThat(port.abusiveConnections()).isEqualTo(1);
      assertThat(control.isClosedWithin(Duration.ofMillis(200))).isFalse();
    }
  }

  /** Sends the request, the preface and some empty settings in one piece. */
  private RawHttp2 upgraded(PeerPort port, int settings) throws Exception {
    var connection = new RawHttp2(folder.resolve("caller"), LimitedPort.at(port), "http/1.1");
    String frame = new String(RawHttp2.frameBytes(RawHttp2.SETTINGS, 0, 0, new byte[0]), US_ASCII);
    String preface = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
    connection.write((UPGRADE + preface + frame.repeat(settings)).getBytes(US_ASCII));
    return connection;
  }

  private PeerPort pingablePort() throws Exception {
    Response pong = new Response.Pong(new Request.Ping(), NetworkState.ONLINE);
    return LimitedPort.answering(folder.resolve("called"), _ -> Optional.of(pong));
  }

  private static String firstLine(Socket socket) throws Exception {
    return new BufferedReader(new InputStreamReader(socket.getInputStream(), US_ASCII)).readLine();
  }

  private static Effect.Dial upgrade(TwoPorts ports, PeerId expected) {
    return new Effect.Dial(ports.address(), Optional.of(expected), Transport.REST, true);
  }

  private static Frame hello(PeerId from) {
    return new Frame.Hello(
        new PeerInfo(from, "", 0, List.of(), new Capabilities(true, true, 0)), "test");
  }
}
