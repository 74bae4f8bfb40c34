package dev.sorcha.peer.net.peerport.limits;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.support.FuzzTarget;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/** HTTP/2 frames. Their boundaries do not depend on the parts in which the bytes arrive. */
public final class HttpFrames implements FuzzTarget {

  @Override
  public List<byte[]> examples() {
    return List.of(
        HexFormat.of().parseHex("000000040000000000"),
        HexFormat.of().parseHex("00000800000000000161626364000000010000000801020304"),
        HexFormat.of().parseHex("00000807000000000000000001000000" + "0b000000040100000000"));
  }

  @Override
  public void check(byte[] input) {
    List<String> whole = new ArrayList<>();
    FrameScanner scanner = scanner(whole);
    scanner.look(Unpooled.wrappedBuffer(input));
    List<String> inParts = new ArrayList<>();
    FrameScanner slow = scanner(inParts);
    for (byte one : input) {
      slow.look(Unpooled.wrappedBuffer(new byte[] {one}));
    }
    assertThat(inParts).isEqualTo(whole);
    assertThat(slow.isInside()).isEqualTo(scanner.isInside());
  }

  private static FrameScanner scanner(List<String> seen) {
    return new FrameScanner(
        0,
        (type, flags, length, reason) ->
            seen.add(type + " " + flags + " " + length + " " + reason));
  }
}
