package dev.sorcha.peer.net.peerport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.net.peerport.limits.PortLimits;
import dev.sorcha.peer.net.peerport.wiring.LimitedPort;
import dev.sorcha.peer.net.peerport.wiring.PeerPort;
import dev.sorcha.peer.node.PeerNode;
import dev.sorcha.peer.node.StartupLog;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Attacks on the peer port below gRPC by a client with a certificate (threats U2 to U6). The
 * connection must end within a second of crossing a limit, a slow one at its deadline. Controls
 * repeat the attack on a port without that limit.
 */
@Tag("system")
final class HttpAttackIT {

  /** One second, and a margin for a busy machine. Without a limit it would take at least 27 s. */
  private static final Duration SOON = Duration.ofSeconds(5);

  private static final Duration A_WHILE = Duration.ofMillis(1_500);
  private static final String PING = "/sorcha.peer.discovery.PeerDiscovery/Ping";

  @TempDir Path root;
  @AutoClose private PeerNode node;

  @BeforeEach
  void begin() throws Exception {
    node =
        PeerNode.start(
            NodeSettings.defaults("alder", root.resolve("alder"))
                .with(changes -> {
                  changes.listenHost = "127.0.0.1";
                  changes.anyPorts();
                  changes.localListeners = false;
                }),
            StartupLog.SILENT);
  }

  private RawHttp2 attacker(PeerAddress at) throws Exception {
    return new RawHttp2(root.resolve("attacker"), at, "h2");
  }

  /** Continues the attack until the connection is closed, and checks how long that took. */
  private static void assertEnds(RawHttp2 attacker, byte[] crossing, byte[] further)
      throws Exception {
    attacker.write(crossing);
    long crossed = System.nanoTime();
    while (attacker.write(further)
        && System.nanoTime() - crossed < Duration.ofSeconds(20).toNanos()) {
      if (attacker.isClosedWithin(Duration.ofMillis(1))) {
        break;
      }
    }
    assertThat(attacker.isClosedWithin(SOON)).isTrue();
    assertThat(Duration.ofNanos(attacker.closedAt() - crossed)).isLessThan(SOON);
  }

  private static byte[] times(int count, Function<Integer, byte[]> frames) {
    ByteBuffer all = ByteBuffer.allocate(1 << 20);
    for (int i = 0; i < count; i++) {
      all.put(frames.apply(i));
    }
    byte[] written = new byte[all.position()];
    all.flip().get(written);
    return written;
  }

  private static byte[] reset(int number) {
    return call(number, RawHttp2.RST_STREAM, new byte[] {0, 0, 0, 8});
  }

  /** Updates the window by nothing, for which the node must reset the call. */
  private static byte[] provocation(int number) {
    return call(number, RawHttp2.WINDOW_UPDATE, new byte[4]);
  }

  /** A call, and another frame on its stream. */
  private static byte[] call(int number, int type, byte[] content) {
    int stream = 2 * number + 1;
    ByteBuffer both = ByteBuffer.allocate(512);
    both.put(
        RawHttp2.frameBytes(RawHttp2.HEADERS, RawHttp2.END_HEADERS, stream, RawHttp2.call(PING)));
    both.put(RawHttp2.frameBytes(type, 0, stream, content));
    byte[] written = new byte[both.position()];
    both.flip().get(written);
    return written;
  }

  private static byte[] ping(int number) {
    return RawHttp2.frameBytes(RawHttp2.PING, 0, 0, new byte[8]);
  }

  private static byte[] settings(int number) {
    return RawHttp2.frameBytes(RawHttp2.SETTINGS, 0, 0, new byte[0]);
  }

  private static byte[] emptyData(int number) {
    return RawHttp2.frameBytes(RawHttp2.DATA, 0, 1, new byte[0]);
  }

  private static byte[] singleByte(int number) {
    return RawHttp2.frameBytes(RawHttp2.DATA, 0, 1, new byte[1]);
  }

  private static byte[] continuation(int number) {
    return RawHttp2.frameBytes(RawHttp2.CONTINUATION, 0, 1, new byte[0]);
  }

  @Test
  void rapidResetsEndTheConnection() throws Exception {
    try (RawHttp2 attacker = attacker(node.peerAddress())) {
      assertEnds(attacker, times(202, HttpAttackIT::reset), reset(300));
    }
    assertThat(node.abusiveConnections()).isEqualTo(1);
  }

  @Test
  void provokedResetsEndTheConnection() throws Exception {
    try (RawHttp2 attacker = attacker(node.peerAddress())) {
      assertEnds(attacker, times(202, HttpAttackIT::provocation), provocation(300));
    }
    assertThat(node.abusiveConnections()).isEqualTo(1);
  }

