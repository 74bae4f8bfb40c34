package dev.sorcha.peer.net.peerport.carrier;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.base.config.FrontEndSettings;
import dev.sorcha.peer.base.config.FrontEndSettings.Header;
import dev.sorcha.peer.base.config.IpRange;
import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.net.peerport.limits.ConnectionLimiter;
import dev.sorcha.peer.net.peerport.limits.PortLimits;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Only a listed front end can name its clients, and each of them has its own limits. */
final class ConnectionAcceptorTest {

  private static final PortLimits LIMITS = PortLimits.forBodies(1 << 20);
  private static final String FRONT_END = "10.0.4.7";
  private static final String TLS = "\026hello";
  private static final String TLS_IN_A_FRAME = "\202\206\0\0\0\0" + TLS;
  private static final String VERSION_2 = "\r\n\r\n\0\r\nQUIT\n";

  private final ConnectionLimiter limiter = new ConnectionLimiter(LIMITS, () -> 0, false);
  private final List<EmbeddedChannel> channels = new ArrayList<>();
  private ConnectionAcceptor acceptor = new ConnectionAcceptor(FrontEnds.NONE, limiter);

  @AfterEach
  void closedConnectionsNoLongerCount() {
    channels.forEach(EmbeddedChannel::finishAndReleaseAll);
    assertThat(limiter.open()).isZero();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          X_FORWARDED_FOR | X-Forwarded-For: 192.0.2.1                      | 192.0.2.1
          X_FORWARDED_FOR | X-Forwarded-For: 10.9.9.9, 192.0.2.1:80,10.0.4.255 | 192.0.2.1
          X_FORWARDED_FOR | X-Forwarded-For: 10.9.9.9~X-Forwarded-For: 10.0.5.0 | 10.0.5.0
          X_FORWARDED_FOR | X-Forwarded-For: ::ffff:192.0.2.1               | 192.0.2.1
          X_FORWARDED_FOR | X-Forwarded-For: 2001:DB8:0::1                  | 2001:db8::1
          X_FORWARDED_FOR | X-Forwarded-For: 10.9.9.9, localhost            | ''
          X_FORWARDED_FOR | X-Forwarded-For: 10.9.9.9,                      | ''
          X_FORWARDED_FOR | X-Forwarded-For: 127.0.0.1                      | ''
          X_FORWARDED_FOR | X-Forwarded-For: 10.0.4.8                       | ''
          X_FORWARDED_FOR | Forwarded: for=192.0.2.1                        | ''
          FORWARDED       | Forwarded: proto=https;For="[2001:db8::1]:80"   | 2001:db8::1
          FORWARDED       | Forwarded: for="10.9.9.9, for=192.0.2.1         | 192.0.2.1
          FORWARDED       | Forwarded: for=10.9.9.9, for=_hidden            | ''
          FORWARDED       | Forwarded: host="a;for=10.9.9.9";for=192.0.2.1  | ''
          FORWARDED       | Forwarded: for=192.0.2.1;host="a,for=10.9.9.9"  | ''
          FORWARDED       | Forwarded: host="a,for=10.9.9.9;x=\\""          | ''
          FORWARDED       | X-Forwarded-For: 192.0.2.1                      | ''
          NONE            | X-Forwarded-For: 192.0.2.1                      | ''
          """)
  void peerIsTheLastHopBeforeTheListedFrontEnds(Header header, String lines, String peer) {
    trust(header);
    String request = upgrade(lines.replace("~", "\r\n"));

    assertThat(peerOf(connect(FRONT_END, request, TLS_IN_A_FRAME))).isEqualTo(peer);
    assertThat(peerOf(connect("10.0.5.7", request, TLS_IN_A_FRAME))).as("not listed").isEmpty();
  }

  static Stream<Arguments> proxyHeaders() {
    return Stream.of(
        Arguments.of(proxyLine("192.0.2.1"), "192.0.2.1"),
        Arguments.of("PROXY TCP6 2001:db8::1 2001:db8::2 4000 443\r\n", "2001:db8::1"),
        Arguments.of("PROXY TCP4 192.0.2.1 10.0.4.7 0 443\r\n", "192.0.2.1"),
        Arguments.of("PROXY TCP6 2001:db8::1 :: 0 0\r\n", "2001:db8::1"),
        Arguments.of("PROXY UNKNOWN\r\n", ""),
        Arguments.of(VERSION_2 + "\041\021\0\020\300\0\2\1\12\0\4\7\1\1\1\1\352\0\1x", "192.0.2.1"),
        Arguments.of(VERSION_2 + "\040\0\0\0", ""));
  }

  @ParameterizedTest(name = "{index}")
  @MethodSource("proxyHeaders")
  void proxyHeaderCountsOnlyFromAListedFrontEnd(String header, String peer) {
    trust(Header.PROXY_PROTOCOL);
    String forged = upgrade("X-Forwarded-For: 10.9.9.9");

    assertThat(peerOf(connect(FRONT_END, header + TLS))).isEqualTo(peer);
    assertThat(peerOf(connect(FRONT_END, header.substring(0, 3), header.substring(3), TLS)))
        .isEqualTo(peer);
    assertThat(peerOf(connect(FRONT_END, header + forged, TLS_IN_A_FRAME))).isEqualTo(peer);
    assertThat(responseOf(connect(FRONT_END, header + "GET / HTTP/1.0\r\n\r\n"))).contains(" 200 ");
    assertThat(connect(FRONT_END, header + header + TLS).isOpen()).as("two headers").isFalse();
    assertThat(connect("10.0.5.7", header + TLS).isOpen()).as("not listed").isFalse();
  }

  @Test
  void missingOrMalformedProxyHeaderClosesTheConnection() {
    trust(Header.PROXY_PROTOCOL);

    for (String bytes : List.of(TLS.repeat(30), proxyLine("nobody") + TLS, upgrade("A: b"))) {
      EmbeddedChannel channel = connect(FRONT_END, bytes);
      assertThat(channel.isOpen()).isFalse();
      assertThat(channel.inboundMessages()).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource({"NONE", "X_FORWARDED_FOR"})
  void addressOfAListedFrontEndIsNeverThatOfAPeer(Header header) {
    assertThat(peerOf(connect(FRONT_END, TLS))).as("control").isEqualTo(FRONT_END);
    trust(header);

    assertThat(peerOf(connect(FRONT_END, TLS))).isEmpty();
    assertThat(peerOf(connect("10.0.5.7", TLS))).isEqualTo("10.0.5.7");
  }

  @ParameterizedTest
  @CsvSource({
    "hub.example.org:443, ''",
    "21.1.1.1:443, ''",
    "21.1.1.1, 127.0.0.1",
    "10.0.0.1:443, 127.0.0.1",
    "localhost:443, 127.0.0.1",
    "wss://hub.example.org, 127.0.0.1",
    "'', 127.0.0.1"
  })
  void loopbackIsNoPeerAddressIfAnotherPublicPortIsAdvertised(String external, String peer) {
    NodeSettings hub =
        NodeSettings.defaults("hub", Path.of("hub")).with(it -> it.externalHost = external);
    acceptor = new ConnectionAcceptor(FrontEnds.of(hub), limiter);

    assertThat(peerOf(connect("127.0.0.1", TLS))).isEqualTo(peer);
  }

  @Test
  void loopbackIsNoPeerAddressIfAPublicHubListensOnlyThere() {
    NodeSettings hub =
        NodeSettings.defaults("hub", Path.of("hub"))
            .with(it -> {
              it.externalHost = "hub.example.org";
              it.listenHost = "127.0.0.1";
            });
    acceptor = new ConnectionAcceptor(FrontEnds.of(hub), limiter);

    assertThat(peerOf(connect("127.0.0.1", TLS))).isEmpty();
  }

  /** The control is a front end whose header is not trusted. */
  @ParameterizedTest
  @CsvSource({"X_FORWARDED_FOR, true", "PROXY_PROTOCOL, true", "NONE, false"})
  void oneClientUsesUpOnlyItsOwnLimits(Header header, boolean admitsOthers) {
    trust(header);
    Function<String, EmbeddedChannel> from =
        client ->
            header == Header.PROXY_PROTOCOL
                ? connect(FRONT_END, proxyLine(client) + TLS)
                : connect(FRONT_END, upgrade("X-Forwarded-For: " + client), TLS_IN_A_FRAME);
    for (int i = 0; i < LIMITS.connectionBurst(); i++) {
      from.apply("192.0.2.1").finishAndReleaseAll();
    }

    assertThat(from.apply("192.0.2.1").isOpen()).isFalse();
    assertThat(from.apply("192.0.2.2").isOpen()).isEqualTo(admitsOthers);
  }

  @Test
  void clientWithTooManyOpenConnectionsGets429() {
    trust(Header.X_FORWARDED_FOR);
    String request = upgrade("X-Forwarded-For: 192.0.2.1");
    for (int i = 0; i < LIMITS.connectionsPerAddress(); i++) {
      assertThat(responseOf(connect(FRONT_END, request))).contains(" 101 ");
    }

    assertThat(responseOf(connect(FRONT_END, request))).contains(" 429 ");
  }

  @Test
  void plainRequestsAndPortChecksDoNotUseUpTheRate() {
    for (int i = 0; i < LIMITS.connectionBurst(); i++) {
      connect(FRONT_END, "GET /peer HTTP/1.1\r\n\r\n");
      connect(FRONT_END).finishAndReleaseAll();
    }

    assertThat(connect(FRONT_END, TLS).isOpen()).isTrue();
  }

  private void trust(Header header) {
    List<IpRange> listed = List.of(IpRange.parse("10.0.4.0/24").orElseThrow());
    acceptor =
        new ConnectionAcceptor(new FrontEnds(new FrontEndSettings(listed, header), false), limiter);
  }

  private EmbeddedChannel connect(String source, String... packets) {
    EmbeddedChannel channel =
        new EmbeddedChannel() {
          @Override
          protected SocketAddress remoteAddress0() {
            return new InetSocketAddress(InetAddress.ofLiteral(source), 4_000);
          }
        };
    channels.add(channel);
    if (!acceptor.accept(channel)) {
      var _ = channel.close();
    }
    for (String packet : packets) {
      if (channel.isOpen()) {
        channel.writeInbound(Unpooled.copiedBuffer(packet, ISO_8859_1));
      }
    }
    return channel;
  }

  private static String upgrade(String headers) {
    return WebSocketAcceptorTest.UPGRADE.replace("Host: hub", "Host: hub\r\n" + headers);
  }

  private static String proxyLine(String client) {
    return "PROXY TCP4 " + client + " 10.0.4.7 4000 443\r\n";
  }

  private static String peerOf(EmbeddedChannel channel) {
    assertThat(WebSocketAcceptorTest.text(channel.readInbound())).isEqualTo(TLS);
    return ConnectionAcceptor.peerHost(channel);
  }

  private static String responseOf(EmbeddedChannel channel) {
    return WebSocketAcceptorTest.text(channel.readOutbound());
  }
}
