package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.base.config.AddressSettings;
import dev.sorcha.peer.base.config.FrontEndSettings;
import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.link.LadderConfig;
import dev.sorcha.peer.core.model.BootstrapNode;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.Transport;
import dev.sorcha.peer.net.network.Invitation;
import dev.sorcha.peer.net.peerport.TestOptions;
import dev.sorcha.peer.net.peerport.proxy.NoProxy;
import dev.sorcha.peer.net.peerport.proxy.WebProxy;
import dev.sorcha.peer.node.enrollment.Networks;
import dev.sorcha.peer.ports.Ports;
import dev.sorcha.peer.support.ApiClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

/**
 * Nodes reach each other through tinyproxy, Squid, nginx and HAProxy, configured as in the manual.
 */
@Tag("system")
final class ProxiesIT {

  @TempDir Path root;
  @AutoClose private Nodes nodes;

  /** The port of the server in front of the hub. */
  private int front;

  @BeforeEach
  void begin() throws IOException {
    nodes = new Nodes(root);
    front = Ports.unused();
  }

  @Test
  void membersJoinAndExchangeTransactionsThroughNginx() throws Exception {
    PeerAddress url = PeerAddress.parse("wss://localhost:" + front + "/peer");
    PeerNode hub = found(url);
    try (FrontServer _ = FrontServer.nginx(root, front, hub.peerAddress().port())) {
      assertThat(Invitation.parse(invite(root, hub, "{\"name\":\"other\"}")).addresses())
          .startsWith(url);
      PeerNode branch = nodes.start(join(hub, "branch", url.toString()));
      Nodes.awaitReachable(1, hub, branch);

      Transaction up = Nodes.transaction(3 << 20, 1);
      Transaction down = Nodes.transaction(900 << 10, 2);
      Nodes.submit(branch, up);
      Nodes.submit(hub, down);

      Nodes.awaitHeld(up, hub);
      Nodes.awaitHeld(down, branch);
      assertThat(addressOf(hub, branch)).contains(url);
      assertThat(nodes.read(branch, "address")).contains("a stream in a WebSocket");
      assertThat(addressOf(branch, hub)).as("nginx's address is not the branch's").isEmpty();
    }
  }

  @Test
  void errorNamesTheResponseOfTheWebServer() throws Exception {
    PeerNode hub = found(PeerAddress.parse("wss://localhost:" + front + "/peer"));
    try (FrontServer _ = FrontServer.nginx(root, front, hub.peerAddress().port())) {
      assertThatThrownBy(() -> join(hub, "branch", "wss://localhost:" + front + "/wrong"))
          .hasMessageContaining("HTTP 404");
    }
  }

  @Test
  void haproxyRoutesByTheDialledName() throws Exception {
    PeerAddress name = new PeerAddress("localhost", front);
    PeerNode hub = found(name);
    try (FrontServer _ = FrontServer.haproxy(root, front, hub.peerAddress().port(), "")) {
      assertThatThrownBy(() -> join(hub, "nameless", "127.0.0.1:" + front))
          .isInstanceOf(IOException.class);

      PeerNode branch = nodes.start(join(hub, "branch", name.toString()));

      await().atMost(Nodes.SOON).until(() -> addressOf(hub, branch).equals(Optional.of(name)));
    }
  }