  @Test
  void endlessSettingsEndTheConnection() throws Exception {
    try (RawHttp2 attacker = attacker(node.peerAddress())) {
      assertEnds(attacker, times(500, HttpAttackIT::settings), settings(0));
    }
    assertThat(node.abusiveConnections()).isEqualTo(1);
  }

  @Test
  void endlessPingsEndTheConnection() throws Exception {
    try (RawHttp2 attacker = attacker(node.peerAddress())) {
      assertEnds(attacker, times(500, HttpAttackIT::ping), ping(0));
    }
    assertThat(node.abusiveConnections()).isEqualTo(1);
  }

  @Test
  void endlessEmptyDataEndsTheConnection() throws Exception {
    try (RawHttp2 attacker = attacker(node.peerAddress())) {
      attacker.frame(RawHttp2.HEADERS, RawHttp2.END_HEADERS, 1, RawHttp2.call(PING));
      assertEnds(attacker, times(500, HttpAttackIT::emptyData), emptyData(0));
    }
  }

  /** Each part of an incomplete message takes a few hundred bytes of memory. */
  @ParameterizedTest
  @CsvSource({"1000000, true", "33000000, false"})
  void messageInSingleBytesCountsWithTheMemoryOfItsParts(long heldBytes, boolean ends)
      throws Exception {
    PortLimits limits = PortLimits.forBodies(1 << 20).withHeldBytes(heldBytes);
    try (PeerPort port =
            LimitedPort.open(root.resolve("birch"), limits, input -> Optional.empty());
        RawHttp2 attacker = attacker(LimitedPort.at(port))) {
      attacker.frame(
          RawHttp2.HEADERS,
          RawHttp2.END_HEADERS,
          1,
          RawHttp2.call("/sorcha.peer.communication.PeerCommunication/SendMessage"));
      byte[] head = ByteBuffer.allocate(5).put((byte) 0).putInt(1 << 20).array();
      attacker.frame(RawHttp2.DATA, 0, 1, head);

      attacker.write(times(20_000, HttpAttackIT::singleByte));

      assertThat(attacker.isClosedWithin(ends ? SOON : A_WHILE)).isEqualTo(ends);
    }
  }

  @Test
  void endlessHeaderPartsEndTheConnection() throws Exception {
    try (RawHttp2 attacker = attacker(node.peerAddress())) {
      attacker.frame(RawHttp2.HEADERS, 0, 1, RawHttp2.call(PING));
      assertEnds(attacker, times(100, HttpAttackIT::continuation), continuation(0));
    }
  }

  @Test
  void servesOthersDuringAnAttack() throws Exception {
    try (RawHttp2 attacker = attacker(node.peerAddress());
        RawHttp2 other = new RawHttp2(root.resolve("other"), node.peerAddress(), "h2")) {
      assertEnds(attacker, times(500, HttpAttackIT::settings), settings(0));
      long before = other.received();
      other.frame(RawHttp2.PING, 0, 0, new byte[8]);
      await().atMost(SOON).until(() -> other.received() > before);
      assertThat(other.isClosedWithin(Duration.ofMillis(300))).isFalse();
    }
  }

  // Opens a port with a short deadline, or a control without limits.

  private PeerPort port(String name, int requestSeconds, int burst) throws Exception {
    PortLimits usual = PortLimits.forBodies(1 << 20);
    PortLimits limits =
        burst == 0
            ? usual
            : usual
                .withResetsPerWindow(Integer.MAX_VALUE)
                .withControlBurst(burst)
                .withPingSeconds(0);
    return LimitedPort.open(
        root.resolve(name), limits.withRequestSeconds(requestSeconds), input -> Optional.empty());
  }

  @Test
  void floodsContinueWithoutLimits() throws Exception {
    try (PeerPort open = port("birch", 60, 1_000_000)) {
      try (RawHttp2 attacker = attacker(LimitedPort.at(open))) {
        attacker.write(times(500, HttpAttackIT::settings));
        attacker.write(times(500, HttpAttackIT::ping));
        attacker.write(times(400, HttpAttackIT::reset));
        attacker.write(times(400, number -> provocation(400 + number)));
        assertThat(attacker.isClosedWithin(A_WHILE)).isFalse();
      }
      try (RawHttp2 attacker = attacker(LimitedPort.at(open))) {
        attacker.frame(RawHttp2.HEADERS, RawHttp2.END_HEADERS, 1, RawHttp2.call(PING));
        attacker.write(times(500, HttpAttackIT::emptyData));
        assertThat(attacker.isClosedWithin(A_WHILE)).isFalse();
      }
    }
  }

