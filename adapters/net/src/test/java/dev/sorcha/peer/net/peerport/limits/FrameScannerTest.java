package dev.sorcha.peer.net.peerport.limits;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.net.peerport.RawHttp2;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class FrameScannerTest {

  private static final int CALM = 11;

  private final List<String> seen = new ArrayList<>();

  private boolean note(int type, int flags, int length, int reason) {
    seen.add(type + " " + flags + " " + length + " " + reason);
    return reason != CALM;
  }

  private static byte[] goAway(int reason) {
    return RawHttp2.frameBytes(
        FrameScanner.GOAWAY, 0, 0, new byte[] {0, 0, 0, 5, 0, 0, 0, (byte) reason, 'w', 'h', 'y'});
  }

  /** A preface, settings, headers, a body that looks like a frame, and a GOAWAY. */
  private static byte[] connection() {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    bytes.writeBytes(new byte[FrameScanner.CLIENT_PREFACE]);
    bytes.writeBytes(RawHttp2.frameBytes(RawHttp2.SETTINGS, 0, 0, new byte[0]));
    bytes.writeBytes(RawHttp2.frameBytes(RawHttp2.HEADERS, 4, 1, new byte[300]));
    bytes.writeBytes(RawHttp2.frameBytes(RawHttp2.DATA, 1, 1, goAway(CALM)));
    bytes.writeBytes(goAway(0));
    return bytes.toByteArray();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 7, 8, 9, 10, 16, 17, 18, 33, 1_000})
  void findsFramesInPiecesOfAnySize(int atOnce) {
    FrameScanner scanner = new FrameScanner(FrameScanner.CLIENT_PREFACE, this::note);
    ByteBuf all = Unpooled.wrappedBuffer(connection());
    while (all.isReadable()) {
      assertThat(scanner.look(all.readSlice(Math.min(atOnce, all.readableBytes())))).isTrue();
    }
    assertThat(seen).containsExactly("4 0 0 0", "1 4 300 0", "0 1 20 0", "7 0 11 0");
    assertThat(scanner.isInside()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 5, 100})
  void readsTheErrorCodeOfAGoAway(int atOnce) {
    FrameScanner scanner = new FrameScanner(0, this::note);
    ByteBuf all = Unpooled.wrappedBuffer(goAway(CALM));
    boolean goesOn = true;
    while (goesOn && all.isReadable()) {
      goesOn = scanner.look(all.readSlice(Math.min(atOnce, all.readableBytes())));
    }
    assertThat(goesOn).isFalse();
    assertThat(seen).containsExactly("7 0 11 11");
  }

  @Test
  void isInsideUntilAFrameIsComplete() {
    FrameScanner scanner = new FrameScanner(0, this::note);
    byte[] frame = RawHttp2.frameBytes(RawHttp2.DATA, 0, 1, new byte[20]);
    assertThat(scanner.look(Unpooled.wrappedBuffer(frame, 0, frame.length - 1))).isTrue();
    assertThat(scanner.isInside()).isTrue();
    assertThat(scanner.look(Unpooled.wrappedBuffer(frame, frame.length - 1, 1))).isTrue();
    assertThat(scanner.isInside()).isFalse();
  }

  @Test
  void acceptsAGoAwayWithoutErrorCode() {
    FrameScanner scanner = new FrameScanner(0, this::note);
    byte[] frame = RawHttp2.frameBytes(FrameScanner.GOAWAY, 0, 0, new byte[4]);
    assertThat(scanner.look(Unpooled.wrappedBuffer(frame))).isTrue();
    assertThat(seen).containsExactly("7 0 4 0");
    assertThat(scanner.isInside()).isFalse();
  }
}
