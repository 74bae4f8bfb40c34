package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import dev.sorcha.peer.core.boundary.Failure;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.link.LadderConfig;
import dev.sorcha.peer.core.model.BootstrapNode;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.Transport;
import dev.sorcha.peer.net.keys.NodeIdentity;
import dev.sorcha.peer.ports.Ports;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests every fallback between transports on real sockets: its reason, its time, and the later
 * upgrade.
 */
@Tag("system")
final class LadderIT {

  /** Looks for a better transport every second. */
  private static final LadderConfig QUICK =
      LadderConfig.DEFAULT.withClimbInterval(Duration.ofSeconds(1));

  @TempDir Path root;
  private Nodes nodes;
  private final List<LoneCaller> callers = new ArrayList<>();

  @BeforeEach
  void begin() {
    nodes = new Nodes(root);
  }

  @AfterEach
  void end() {
    callers.forEach(LoneCaller::close);
    nodes.close();
  }

  private PeerNode server(int port, Transport... served) throws StartException {
    return nodes.start(
        nodes
            .settings("server")
            .with(changes -> {
              changes.served = Set.of(served);
              changes.port = port;
            }));
  }

  private LoneCaller calls(LadderConfig ladder, PeerAddress at, Optional<PeerId> expected)
      throws Exception {
    LoneCaller caller =
        new LoneCaller(
            root.resolve("caller"), ladder, Optional.empty(), new BootstrapNode(at, expected));
    callers.add(caller);
    return caller;
  }

  private LoneCaller calls(LadderConfig ladder, PeerNode server) throws Exception {
    return calls(ladder, server.peerAddress(), Optional.of(server.id()));
  }

  @Test
  void fallsBackToCallsIfStreamsAreRefused() throws Exception {
    PeerNode server = server(0, Transport.GRPC, Transport.REST);
    LoneCaller caller = calls(LadderConfig.DEFAULT, server);

    NodeEvent.TransportChosen chosen = caller.awaitTransport(Transport.GRPC);
    assertThat(chosen.reason())
        .startsWith("stream refused: UNIMPLEMENTED")
        .contains("unary in use");
    assertThat(caller.age()).isLessThan(Duration.ofSeconds(30));
    assertThat(caller.pathTo(server.id())).isEqualTo("unary");
    assertThat(caller.dialled()).containsExactly(Transport.GRPC_STREAM, Transport.GRPC);
  }

  @Test
  void fallsBackToRestThenUpgradesToAStream() throws Exception {
    PeerNode server = server(0, Transport.REST);
    LoneCaller caller = calls(QUICK, server);

    NodeEvent.TransportChosen chosen = caller.awaitTransport(Transport.REST);
    assertThat(chosen.reason())
        .startsWith("stream refused: UNIMPLEMENTED")
        .contains("unary refused: UNIMPLEMENTED")
        .contains(
            "link over REST refused: UNIMPLEMENTED (no upgrade: HTTP/1.1 200 OK); REST in use");
    assertThat(caller.age()).isLessThan(Duration.ofSeconds(30));
    assertThat(caller.pathTo(server.id())).isEqualTo("rest");
    caller.awaitEvent(
        NodeEvent.TransportChosen.class, event -> event.reason().endsWith("REST stays in use"));

    server.close();
    PeerNode unblocked = server(server.peerAddress().port(), Transport.values());
    assertThat(unblocked.id()).isEqualTo(server.id());
    assertThat(caller.awaitTransport(Transport.GRPC_STREAM).nextTry()).isEmpty();
    await().atMost(Nodes.SOON).until(() -> caller.pathTo(server.id()).equals("stream out"));
  }

  @Test
  void http11ServerIsReachedByRestAtOnce() throws Exception {
    NodeIdentity identity = NodeIdentity.loadOrCreate(Files.createDirectories(root.resolve("web")));
    HttpsServer server = webServer(identity);
    try {
      LoneCaller caller =
          calls(
              LadderConfig.DEFAULT,
              new PeerAddress("127.0.0.1", server.getAddress().getPort()),
              Optional.of(identity.id()));

      NodeEvent.TransportChosen chosen = caller.awaitTransport(Transport.REST);
      assertThat(chosen.reason())
          .startsWith("stream refused: UNIMPLEMENTED (no HTTP/2 there); link over REST refused")
          .contains("; REST in use");
      assertThat(caller.age()).isLessThan(Duration.ofSeconds(30));
      assertThat(caller.dialled())
          .containsExactly(Transport.GRPC_STREAM, Transport.REST, Transport.REST);
    } finally {
      server.stop(0);
    }
  }

