package dev.sorcha.peer.api.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.api.ApiSamples;
import dev.sorcha.peer.api.ApiTestNode;
import dev.sorcha.peer.api.listener.Binding;
import dev.sorcha.peer.api.service.BodyMemory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the limits on connections to a gRPC API with TLS. */
@Timeout(value = 60, unit = TimeUnit.SECONDS)
final class GrpcTlsIT {

  private final List<Socket> sockets = new ArrayList<>();
  @AutoClose private final ApiTestNode node = new ApiTestNode();
  private GrpcApi api;

  @BeforeEach
  void open() throws Exception {
    Binding binding =
        new Binding(
            InetAddress.ofLiteral("127.0.0.1"),
            0,
            Optional.of(SSLContext.getDefault()),
            List.of(),
            "");
    api = node.apis.grpc(binding, new BodyMemory(1 << 20), () -> true);
  }

  @AfterEach
  void close() throws IOException {
    for (Socket socket : sockets) {
      socket.close();
    }
  }

  /** Opens a connection that says nothing. */
  private Socket connect(String from) throws IOException {
    Socket socket =
        new Socket(InetAddress.ofLiteral("127.0.0.1"), api.port(), InetAddress.ofLiteral(from), 0);
    sockets.add(socket);
    return socket;
  }

  /** Whether the node has kept the connection for a moment. */
  private static boolean isOpen(Socket socket) throws IOException {
    socket.setSoTimeout(300);
    try {
      return socket.getInputStream().read() >= 0;
    } catch (SocketTimeoutException silent) {
      return true;
    }
  }

  @Test
  @Tag("system")
  void oneAddressCannotTakeAllConnections() throws Exception {
    Socket first = connect("127.0.0.1");
    for (int i = 1; i < GrpcConnections.MAX_PER_ADDRESS; i++) {
      connect("127.0.0.1");
    }
    await()
        .atMost(ApiSamples.SOON)
        .until(() -> api.connections() == GrpcConnections.MAX_PER_ADDRESS);
    assertThat(isOpen(sockets.getLast())).isTrue();

    Socket refused = connect("127.0.0.1");
    await().atMost(Duration.ofSeconds(5)).until(() -> !isOpen(refused));
    assertThat(isOpen(connect("127.0.0.2"))).isTrue();

    await()
        .atMost(ApiSamples.SOON)
        .until(() -> api.connections() == GrpcConnections.MAX_PER_ADDRESS + 1);

    first.close();
    await().atMost(ApiSamples.SOON).until(() -> isOpen(connect("127.0.0.1")));
  }
}
