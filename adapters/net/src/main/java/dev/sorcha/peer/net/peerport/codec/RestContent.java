package dev.sorcha.peer.net.peerport.codec;

import com.google.protobuf.ByteString;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The content of an HTTP/1.1 response. Its parts are produced as the peer reads them, so that
 * neither the encoded nor the encrypted form of a large body is ever in memory as a whole.
 *
 * @param size the bytes of all parts together
 * @param heldBytes the memory that the content occupies until it is written
 */
public record RestContent(int size, int heldBytes, Supplier<Stream<ByteString>> parts) {

  public static final RestContent EMPTY = of(ByteString.EMPTY);

  /** A multiple of three, so that only the last part has padding in Base64. */
  private static final int PART_BYTES = 48 << 10;

  /** Returns content that shares these bytes. */
  public static RestContent of(ByteString bytes) {
    int size = bytes.size();
    return new RestContent(
        size,
        size,
        () ->
            IntStream.iterate(0, from -> from < size, from -> from + PART_BYTES)
                .mapToObj(from -> bytes.substring(from, Math.min(size, from + PART_BYTES))));
  }

  /** Returns all parts at once. */
  public ByteString joined() {
    return ByteString.copyFrom(parts.get().toList());
  }
}