  /** Netty has a limit of its own that cannot be changed, so the control sends fewer parts. */
  @Test
  void acceptsHeadersInAFewParts() throws Exception {
    try (RawHttp2 attacker = attacker(node.peerAddress())) {
      attacker.frame(RawHttp2.HEADERS, 0, 1, RawHttp2.call(PING));
      attacker.write(times(10, HttpAttackIT::continuation));
      assertThat(attacker.isClosedWithin(A_WHILE)).isFalse();
    }
  }

  @Test
  void unfinishedPlainRequestEndsAtTheHandshakeDeadline() throws Exception {
    PortLimits limits = PortLimits.forBodies(1 << 20).withHandshakeSeconds(1);
    try (PeerPort port =
            LimitedPort.open(root.resolve("birch"), limits, input -> Optional.empty());
        Socket attacker = new Socket(InetAddress.getLoopbackAddress(), port.port())) {
      attacker.setSoTimeout(30_000);

      attacker.getOutputStream().write("GET / HTTP/1.1\r\n".getBytes(StandardCharsets.US_ASCII));

      assertThat(attacker.getInputStream().readAllBytes()).asString().doesNotContain(" 200 ");
    }
  }

  @Test
  void slowHeadersEndAtTheirDeadline() throws Exception {
    try (PeerPort port = port("birch", 1, 0);
        PeerPort patient = port("cedar", 60, 0);
        RawHttp2 attacker = attacker(LimitedPort.at(port));
        RawHttp2 control = attacker(LimitedPort.at(patient))) {
      byte[] begun = {0, 0, 100, RawHttp2.HEADERS, 0, 0, 0, 0, 1, 0};
      attacker.write(begun);
      control.write(begun);
      long since = System.nanoTime();
      for (int i = 0; i < 30 && !attacker.isClosedWithin(Duration.ofMillis(100)); i++) {
        attacker.write(new byte[] {0});
        control.write(new byte[] {0});
      }
      assertThat(attacker.isClosedWithin(SOON)).isTrue();
      assertThat(Duration.ofNanos(attacker.closedAt() - since)).isLessThan(SOON);
      assertThat(control.isClosedWithin(Duration.ofMillis(300))).isFalse();
    }
  }

  @Test
  void slowGrpcRequestEndsAtItsDeadline() throws Exception {
    try (PeerPort port = port("birch", 1, 0);
        PeerPort patient = port("cedar", 60, 0);
        RawHttp2 attacker = attacker(LimitedPort.at(port));
        RawHttp2 control = attacker(LimitedPort.at(patient))) {
      for (RawHttp2 each : new RawHttp2[] {attacker, control}) {
        each.frame(RawHttp2.HEADERS, RawHttp2.END_HEADERS, 1, RawHttp2.call(PING));
        each.frame(RawHttp2.DATA, 0, 1, new byte[] {0, 0, 0, 0, 100});
      }
      // Both receive the same bytes until the node reports the deadline to one of them.
      for (int i = 0; i < 20 || (i < 300 && attacker.received() <= control.received()); i++) {
        Thread.sleep(100);
        attacker.frame(RawHttp2.DATA, 0, 1, new byte[] {1});
        control.frame(RawHttp2.DATA, 0, 1, new byte[] {1});
      }
      assertThat(attacker.received()).as("told that it is over").isGreaterThan(control.received());
    }
  }

  @Test
  void slowRestRequestEndsAtItsDeadline() throws Exception {
    try (PeerPort port = port("birch", 1, 0);
        PeerPort patient = port("cedar", 60, 0);
        RawHttp2 attacker =
            new RawHttp2(root.resolve("attacker"), LimitedPort.at(port), "http/1.1");
        RawHttp2 control =
            new RawHttp2(root.resolve("attacker"), LimitedPort.at(patient), "http/1.1")) {
      byte[] begun =
          "POST /api/v1/transactions/notify HTTP/1.1\r\nContent-Length: 1000\r\n\r\n{"
              .getBytes(StandardCharsets.US_ASCII);
      attacker.write(begun);
      control.write(begun);
      long since = System.nanoTime();
      for (int i = 0; i < 30 && !attacker.isClosedWithin(Duration.ofMillis(100)); i++) {
        attacker.write(new byte[] {' '});
        control.write(new byte[] {' '});
      }
      assertThat(attacker.isClosedWithin(SOON)).isTrue();
      assertThat(Duration.ofNanos(attacker.closedAt() - since)).isLessThan(SOON);
      assertThat(control.isClosedWithin(Duration.ofMillis(300))).isFalse();
    }
  }
}