  /** Starts the JDK's HTTPS server: mutual TLS, no ALPN, and a ping route. */
  private static HttpsServer webServer(NodeIdentity identity) throws Exception {
    SSLContext context = LegacyRestPeer.tls(identity);
    HttpsServer server =
        HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 10);
    server.setHttpsConfigurator(
        new HttpsConfigurator(context) {
          @Override
          public void configure(HttpsParameters parameters) {
            SSLParameters tls = context.getDefaultSSLParameters();
            tls.setNeedClientAuth(true);
            parameters.setSSLParameters(tls);
          }
        });
    server.createContext(
        "/api/v1/peers/ping",
        exchange -> {
          byte[] pong = "{\"status\":\"ONLINE\"}".getBytes(StandardCharsets.UTF_8);
          exchange.getResponseHeaders().set("Content-Type", "application/json");
          exchange.sendResponseHeaders(200, pong.length);
          exchange.getResponseBody().write(pong);
          exchange.close();
        });
    server.start();
    return server;
  }

  @Test
  void silentServerIsGivenUpAfterTwoAttempts() throws Exception {
    try (ServerSocket silent = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
      LoneCaller caller =
          calls(
              LadderConfig.DEFAULT,
              new PeerAddress("127.0.0.1", silent.getLocalPort()),
              Optional.empty());

      NodeEvent.DialFailed failed = caller.awaitEvent(NodeEvent.DialFailed.class, event -> true);
      assertThat(failed.failure().kind()).isEqualTo(Failure.Kind.TIMED_OUT);
      assertThat(failed.failure().detail())
          .startsWith("stream timed out after")
          .contains("; link over REST timed out after");
      assertThat(caller.age()).isBetween(Duration.ofSeconds(10), Duration.ofSeconds(30));
      assertThat(caller.dialled()).startsWith(Transport.GRPC_STREAM, Transport.REST);
    }
  }

  @Test
  void branchThatNobodyCanDialKeepsExchangingIfStreamsBreakEarly() throws Exception {
    PeerAddress inside = new PeerAddress("127.0.0.1", Ports.unused());
    try (CuttingProxy proxy = new CuttingProxy(inside, Duration.ofSeconds(2))) {
      PeerNode hub =
          nodes.start(
              nodes
                  .settings("hub")
                  .with(changes -> {
                    changes.port = inside.port();
                    changes.externalHost = proxy.address().toString();
                  }));
      PeerNode branch =
          nodes.start(
              nodes
                  .settings("branch")
                  .with(changes -> {
                    changes.bootstrap =
                        List.of(new BootstrapNode(proxy.address(), Optional.of(hub.id())));
                    changes.served = Set.of();
                  }));
      await()
          .atMost(Nodes.SOON)
          .until(() ->
              Nodes.status(branch).peers().stream().anyMatch(it -> it.connection().isCutOften()));
      Transaction up = Nodes.transaction(100, 1);
      Transaction down = Nodes.transaction(100, 2);

      Nodes.submit(branch, up);
      Nodes.submit(hub, down);

      Nodes.awaitHeld(up, hub);
      Nodes.awaitHeld(down, branch);
    }
  }

  @Test
  void wrongCertificateCausesNoFallback() throws Exception {
    PeerNode server = server(0, Transport.values());
    LoneCaller caller =
        calls(LadderConfig.DEFAULT, server.peerAddress(), Optional.of(new PeerId("ab".repeat(32))));

    NodeEvent.DialFailed failed = caller.awaitEvent(NodeEvent.DialFailed.class, event -> true);
    assertThat(failed.failure().kind()).isEqualTo(Failure.Kind.IDENTITY);
    assertThat(failed.failure().detail()).contains("another key answered");
    assertThat(caller.age()).isLessThan(Duration.ofSeconds(30));
    assertThat(caller.dialled()).containsOnly(Transport.GRPC_STREAM);
  }
}
