package dev.sorcha.peer.app.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.app.cli.terminal.ExitCode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Tag;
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
      Instant there = Instant.parse("2100-01-01T00:00:00Z");
      Thread node = Thread.ofVirtual().start(() -> answer(server, () -> there, Duration.ZERO));

      client.get("/");

      assertThat(client.now()).isAfter(Instant.parse("2099-12-31T00:00:00Z"));
      node.join();
    }
  }

  /** A node dates the response to a long poll by the request's arrival. */
  @Test
  @Tag("system")
  void longWaitIsNoDifferenceBetweenTheClocks() throws Exception {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        NodeClient client =
            new NodeClient(
                URI.create("http://127.0.0.1:" + server.getLocalPort()), "token", "", null)) {
      Duration wait = NodeClient.MIN_CLOCK_SKEW.plusMillis(200);
      Thread node = Thread.ofVirtual().start(() -> answer(server, Instant::now, wait));

      client.get("/");

      Instant before = Instant.now();
      assertThat(client.now()).isAfterOrEqualTo(before);
      node.join();
    }
  }

  /** The HTTP server of the JDK always sends its own date. */
  private static void answer(ServerSocket server, InstantSource clock, Duration wait) {
    try (Socket socket = server.accept()) {
      int read = socket.getInputStream().read(new byte[8_192]);
      assertThat(read).isPositive();
      String date =
          DateTimeFormatter.RFC_1123_DATE_TIME.format(clock.instant().atOffset(ZoneOffset.UTC));
      Thread.sleep(wait);
      socket
          .getOutputStream()
          .write(
              ("HTTP/1.1 200 OK\r\nDate: " + date + "\r\nContent-Length: 2\r\n\r\n{}")
                  .getBytes(StandardCharsets.US_ASCII));
    } catch (IOException | InterruptedException broken) {
      throw new IllegalStateException(broken);
    }
  }

  @Test
  void refusalWithoutAProblemDocumentIsNotBlamedOnTheNode() {
    ApiProblem large = NodeClient.problem(413, new byte[0], -1);
    ApiProblem down = NodeClient.problem(502, new byte[0], -1);

    assertThat(List.of(large, down)).allSatisfy(it -> assertThat(it).hasMessageContaining("proxy"));
    assertThat(large.remedy()).contains("proxy's limit");
    assertThat(down.remedy()).contains("is running");
    assertThat(down.exitCode()).isEqualTo(ExitCode.UNREACHABLE);
  }

  @Test
  void silenceInAHandshakeIsNotTakenForAMissingTls() {
    var silent = new SSLException("no handshake in 5000 ms", new SocketTimeoutException());

    assertThat(TlsProblem.of(URI.create("https://127.0.0.1:1"), silent).orElseThrow())
        .contains("frozen")
        .doesNotContain("http://");
  }

  @Test
  void refusalCannotControlTheTerminal() {
    assertThat(new ApiProblem(400, "BAD_SUBSCRIBER", "'\u001b[2J\nok'", -1))
        .hasMessage("BAD_SUBSCRIBER: '?[2J?ok'");
  }
}
