package dev.sorcha.peer.net.peerport;

import static dev.sorcha.peer.net.peerport.ScriptedServer.readHead;
import static dev.sorcha.peer.net.peerport.ScriptedServer.relay;
import static dev.sorcha.peer.net.peerport.ScriptedServer.respond;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.model.NetworkState;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.net.keys.NodeIdentity;
import dev.sorcha.peer.net.peerport.ScriptedServer.Script;
import dev.sorcha.peer.net.peerport.carrier.Connector;
import dev.sorcha.peer.net.peerport.carrier.ProxyCarrier;
import dev.sorcha.peer.net.peerport.proxy.NameLookUps;
import dev.sorcha.peer.net.peerport.proxy.NoProxy;
import dev.sorcha.peer.net.peerport.proxy.WebProxy;
import dev.sorcha.peer.net.peerport.rest.RestCalls;
import dev.sorcha.peer.net.peerport.wiring.PeerPort;
import dev.sorcha.peer.ports.Ports;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A name works with every carrier if one of its addresses does. */
@Tag("system")
final class SeveralAddressesIT {

  private static final String BAD = "127.0.0.2";
  private static final String GOOD = "127.0.0.3";

  /** What the name stands for. */
  enum Server {
    PEER,
    WEB_SERVER,
    PROXY
  }

  enum Fault {
    REFUSES,
    CLOSES,
    BAD_GATEWAY,
    OTHER_KEY
  }

  @TempDir Path folder;
  private TwoPorts ports;
  private int port;
  private final List<AutoCloseable> opened = new ArrayList<>();
  private final List<String> upgrades = new CopyOnWriteArrayList<>();

