package dev.sorcha.peer.app.cli.http;

import dev.sorcha.peer.app.input.LineBuffer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;

/** Splits a stream of bytes into lines. Only the line feed is removed. Holds one line at a time. */
public final class LineReader {

  private final LineBuffer in;
  private final int maxBytes;

  /**
   * @param maxBytes size of the longest accepted line
   */
  public LineReader(InputStream in, int maxBytes) {
    this.in = new LineBuffer(in, '\n');
    this.maxBytes = maxBytes;
  }

  /** A line exceeds the limit. */
  static final class LineTooLong extends IOException {
    private static final long serialVersionUID = 1L;

    LineTooLong(int maxBytes) {
      super("a line of more than " + maxBytes + " bytes");
    }
  }

  /** Returns the next line; empty at the end of the stream. The last line needs no line feed. */
  public Optional<byte[]> next() throws IOException {
    int first = in.read();
    if (first < 0) {
      return Optional.empty();
    }
    ByteArrayOutputStream line = new ByteArrayOutputStream(256);
    for (int b = first; b >= 0 && b != '\n'; b = in.read()) {
      if (line.size() == maxBytes) {
        throw new LineTooLong(maxBytes);
      }
      line.write(b);
      in.moveTo(line, maxBytes);
    }
    return Optional.of(line.toByteArray());
  }
}
