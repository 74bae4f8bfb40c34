package dev.sorcha.peer.net.peerport.codec;

import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.model.Chunk;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A chunk of a body as a range of bytes: it begins at a multiple of {@link Chunk#SIZE}.
 *
 * @param place index of the chunk
 * @param sizeBytes size of the body; 0 if unknown
 * @param length bytes in the range; at most the whole chunk
 */
public record ByteRange(int place, int sizeBytes, int length) {

  private static final Pattern RANGE = Pattern.compile("bytes=([0-9]{1,9})-([0-9]{0,9})");

  public static ByteRange of(int place, int sizeBytes) {
    return new ByteRange(place, sizeBytes, Chunk.SIZE);
  }

  /**
   * Reads a {@code Range} header that asks for a chunk or its beginning. Empty for every other
   * value: HTTP lets a server ignore ranges (RFC 9110, 14.2).
   */
  public static Optional<ByteRange> ofRange(String header) {
    Matcher parts = RANGE.matcher(header);
    if (!parts.matches()) {
      return Optional.empty();
    }
    int from = Integer.parseInt(parts.group(1));
    int last = parts.group(2).isEmpty() ? Integer.MAX_VALUE : Integer.parseInt(parts.group(2));
    if (!isPlace(from) || last < from) {
      return Optional.empty();
    }
    int length = Math.min(last - from, Chunk.SIZE - 1) + 1;
    return Optional.of(new ByteRange(from / Chunk.SIZE, 0, length));
  }

  private static boolean isPlace(int from) {
    return from % Chunk.SIZE == 0 && from / Chunk.SIZE < Frame.Large.MAX_BODY_CHUNKS;
  }

  private int first() {
    return place * Chunk.SIZE;
  }

  private int last() {
    return Math.min(first() + Chunk.SIZE, sizeBytes) - 1;
  }

  /** As a {@code Range} header. */
  public String range() {
    return "bytes=" + first() + "-" + last();
  }

  /** A {@code Content-Range} header for this many bytes from the beginning of a chunk. */
  public static String contentRange(int place, int length, int sizeBytes) {
    int first = place * Chunk.SIZE;
    return "bytes " + first + "-" + (first + length - 1) + "/" + sizeBytes;
  }
}
