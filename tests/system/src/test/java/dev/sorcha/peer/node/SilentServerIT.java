package dev.sorcha.peer.node;

import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.core.model.BootstrapNode;
import dev.sorcha.peer.wire.communication.PeerCommunicationGrpc;
import dev.sorcha.peer.wire.communication.PeerMessage;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a gRPC server with default settings, which closes connections with frequent pings. */
@Tag("system")
final class SilentServerIT {

  /** Early pings that the server accepts; it answers the next one with a GOAWAY. */
  private static final int PERMITTED = 2;

  @TempDir Path root;

  /**
   * The test uses up the permitted pings, so the first ping of the node would end the connection.
   * With TCP's pause of 25 s as pause between pings, the connection lasts 25 s.
   */
  @Test
  @Tag("long")
  void linkSurvivesADefaultServersPingLimit() throws Exception {
    AtomicInteger opened = new AtomicInteger();
    AtomicInteger ended = new AtomicInteger();
    Server server = server(opened, ended);
    try (PingInjector pings = new PingInjector(root.resolve("other"), server.getPort());
        Nodes nodes = new Nodes(root)) {
      nodes.start(
          nodes
              .settings("alder")
              .with(changes ->
                  changes.bootstrap =
                      List.of(new BootstrapNode(pings.address(), Optional.empty()))));
      await().atMost(Nodes.SOON).until(() -> opened.get() == 1);
      for (int i = 0; i < PERMITTED; i++) {
        pings.ping();
      }

      await()
          .during(Duration.ofSeconds(27))
          .atMost(Duration.ofSeconds(30))
          .until(() -> ended.get() == 0);

      pings.ping();
      await().atMost(Nodes.SOON).until(() -> ended.get() == 1);
    } finally {
      server.shutdownNow();
    }
  }

  private static Server server(AtomicInteger opened, AtomicInteger ended) throws IOException {
    return NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
        .addService(
            new PeerCommunicationGrpc.PeerCommunicationImplBase() {
              @Override
              public StreamObserver<PeerMessage> stream(StreamObserver<PeerMessage> out) {
                opened.incrementAndGet();
                return new StreamObserver<>() {
                  @Override
                  public void onNext(PeerMessage message) {}

                  @Override
                  public void onError(Throwable lost) {
                    ended.incrementAndGet();
                  }

                  @Override
                  public void onCompleted() {
                    ended.incrementAndGet();
                    out.onCompleted();
                  }
                };
              }
            })
        .build()
        .start();
  }
}
