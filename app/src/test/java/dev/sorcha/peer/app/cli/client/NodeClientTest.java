package dev.sorcha.peer.app.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 30, unit = TimeUnit.SECONDS)
final class NodeClientTest {

  @Test
  void agesFollowTheClockOfTheNode() throws Exception {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        NodeClient client =
            new NodeClient(
                URI.create("http://127.0.0.1:" + server.getLocalPort()), "token", "", null)) {
      Thread node = Thread.ofVirtual().start(() -> answer(server));

      client.get("/");

      assertThat(client.now()).isAfter(Instant.parse("2099-12-31T00:00:00Z"));
      node.join();
    }
  }

  /** The HTTP server of the JDK always sends its own date. */
  private static void answer(ServerSocket server) {
    try (Socket socket = server.accept()) {
      int read = socket.getInputStream().read(new byte[8_192]);
      assertThat(read).isPositive();
      socket
          .getOutputStream()
          .write(
              "HTTP/1.1 200 OK\r\nDate: Fri, 01 Jan 2100 00:00:00 GMT\r\nContent-Length: 2\r\n\r\n{}"
                  .getBytes(StandardCharsets.US_ASCII));
    } catch (IOException broken) {
      throw new UncheckedIOException(broken);
    }
  }

  @Test
  void refusalCannotControlTheTerminal() {
    assertThat(new ApiProblem(400, "BAD_SUBSCRIBER", "'\u001b[2J\nok'", -1))
        .hasMessage("BAD_SUBSCRIBER: '?[2J?ok'");
  }
}
