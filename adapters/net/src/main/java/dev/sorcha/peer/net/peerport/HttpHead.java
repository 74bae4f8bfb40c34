package dev.sorcha.peer.net.peerport;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The first line and the headers of an HTTP/1.1 message. Unlike Netty's decoders, it leaves the
 * bytes in their buffer, so that another handler can still read them.
 *
 * @param sizeBytes the length including the empty line
 */
record HttpHead(String firstLine, List<String> headers, int sizeBytes) {

  static final int MAX_BYTES = 8 << 10;

  private static final String END = "\r\n\r\n";

  /** Returns the head if the first {@link #MAX_BYTES} contain all of it. */
  static Optional<HttpHead> peek(ByteBuf in) {
    String text =
        in.toString(in.readerIndex(), Math.min(in.readableBytes(), MAX_BYTES), ISO_8859_1);
    int end = text.indexOf(END);
    if (end < 0) {
      return Optional.empty();
    }
    List<String> lines = List.of(text.substring(0, end).split("\r\n", -1));
    return Optional.of(
        new HttpHead(lines.getFirst(), lines.subList(1, lines.size()), end + END.length()));
  }

  boolean has(String name) {
    return values(name).findAny().isPresent();
  }

  /** Whether the comma-separated values of a header include a token, in any case. */
  boolean hasToken(String name, String token) {
    return values(name)
        .flatMap(value -> Stream.of(value.split(",")))
        .anyMatch(value -> value.strip().equalsIgnoreCase(token));
  }

  private Stream<String> values(String name) {
    return headers.stream()
        .filter(line -> line.regionMatches(true, 0, name + ":", 0, name.length() + 1))
        .map(line -> line.substring(name.length() + 1));
  }
}
