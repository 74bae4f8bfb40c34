package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.app.cli.CommandRun;
import dev.sorcha.peer.base.config.FrontEndSettings.Header;
import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.core.link.LadderConfig;
import dev.sorcha.peer.core.model.BootstrapNode;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.net.peerport.proxy.NoProxy;
import dev.sorcha.peer.net.peerport.proxy.WebProxy;
import dev.sorcha.peer.node.EmulatedLine.Speed;
import dev.sorcha.peer.node.enrollment.Networks;
import dev.sorcha.peer.ports.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Every carrier links on every line, through real nginx and HAProxy. All rows of the table run at
 * once, because they mostly wait for their lines.
 */
@Tag("system")
final class CarriersOnLinesIT {

  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final int BODY_BYTES = 8_000;

  /** The server between the line and the hub. */
  private enum Front {
    NONE(Header.NONE, false),
    NGINX_WEBSOCKET(Header.X_FORWARDED_FOR, true),
    HAPROXY_WEBSOCKET(Header.X_FORWARDED_FOR, true),
    HAPROXY_PROXY_V1(Header.PROXY_PROTOCOL, false),
    HAPROXY_PROXY_V2(Header.PROXY_PROTOCOL, false);

    final Header header;
    final boolean isWebServer;

    Front(Header header, boolean isWebServer) {
      this.header = header;
      this.isWebServer = isWebServer;
    }

    PeerAddress at(int port) {
      return new PeerAddress("localhost", port, isWebServer ? "/peer" : "");
    }
  }

  @TempDir Path root;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<AutoCloseable> opened = new CopyOnWriteArrayList<>();

  @AfterEach
  void close() throws Exception {
    threads.close();
    for (AutoCloseable part : opened.reversed()) {
      part.close();
    }
  }

  @TestFactory
  List<DynamicTest> everyCarrierLinksOnEveryLine() throws Exception {
    Map<String, Callable<?>> rows = new LinkedHashMap<>();
    for (Speed speed : Speed.values()) {
      for (Front front : Front.values()) {
        rows.put(speed + ", " + front, new Site(front).member(speed));
      }
      for (Front front : List.of(Front.NONE, Front.NGINX_WEBSOCKET, Front.HAPROXY_PROXY_V2)) {
        rows.put(
            speed + ", CONNECT, " + front,
            new Site(front).callerBehindProxy(speed, WebProxy.Kind.HTTP));
      }
      for (Front front : List.of(Front.NONE, Front.NGINX_WEBSOCKET)) {
        rows.put(
            speed + ", SOCKS, " + front,
            new Site(front).callerBehindProxy(speed, WebProxy.Kind.SOCKS5H));
      }
    }
    for (Front front : List.of(Front.NONE, Front.NGINX_WEBSOCKET, Front.HAPROXY_PROXY_V2)) {
      rows.put(
          Speed.SLOWEST_SUPPORTED + ", leaf, " + front,
          new Site(front).leaf(Speed.SLOWEST_SUPPORTED));
    }
    List<DynamicTest> results = new ArrayList<>();
    rows.forEach((name, row) -> {
      Future<?> running = threads.submit(row);
      results.add(DynamicTest.dynamicTest(name, running::get));
    });
    return results;
  }

  private <T extends AutoCloseable> T closedLater(T part) {
    opened.add(part);
    return part;
  }

  /** The hub and the front end of one row. */
  private final class Site {

    private final Path folder = Files.createTempDirectory(root, "site");
    private final Nodes nodes = closedLater(new Nodes(folder));
    private final int port = Ports.unused();
    private final Front front;

    Site(Front front) throws IOException {
      this.front = front;
    }

    /** A branch joins, links and exchanges transactions, and the hub sees its true address. */
    Callable<?> member(Speed speed) throws Exception {
      EmulatedLine line = closedLater(new EmulatedLine(speed, port));
      PeerAddress address = front.at(line.port());
      PeerNode hub = foundNetwork(address);
      String invitation =
          ProxiesIT.invite(
              folder, hub, "{\"name\":\"branch\",\"addresses\":[\"%s\"]}".formatted(address));
      return () -> {
        PeerNode branch = join(nodes.settings("branch"), invitation);
        await()
            .atMost(TIMEOUT)
            .untilAsserted(() ->
                assertThat(Nodes.status(hub).peers())
                    .extracting(peer -> peer.path() + " from " + peer.info().host())
                    .containsExactly("stream in from " + EmulatedLine.SOURCE));
        long before = line.bytesEachWay();
        Transaction up = Nodes.transaction(BODY_BYTES, 1);
        Transaction down = Nodes.transaction(BODY_BYTES, 2);
        Nodes.submit(branch, up);
        Nodes.submit(hub, down);
        Nodes.awaitHeld(up, hub);
        Nodes.awaitHeld(down, branch);
        await().atMost(TIMEOUT).until(() -> line.bytesEachWay() - before >= BODY_BYTES);
        nodes.close();
        return null;
      };
    }

