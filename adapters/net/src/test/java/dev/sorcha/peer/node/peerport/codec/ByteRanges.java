package dev.sorcha.peer.node.peerport.codec;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.support.FuzzTarget;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * The headers {@code Range} and {@code Content-Range}. A range that was accepted is one chunk of a
 * body within the limits.
 */
public final class ByteRanges implements FuzzTarget {

  @Override
  public List<byte[]> examples() {
    return List.of(
        "bytes=0-".getBytes(StandardCharsets.US_ASCII),
        "bytes=65536-65540".getBytes(StandardCharsets.US_ASCII),
        "bytes 0-65535/70000".getBytes(StandardCharsets.US_ASCII),
        "bytes 65536-69999/70000".getBytes(StandardCharsets.US_ASCII));
  }

  @Override
  public void check(byte[] input) {
    String header = new String(input, StandardCharsets.ISO_8859_1);
    ByteRange.ofRange(header)
        .ifPresent(range -> {
          assertThat(range.place()).isBetween(0, Frame.Large.MAX_BODY_CHUNKS - 1);
          assertThat(range.length()).isBetween(1, Chunk.SIZE);
        });
    // The length of the content is another part of the request: the one that fits, and an empty
    // one.
    for (int length : new int[] {lengthIn(header), 0}) {
      try {
        ByteRange range = ByteRange.ofContent(header, length);
        assertThat(range.place()).isBetween(0, Frame.Large.MAX_BODY_CHUNKS - 1);
        assertThat(length).isEqualTo(Chunk.sizeAt(range.place(), range.sizeBytes())).isPositive();
        assertThat(range.contentRange()).isEqualTo(header.replaceAll("(?<=\\D)0+(?=\\d)", ""));
      } catch (MalformedMessageException refused) {
        assertThat(refused.detail()).hasSizeLessThan(LinkMessages.MAX_DETAIL);
      }
    }
  }

  private static int lengthIn(String header) {
    String[] numbers = header.split("\\D+", -1);
    try {
      return numbers.length < 3
          ? 0
          : Math.max(0, Integer.parseInt(numbers[2]) - Integer.parseInt(numbers[1]) + 1);
    } catch (NumberFormatException tooLong) {
      return 0;
    }
  }
}
