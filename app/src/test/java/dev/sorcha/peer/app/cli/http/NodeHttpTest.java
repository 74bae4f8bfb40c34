package dev.sorcha.peer.app.cli.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.sorcha.peer.app.cli.http.NodeHttp.Request;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.hc.core5.http.io.entity.ByteArrayEntity;
import org.apache.hc.core5.http.io.entity.StringEntity;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the HTTP client with answers given byte by byte. */
@Timeout(value = 30, unit = TimeUnit.SECONDS)
final class NodeHttpTest {

  private static final Duration SOON = Duration.ofSeconds(10);
  private static final Request GET = new Request("GET", "/x?y", Map.of("A", "b"), null);

  /** A part of an answer after which the server neither reads nor writes. */
  private static final String SILENCE = "silence";

  private final CountDownLatch stopped = new CountDownLatch(1);

  /** One answer per connection, in parts. */
  private final Queue<String> answers = new ConcurrentLinkedQueue<>();

  private final Queue<String> requests = new ConcurrentLinkedQueue<>();
  private ServerSocket server;
  private NodeHttp http;

  @BeforeEach
  void start() throws IOException {
    server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    http = new NodeHttp(URI.create("http://127.0.0.1:" + server.getLocalPort()), null);
    Thread.ofVirtual().start(this::serve);
  }

  @AfterEach
  void stop() throws IOException {
    stopped.countDown();
    http.close();
    server.close();
  }

  private void serve() {
    while (!server.isClosed()) {
      try (Socket socket = server.accept()) {
        // Before each part it reads once.
        for (String part : answers.remove().split("\\|", -1)) {
          if (part.equals(SILENCE)) {
            stopped.await();
          }
          byte[] request = new byte[65_536];
          int size = socket.getInputStream().read(request);
          requests.add(new String(request, 0, Math.max(size, 0), StandardCharsets.US_ASCII));
          socket.getOutputStream().write(part.getBytes(StandardCharsets.US_ASCII));
        }
      } catch (IOException | InterruptedException | NoSuchElementException closed) {
        // The client has closed it, perhaps before it sent anything.
      }
    }
  }

  private String get() throws IOException {
    return text(http.send(GET, SOON, false));
  }

  private static String text(NodeHttp.Response answer) throws IOException {
    try (InputStream body = answer.body()) {
      return new String(body.readAllBytes(), StandardCharsets.US_ASCII);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "HTTP/1.1 200 OK\nContent-Length: 5\n\nhello",
        "HTTP/1.1 200\ncontent-length:5\n\nhello",
        "HTTP/1.0 200 OK\n\nhello",
        "HTTP/1.1 103 Hints\n\nHTTP/1.1 200 OK\nContent-Length: 5\n\nhello",
        "HTTP/1.1 200 OK\nTransfer-Encoding: chunked\n\n3;a=b\nhel\n2\nlo\n0\nA: b\n\n",
      })
  void bodyEndsAsItsFramingSays(String answer) throws IOException {
    answers.add(answer.replace("\n", "\r\n"));

    assertThat(get()).isEqualTo("hello");
    assertThat(requests.remove())
        .isEqualTo(
            "GET /x?y HTTP/1.1\r\nHost: 127.0.0.1:%d\r\nA: b\r\n\r\n", server.getLocalPort());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '~',
      textBlock =
          """
          '' ~ failed to respond
          'SSH-2.0-OpenSSH_10\r\n' ~ SSH-2.0-
          'HTTP/1.1 abc\r\n\r\n' ~ invalid status code
          'HTTP/1.1 200 OK\r\nContent-Length: -1\r\n\r\n' ~ content length: -1
          'HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nhello' ~ Premature end of Content-Length
          'HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nhello' ~ Unexpected content at the end of chunk
          'HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n5\r\nhello\r\n' ~ closing chunk expected
          """)
  void malformedAnswerIsAFailure(String answer, String message) {
    answers.add(answer.replace("\\r\\n", "\r\n"));

    assertThatThrownBy(this::get).isInstanceOf(IOException.class).hasMessageContaining(message);
  }

  @Test
  void endlessHeadIsAFailure() {
    answers.add("HTTP/1.1 200 OK\r\n" + "A: b\r\n".repeat(20_000));

    assertThatThrownBy(this::get).hasMessageContaining("Maximum header count");
  }

  @Test
  void connectionServesFurtherRequests() throws IOException {
    String one = "HTTP/1.1 200 OK\r\nContent-Length: 1\r\n\r\n";
    answers.addAll(
        List.of(
            one + "1|" + one + "2|" + one.replace("OK", "OK\r\nConnection: close") + "3",
            one + "4"));

    assertThat(List.of(get(), get(), get(), get())).containsExactly("1", "2", "3", "4");
    assertThat(answers).isEmpty();
  }

