package dev.sorcha.peer.net.peerport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.Transport;
import dev.sorcha.peer.net.peerport.carrier.Carrier;
import dev.sorcha.peer.net.peerport.carrier.Connector;
import dev.sorcha.peer.net.peerport.carrier.Route;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.io.DataInputStream;
import java.io.IOException;
import java.lang.annotation.Target;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The connector finds a carrier that works, and remembers it. */
@Tag("system")
final class ConnectorIT {

  @TempDir Path folder;
  @AutoClose private TwoPorts ports;
  private final List<String> tried = new CopyOnWriteArrayList<>();

  @BeforeEach
  void open() throws IOException {
    ports = new TwoPorts(folder);
  }

  /** Returns a carrier that leads to this port of loopback, or that stays silent. */
  private Carrier carrier(String name, OptionalInt port) {
    return new Carrier() {
      @Override
      public String name() {
        return name;
      }

      @Override
      public boolean reaches(Target target) {
        return true;
      }

      @Override
      public int roundTrips() {
        return 1;
      }

      @Override
      public Future<List<Route>> routes(Target target, EventLoop loop) {
        return loop.newSucceededFuture(List.of(new Route(this, target.address(), List.of())));
      }

      @Override
      public void open(Route route, EventLoop loop, Promise<Channel> opened) {
        tried.add(name);
        if (port.isPresent()) {
          Channel socket = Sockets.dialling();
          var _ = loop.register(socket);
          var _ =
              socket
                  .connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port.getAsInt()))
                  .addListener(_ -> opened.trySuccess(socket));
        }
      }
    };
  }

  private void assertReachesThePeerTwiceAfter(Carrier useless) {
    Carrier working = carrier("working", OptionalInt.of(ports.called.port()));
    Connector connector = new Connector(Sockets::dialling, List.of(useless, working));
    for (int i = 0; i < 2; i++) {
      assertThatThrownBy(() -> ports.members(connector, ports.address()).join("secret", ""))
          .hasMessageContaining("does not issue certificates");
    }
    assertThat(tried).startsWith(useless.name(), "working", "working");
  }

  @Test
  void passesASilentCarrierAndRemembersTheOneThatWorked() {
    assertReachesThePeerTwiceAfter(carrier("silent", OptionalInt.empty()));
  }

  @Test
  void passesACarrierThatShowsAnotherKey() throws IOException {
    ports.caller.start();
    assertReachesThePeerTwiceAfter(carrier("inspecting", OptionalInt.of(ports.caller.port())));
  }

  @Test
  void namesTheCarrierOfTheOpenLinkAndNotThatOfALaterDuplicate() throws InterruptedException {
    Connector connector =
        new Connector(
            Sockets::dialling, List.of(carrier("working", OptionalInt.of(ports.called.port()))));
    Connector.Dial kept = connector.to(ports.address(), Optional.empty());
    Channel channel = kept.newChannel();
    var _ = Sockets.threads(true).register(channel).sync();
    var _ = channel.connect(Connector.socketAddress(ports.address())).sync();
    kept.onLinked(ports.calledId);

    Connector.Dial duplicate = connector.to(ports.address(), Optional.empty());
    duplicate.onLinked(ports.calledId);
    assertThat(connector.carriersByPeer()).containsEntry(ports.calledId, "direct");
    duplicate.onLinkEnded();

    await()
        .untilAsserted(
            () -> assertThat(connector.carriersByPeer()).containsEntry(ports.calledId, "working"));
    var _ = channel.close();
  }

  @Test
  void errorNamesTheProxyAndTheDirectWay() {
    PeerAddress closed = ports.address();
    ports.closeCalled();
    Connector connector =
        Connector.of(Sockets::dialling, Optional.of(TestOptions.proxyAt(closed.port())));

    assertThatThrownBy(() -> ports.members(connector, closed).join("secret", ""))
        .isInstanceOf(IOException.class)
        .hasMessageContainingAll("proxy: ", "direct: ");
  }

  @ParameterizedTest
  @EnumSource
  void sendsTheDialledNameAsTheServerName(Transport transport) throws IOException {
    try (ServerSocket server = new ServerSocket(0, 5, InetAddress.getByName("localhost"))) {
      server.setSoTimeout(60_000);
      ports.caller.dial(
          new Effect.Dial(
              new PeerAddress("localhost", server.getLocalPort()), Optional.empty(), transport));

      try (Socket client = server.accept()) {
        DataInputStream in = new DataInputStream(client.getInputStream());
        in.skipNBytes(3);
        byte[] clientHello = in.readNBytes(in.readUnsignedShort());
        assertThat(new String(clientHello, StandardCharsets.ISO_8859_1)).contains("localhost");
      }
    }
  }
}
