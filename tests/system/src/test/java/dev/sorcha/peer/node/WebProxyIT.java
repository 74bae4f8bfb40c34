package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.link.LadderConfig;
import dev.sorcha.peer.core.model.BootstrapNode;
import dev.sorcha.peer.core.model.Transport;
import dev.sorcha.peer.net.peerport.TestOptions;
import dev.sorcha.peer.net.peerport.proxy.NoProxy;
import dev.sorcha.peer.net.peerport.proxy.WebProxy;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that a node reaches peers through a proxy. */
@Tag("system")
final class WebProxyIT {

  @TempDir Path root;
  @AutoClose private Nodes nodes;

  @BeforeEach
  void begin() {
    nodes = new Nodes(root);
  }

  @Test
  void connectsThroughAnHttpProxy() throws Exception {
    PeerNode server =
        nodes.start(
            nodes.settings("alder").with(changes -> changes.served = Set.of(Transport.REST)));
    try (ConnectProxy proxy = new ConnectProxy();
        LoneCaller caller =
            new LoneCaller(
                root.resolve("caller"),
                LadderConfig.DEFAULT,
                Optional.of(TestOptions.proxyAt(proxy.port())),
                new BootstrapNode(server.peerAddress(), Optional.of(server.id())))) {
      caller.awaitTransport(Transport.REST);

      assertThat(proxy.asked()).contains("CONNECT " + server.peerAddress() + " HTTP/1.1");
      assertThat(caller.pathTo(server.id())).isEqualTo("rest");
    }
  }

  @Test
  void opensAStreamThroughAnHttpProxy() throws Exception {
    PeerNode server = nodes.start(nodes.settings("alder"));
    try (ConnectProxy proxy = new ConnectProxy();
        LoneCaller caller = callerOf(server, proxy.port())) {
      caller.awaitEvent(NodeEvent.PeerUp.class, _ -> true);

      assertThat(caller.pathTo(server.id())).startsWith("stream");

      assertThat(proxy.asked()).contains("CONNECT " + server.peerAddress() + " HTTP/1.1");
    }
  }

  @Test
  void opensAStreamDirectlyIfTheProxyIsDown() throws Exception {
    PeerNode server = nodes.start(nodes.settings("alder"));
    ConnectProxy proxy = new ConnectProxy();
    proxy.close();
    try (LoneCaller caller = callerOf(server, proxy.port())) {
      caller.awaitEvent(NodeEvent.PeerUp.class, _ -> true);

      assertThat(caller.pathTo(server.id())).startsWith("stream");
    }
  }

  private LoneCaller callerOf(PeerNode server, int proxyPort) throws Exception {
    return new LoneCaller(
        root.resolve("caller"),
        LadderConfig.DEFAULT,
        Optional.of(TestOptions.proxyAt(proxyPort)),
        new BootstrapNode(server.peerAddress(), Optional.of(server.id())));
  }

  @ParameterizedTest
  @EnumSource(names = {"SOCKS4", "SOCKS4A", "SOCKS5", "SOCKS5H"})
  void connectsThroughASocksProxy(WebProxy.Kind kind) throws Exception {
    PeerNode server =
        nodes.start(
            nodes.settings("alder").with(changes -> changes.served = Set.of(Transport.REST)));
    try (SocksProxy proxy = new SocksProxy();
        LoneCaller caller =
            new LoneCaller(
                root.resolve("caller"),
                LadderConfig.DEFAULT,
                Optional.of(new WebProxy(kind, "127.0.0.1", proxy.port(), "", "", NoProxy.NONE)),
                new BootstrapNode(server.peerAddress(), Optional.of(server.id())))) {
      caller.awaitTransport(Transport.REST);

      assertThat(proxy.asked()).contains(server.peerAddress().toString());
    }
  }
}