  /** In the control, the hub takes HAProxy's address for the peer's. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void peerBehindAListedBalancerCannotReportALocalAddress(boolean isListed) throws Exception {
    PeerNode hub =
        nodes.start(
            nodes
                .settings("hub")
                .with(changes ->
                    changes.address =
                        isListed
                            ? FrontServer.trusted(FrontEndSettings.Header.NONE)
                            : AddressSettings.NOBODY));
    try (FrontServer _ = FrontServer.haproxy(root, front, hub.peerAddress().port(), "");
        RefusingPort service = new RefusingPort()) {
      PeerAddress local = new PeerAddress("127.0.0.1", service.number());

      PeerNode stranger =
          nodes.start(
              nodes
                  .settings("stranger")
                  .with(changes -> {
                    changes.externalHost = local.toString();
                    changes.bootstrap = List.of(BootstrapNode.parse("localhost:" + front));
                  }));
      Nodes.awaitReachable(1, hub);

      assertThat(addressOf(stranger, hub))
          .isEqualTo(isListed ? Optional.empty() : Optional.of(local));
    }
  }

  @ParameterizedTest
  @CsvSource({"GRPC_STREAM, stream out", "REST, rest"})
  void linkCrossesTinyproxyAndNginx(Transport transport, String path) throws Exception {
    PeerNode hub = nodes.start("hub");
    int port = Ports.unused();
    WebProxy proxy =
        new WebProxy(WebProxy.Kind.HTTP, "127.0.0.1", port, "office", "PASSWORD", NoProxy.NONE);
    try (FrontServer _ = FrontServer.nginx(root, front, hub.peerAddress().port());
        FrontServer tinyproxy = FrontServer.tinyproxy(root, port, front);
        LoneCaller caller =
            new LoneCaller(
                root.resolve("caller"),
                LadderConfig.DEFAULT.withPreferred(transport),
                Optional.of(proxy),
                BootstrapNode.parse(hub.id().hex() + "@wss://127.0.0.1:" + front + "/peer"))) {
      caller.awaitEvent(NodeEvent.PeerUp.class, _ -> true);

      assertThat(caller.pathTo(hub.id())).isEqualTo(path);
      assertThat(tinyproxy.log()).contains("Established connection to host \"127.0.0.1\"");
    }
  }

  @Test
  void linkCrossesAProxyThatInspectsTls() throws Exception {
    PeerNode hub = nodes.start("hub");
    int port = Ports.unused();
    WebProxy proxy = TestOptions.proxyAt(port);
    try (FrontServer _ =
            FrontServer.nginx(root, front, hub.peerAddress().port(), FrontServer.SQUID_ADDRESS);
        FrontServer squid = FrontServer.inspectingSquid(root, port, front);
        LoneCaller caller =
            new LoneCaller(
                root.resolve("caller"),
                LadderConfig.DEFAULT,
                Optional.of(proxy),
                BootstrapNode.parse(hub.id().hex() + "@wss://127.0.0.1:" + front + "/peer"))) {
      caller.awaitEvent(NodeEvent.PeerUp.class, _ -> true);

      assertThat(caller.pathTo(hub.id())).isEqualTo("stream out");
      assertThat(squid.log()).as("Squid has read the outer TLS").contains("GET /peer HTTP/1.1");
    }
  }

  private PeerNode found(PeerAddress advertised) throws IOException, StartException {
    Networks.create(root.resolve("hub"), "acme", "hub", List.of(), false, "", Duration.ofDays(1));
    return nodes.start(
        nodes
            .settings("hub")
            .with(changes -> {
              changes.localListeners = true;
              changes.externalHost = advertised.toString();
            }));
  }

  /** Joins with an invitation that names only this address. */
  private NodeSettings join(PeerNode hub, String name, String address)
      throws IOException, InterruptedException {
    NodeSettings settings = nodes.settings(name).with(changes -> changes.localListeners = true);
    String terms = "{\"name\":\"%s\",\"addresses\":[\"%s\"]}".formatted(name, address);
    Networks.tryToJoin(settings.dataDir(), settings.security(), invite(root, hub, terms));
    return settings;
  }

  static String invite(Path root, PeerNode hub, String terms)
      throws IOException, InterruptedException {
    ApiClient api = ApiClient.ofNode(hub.api().orElseThrow(), root.resolve("hub"));
    String response = api.post("/network/invitations", terms).body();
    return JsonMapper.shared().readTree(response).required("invitation").asString();
  }

  private static Optional<PeerAddress> addressOf(PeerNode peer, PeerNode at) {
    return Nodes.status(at).peers().stream()
        .filter(row -> row.info().id().equals(peer.id()))
        .flatMap(row -> row.info().address().stream())
        .findFirst();
  }
}
