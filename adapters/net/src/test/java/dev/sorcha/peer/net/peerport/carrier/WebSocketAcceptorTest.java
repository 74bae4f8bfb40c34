package dev.sorcha.peer.net.peerport.carrier;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The peer port accepts a WebSocket and health checks, but no other plain HTTP. */
final class WebSocketAcceptorTest {

  /** The key is the example of RFC 6455. */
  static final String UPGRADE =
      """
      GET /peer HTTP/1.1\r
      Host: hub\r
      Upgrade: websocket\r
      Connection: upgrade\r
      Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r
      Sec-WebSocket-Version: 13\r
      \r
      """;

  private final List<Object> upgrades = new ArrayList<>();
  private final EmbeddedChannel channel = new EmbeddedChannel(new WebSocketAcceptor(upgrades::add));

  @AfterEach
  void release() {
    channel.finishAndReleaseAll();
  }

  private void receive(String bytes) {
    channel.writeInbound(Unpooled.copiedBuffer(bytes, ISO_8859_1));
  }

  static String text(ByteBuf bytes) {
    String text = bytes.toString(ISO_8859_1);
    bytes.release();
    return text;
  }

  @Test
  void passesTlsUnchanged() {
    receive("\026hello");
    receive("GET");

    assertThat(text(channel.readInbound()) + text(channel.readInbound())).isEqualTo("\026helloGET");
    assertThat(upgrades).isEmpty();
  }

  @Test
  void deliversTheBytesOfFramesAndAnswersPings() {
    receive(UPGRADE.substring(0, 9));
    receive(UPGRADE.substring(9));
    assertThat(text(channel.readOutbound())).contains(" 101 ", "s3pPLMBiTxaQ9kYGzzhZRbK+xOo=");

    // A binary frame, a ping and a continuation, each with a mask of zeros.
    receive("\002\202\0\0\0\0ab" + "\211\201\0\0\0\0p" + "\200\201\0\0\0\0c");

    assertThat(text(channel.readInbound()) + text(channel.readInbound())).isEqualTo("abc");
    assertThat(text(channel.readOutbound())).isEqualTo("\212\001p");
    assertThat(upgrades).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({
    "GET / HTTP/1.1, 200",
    "HEAD /healthz?a=b HTTP/1.1, 200",
    "OPTIONS / HTTP/1.0, 200",
    "GET /readyz HTTP/1.1, 400"
  })
  void respondsToHealthChecksOnlyAtTheirPaths(String request, int status) {
    receive(request + "\r\n\r\n");

    assertThat(text(channel.readOutbound())).startsWith("HTTP/1.1 " + status);
    assertThat(channel.isOpen()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "Upgrade: websocket,        Accept: */*,  400, connection: close",
    "Sec-WebSocket-Version: 13, Accept: */*,  400, connection: close",
    "Sec-WebSocket-Key,         Other,        400, connection: close",
    "Host: hub,                 Origin: null, 403, connection: close",
    "13,                        8,            426, sec-websocket-version: 13"
  })
  void respondsToOtherRequestsWithAnErrorAndCloses(
      String header, String replacement, int status, String expectedHeader) {
    receive(UPGRADE.replace(header, replacement));

    assertThat(text(channel.readOutbound()))
        .startsWith("HTTP/1.1 " + status)
        .contains(expectedHeader);
    assertThat(channel.isOpen()).isFalse();
    assertThat(upgrades).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "GET /api/v1/peers/ping, Accept: */*, ''",
    "POST /api/v1/peers/register, Content-Length: 2, {}",
    "POST /api/v1/peers/register, 'Expect: 100-continue\r\nContent-Length: 2', ''"
  })
  void plainHttpIsToldWhatThePortExpects(String request, String headers, String content) {
    receive(request + " HTTP/1.1\r\n" + headers + "\r\n\r\n" + content);

    assertThat(text(channel.readOutbound())).startsWith("HTTP/1.1 400");
    assertThat(text(channel.readOutbound())).contains("https://", "client certificate");
    assertThat(channel.isOpen()).isFalse();
  }
}