  @BeforeEach
  void open() throws IOException {
    ports = new TwoPorts(folder);
    ports.caller.start();
    port = Ports.unused();
    opened.add(ports);
  }

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable part : opened.reversed()) {
      part.close();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "PEER, REFUSES",
    "PEER, CLOSES",
    "PEER, OTHER_KEY",
    "WEB_SERVER, REFUSES",
    "WEB_SERVER, BAD_GATEWAY",
    "WEB_SERVER, OTHER_KEY",
    "PROXY, REFUSES",
    "PROXY, CLOSES",
    "PROXY, BAD_GATEWAY",
    "PROXY, OTHER_KEY"
  })
  void oneDialPassesAnAddressThatFailsAlone(Server server, Fault fault) throws Exception {
    listen(GOOD, leadingTo(server, ports.called));
    switch (fault) {
      case REFUSES -> holdWithoutListening();
      case CLOSES -> listen(BAD, _ -> {});
      case OTHER_KEY -> listen(BAD, leadingTo(server, ports.caller));
      case BAD_GATEWAY -> listen(BAD, responding(server, "502 Bad Gateway"));
    }

    assertThat(dial(server, connector(server, BAD))).isInstanceOf(Input.DialFailed.class);
    assertThat(dial(server, connector(server, BAD, GOOD))).isInstanceOf(Input.DialAnswered.class);
    assertThatThrownBy(
            () -> ports.members(connector(server, BAD, GOOD), address(server)).join("secret", ""))
        .hasMessageContaining("does not issue certificates");
  }

  @ParameterizedTest
  @EnumSource
  void passesASilentAddressAndClosesItsConnection(Server server) throws Exception {
    ScriptedServer silent = listen(BAD, client -> client.getInputStream().readAllBytes());
    listen(GOOD, leadingTo(server, ports.called));

    assertThat(dial(server, connector(server, BAD, GOOD))).isInstanceOf(Input.DialAnswered.class);

    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> silent.accepted.get() > 0 && silent.open.isEmpty());
  }

  @Test
  void silentAddressDoesNotHideTheResponseOfAnother() throws Exception {
    listen(BAD, client -> client.getInputStream().readAllBytes());
    listen(GOOD, responding(Server.PROXY, "407 No"));

    assertThat(dial(Server.PROXY, connector(Server.PROXY, BAD, GOOD)).toString())
        .contains("the proxy requires a user name and password");
  }

  @Test
  void asksASocksProxyForEachAddressOfThePeer() throws Exception {
    listen(
        GOOD,
        client -> {
          byte[] request = client.getInputStream().readNBytes(9);
          boolean isGood =
              InetAddress.getByAddress(Arrays.copyOfRange(request, 4, 8))
                  .getHostAddress()
                  .equals(GOOD);
          client
              .getOutputStream()
              .write(new byte[] {0, (byte) (isGood ? 90 : 91), 0, 0, 0, 0, 0, 0});
          if (isGood) {
            relay(client, "", ports.called.port());
          }
        });

    assertThat(dial(Server.PEER, proxied(WebProxy.Kind.SOCKS4, GOOD, names(BAD))))
        .isInstanceOf(Input.DialFailed.class);
    assertThat(dial(Server.PEER, proxied(WebProxy.Kind.SOCKS4, GOOD, names(BAD, GOOD))))
        .isInstanceOf(Input.DialAnswered.class);
  }

  @Test
  void upgradeHasAUserAgent() throws Exception {
    listen(GOOD, leadingTo(Server.WEB_SERVER, ports.called));

    dial(Server.WEB_SERVER, connector(Server.WEB_SERVER, GOOD));

    assertThat(upgrades.getFirst()).containsIgnoringCase("\r\nuser-agent: sorcha-peer\r\n");
  }

  private Input dial(Server server, Connector connector) {
    RestCalls calls = ports.rest(connector);
    opened.add(calls::close);
    calls.dial(address(server), Optional.of(ports.calledId));
    return await()
        .atMost(Duration.ofMinutes(1))
        .pollInterval(Duration.ofMillis(10))
        .until(
            () -> {
              TwoPorts.Asked ping = ports.asked.poll();
              if (ping != null) {
                ping.answer().complete(new Response.Pong(new Request.Ping(), NetworkState.ONLINE));
              }
              return ports.outcomes.poll();
            },
            it -> it instanceof Input.DialAnswered || it instanceof Input.DialFailed);
  }

  private PeerAddress address(Server server) {
    return new PeerAddress("hub.test", port, server == Server.WEB_SERVER ? "/peer" : "");
  }

  private Connector connector(Server server, String... addresses) {
    return server == Server.PROXY
        ? proxied(WebProxy.Kind.HTTP, "proxy.test", names(addresses))
        : Connector.of(Sockets::dialling, Optional.empty(), names(addresses));
  }

  private Connector proxied(WebProxy.Kind kind, String host, NameLookUps names) {
    WebProxy proxy = new WebProxy(kind, host, port, "", "", NoProxy.NONE);
    return new Connector(
        Sockets::dialling, List.of(new ProxyCarrier(proxy, Sockets::dialling, names)));
  }

  private static NameLookUps names(String... addresses) {
    return new NameLookUps(
        _ -> Arrays.stream(addresses).map(InetAddress::ofLiteral).toArray(InetAddress[]::new));
  }

  private ScriptedServer listen(String host, Script script) throws IOException {
    ScriptedServer server = new ScriptedServer(host, port, script);
    opened.add(server);
    return server;
  }

  private void holdWithoutListening() throws IOException {
    Socket held = new Socket();
    opened.add(held);
    held.bind(new InetSocketAddress(InetAddress.ofLiteral(BAD), port));
  }

  private Script leadingTo(Server server, PeerPort peer) throws IOException {
    return switch (server) {
      case PEER -> client -> relay(client, "", peer.port());
      case WEB_SERVER ->
          inTls(client -> {
            String upgrade = readHead(client);
            upgrades.add(upgrade);
            relay(client, upgrade, peer.port());
          });
      case PROXY ->
          client -> {
            responding(server, "200 OK").serve(client);
            relay(client, "", peer.port());
          };
    };
  }

  private Script responding(Server server, String status) throws IOException {
    Script script =
        client -> {
          readHead(client);
          respond(client, status);
        };
    return server == Server.WEB_SERVER ? inTls(script) : script;
  }

  private Script inTls(Script script) throws IOException {
    NodeIdentity identity = NodeIdentity.loadOrCreate(folder);
    var tls =
        (JdkSslContext)
            SslContextBuilder.forServer(identity.key(), identity.certificate())
                .sslProvider(SslProvider.JDK)
                .build();
    return client ->
        script.serve(tls.context().getSocketFactory().createSocket(client, null, true));
  }
}