  @Test
  void redirectIsNotFollowed() throws IOException {
    answers.add("HTTP/1.1 307 Moved\r\nLocation: /z\r\nContent-Length: 0\r\n\r\n");

    assertThat(http.send(GET, SOON, false).status()).isEqualTo(307);
    assertThat(requests).hasSize(1);
  }

  @Test
  void unansweredRequestIsNotSentAgain() throws IOException {
    String empty = "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n";
    answers.addAll(List.of(empty + "|", empty));
    Request post = new Request("POST", "/", Map.of(), new StringEntity("x"));
    get();

    assertThatThrownBy(() -> http.send(post, SOON, false)).isInstanceOf(IOException.class);
    assertThat(answers).containsExactly(empty);
  }

  @Test
  void closingAnEndlessBodyDoesNotWaitForItsEnd() throws IOException {
    answers.add("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n1\r\na\r\n|" + SILENCE);

    try (InputStream body = http.send(GET, SOON, true).body()) {
      assertThat(body.read()).isEqualTo('a');
    }
  }

  @Test
  void refusalArrivesBeforeLargeContentIsSent() throws IOException {
    answers.add("HTTP/1.1 413 Too Large\r\nContent-Length: 2\r\n\r\nno");
    var large = new ByteArrayEntity(new byte[10 << 20], null);

    NodeHttp.Response answer = http.send(new Request("POST", "/", Map.of(), large), SOON, false);

    assertThat(answer.status()).isEqualTo(413);
    assertThat(text(answer)).isEqualTo("no");
    assertThat(requests.remove()).contains("Expect: 100-continue", "Content-Length: 10485760");
  }

  @Test
  void contentIsSentAtOnceIfAProxyRefusesToBeAsked() throws IOException {
    answers.add("HTTP/1.1 417 Expectation Failed\r\nContent-Length: 0\r\n\r\n");
    answers.add("HTTP/1.1 202 Accepted\r\nContent-Length: 0\r\n\r\n|" + SILENCE);
    var large = new StringEntity("x".repeat(65_537));

    assertThat(http.send(new Request("POST", "/", Map.of(), large), SOON, false).status())
        .isEqualTo(202);
    assertThat(requests).element(1).asString().startsWith("POST").doesNotContain("Expect");
  }

  @ParameterizedTest
  @ValueSource(strings = {"/shop%201", "/shop%201/"})
  void pathOfTheAddressPrecedesTheTarget(String path) throws IOException {
    answers.add("HTTP/1.1 204 No Content\r\n\r\n");
    try (NodeHttp proxied =
        new NodeHttp(URI.create("http://127.0.0.1:" + server.getLocalPort() + path), null)) {
      var _ = proxied.send(new Request("GET", "/api/v1/status", Map.of(), null), SOON, false);
    }
    assertThat(requests.remove()).startsWith("GET /shop%201/api/v1/status ");
  }

  @Test
  void largeContentIsSentOnceTheServerWantsIt() throws IOException {
    answers.add("HTTP/1.1 100 Continue\r\n\r\n|HTTP/1.1 202 Accepted\r\nContent-Length: 0\r\n\r\n");
    var large = new StringEntity("x".repeat(65_537));

    assertThat(http.send(new Request("POST", "/", Map.of(), large), SOON, false).status())
        .isEqualTo(202);
    assertThat(requests).last().asString().startsWith("xxx");
  }

  @Test
  void serverThatStopsReadingTimesOut() {
    answers.add("HTTP/1.1 100 Continue\r\n\r\n" + "|" + SILENCE);
    var large = new ByteArrayEntity(new byte[64 << 20], null);

    assertThatThrownBy(() ->
            http.send(new Request("POST", "/", Map.of(), large), Duration.ofMillis(300), false))
        .isInstanceOf(SocketTimeoutException.class);
  }

  @Test
  void silentServerTimesOut() throws IOException {
    answers.add(SILENCE);

    assertThatThrownBy(() -> http.send(GET, Duration.ofMillis(100), false))
        .isInstanceOf(SocketTimeoutException.class);
  }

  @Test
  void closeEndsAPendingRead() throws Exception {
    answers.add("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n1\r\na\r\n|" + SILENCE);
    NodeHttp.Response answer = http.send(GET, SOON, true);
    assertThat(answer.body().read()).isEqualTo('a');
    CompletableFuture<String> rest = CompletableFuture.supplyAsync(() -> read(answer.body()));

    http.close();

    assertThat(rest.get(10, TimeUnit.SECONDS)).contains("closed");
    assertThatThrownBy(this::get).hasMessageContaining("closed");
  }

  private static String read(InputStream body) {
    try {
      return "read " + body.read();
    } catch (IOException closed) {
      return String.valueOf(closed.getMessage());
    }
  }
}