    /** A leaf joins, sends a sale, and gets a price without the message before it. */
    Callable<?> leaf(Speed speed) throws Exception {
      PeerAddress address = front.at(closedLater(new EmulatedLine(speed, port)).port());
      PeerNode hub = foundNetwork(address);
      String invitation =
          ProxiesIT.invite(
              folder,
              hub,
              """
              {"name":"shop","addresses":["%s"],"role":"leaf","receive":["prices"],"publish":["sales"]}
              """
                  .formatted(address));
      return () -> {
        PeerNode shop =
            join(nodes.settings("shop").with(it -> it.localListeners = true), invitation);
        publish(hub, "wages", "a wage");
        publish(hub, "prices", "a price");
        await().atMost(TIMEOUT).until(() -> messagesAt(shop).contains("a price"));
        publish(shop, "sales", "a sale");
        await().atMost(TIMEOUT).until(() -> messagesAt(hub).contains("a sale"));
        assertThat(messagesAt(shop)).doesNotContain("a wage");
        nodes.close();
        return null;
      };
    }

    private void publish(PeerNode node, String topic, String text) {
      String dataDir = folder.resolve(node.name()).toString();
      CommandRun run = CommandRun.of("publish", topic, text, "--data-dir", dataDir);
      assertThat(run.exitCode()).as(run.err()).isZero();
    }

    private String messagesAt(PeerNode node) throws Exception {
      return nodes.read(node, "messages?topics=*&after=0");
    }

    private PeerNode foundNetwork(PeerAddress address) throws Exception {
      Networks.create(
          folder.resolve("hub"), "acme", "hub", List.of(), false, "", Duration.ofDays(1));
      return startHub(address, /* hasApi= */ true);
    }

    private PeerNode join(NodeSettings settings, String invitation) throws StartException {
      await()
          .atMost(TIMEOUT)
          .ignoreExceptionsInstanceOf(IOException.class)
          .untilAsserted(
              () -> Networks.tryToJoin(settings.dataDir(), settings.security(), invitation));
      return nodes.start(settings);
    }

    /** The proxy is at the hub's end of the line, and nobody else can reach the hub's address. */
    Callable<?> callerBehindProxy(Speed speed, WebProxy.Kind kind) throws Exception {
      PeerAddress address = front.at(closedLater(new RefusingPort()).number());
      PeerNode hub = startHub(address, /* hasApi= */ false);
      int proxyPort =
          kind == WebProxy.Kind.HTTP
              ? closedLater(new ConnectProxy(_ -> port)).port()
              : closedLater(new SocksProxy(_ -> port)).port();
      EmulatedLine line = closedLater(new EmulatedLine(speed, proxyPort));
      WebProxy proxy = new WebProxy(kind, "127.0.0.1", line.port(), "", "", NoProxy.NONE);
      return () -> {
        try (LoneCaller caller =
            new LoneCaller(
                folder.resolve("caller"),
                LadderConfig.DEFAULT,
                Optional.of(proxy),
                new BootstrapNode(address, Optional.of(hub.id())))) {
          await().atMost(TIMEOUT).until(() -> caller.pathTo(hub.id()), "stream out"::equals);
          Nodes.awaitReachable(1, hub);
        }
        nodes.close();
        return null;
      };
    }

    private PeerNode startHub(PeerAddress advertised, boolean hasApi) throws Exception {
      PeerNode hub =
          nodes.start(
              nodes
                  .settings("hub")
                  .with(changes -> {
                    changes.localListeners = hasApi;
                    changes.externalHost = advertised.toString();
                    if (front == Front.NONE) {
                      changes.port = port;
                    } else {
                      changes.address = FrontServer.trusted(front.header);
                    }
                  }));
      int peerPort = hub.peerAddress().port();
      switch (front) {
        case NONE -> {}
        case NGINX_WEBSOCKET -> opened.add(FrontServer.nginx(folder, port, peerPort));
        case HAPROXY_WEBSOCKET -> {
          FrontServer haproxy = closedLater(FrontServer.haproxyForHttp(folder, port, peerPort));
          await()
              .alias("health check")
              .atMost(TIMEOUT)
              .until(() -> haproxy.log().contains("code: 200"));
        }
        case HAPROXY_PROXY_V1 ->
            opened.add(FrontServer.haproxy(folder, port, peerPort, "send-proxy"));
        case HAPROXY_PROXY_V2 ->
            opened.add(FrontServer.haproxy(folder, port, peerPort, "send-proxy-v2"));
      }
      return hub;
    }
  }
}
