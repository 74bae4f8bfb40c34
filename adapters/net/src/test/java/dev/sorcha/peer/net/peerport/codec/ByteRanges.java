package dev.sorcha.peer.net.peerport.codec;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.support.FuzzTarget;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** The header {@code Range}. A range that was accepted is one chunk of a body within the limits. */
public final class ByteRanges implements FuzzTarget {

  @Override
  public List<byte[]> examples() {
    return List.of(
        "bytes=0-".getBytes(StandardCharsets.US_ASCII),
        "bytes=65536-65540".getBytes(StandardCharsets.US_ASCII));
  }

  @Override
  public void check(byte[] input) {
    String header = new String(input, StandardCharsets.ISO_8859_1);
    ByteRange.ofRange(header)
        .ifPresent(range -> {
          assertThat(range.place()).isBetween(0, Frame.Large.MAX_BODY_CHUNKS - 1);
          assertThat(range.length()).isBetween(1, Chunk.SIZE);
        });
  }
}
