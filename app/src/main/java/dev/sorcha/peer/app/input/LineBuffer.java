package dev.sorcha.peer.app.input;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.util.function.IntPredicate;

/** Buffers a stream of lines, and looks at what has arrived without waiting for more. */
public final class LineBuffer extends BufferedInputStream {

  private final char separator;

  public LineBuffer(InputStream in, char separator) {
    super(in, 65_536);
    this.separator = separator;
  }

  /** Returns the byte that ends a line. */
  char separator() {
    return separator;
  }

  /** Moves the buffered bytes before the next separator to a line, until that has a given size. */
  public void moveTo(ByteArrayOutputStream line, int maxBytes) {
    int length = Math.min(endOfLine(pos) - pos, maxBytes - line.size());
    line.write(buf, pos, length);
    pos += length;
  }

  /** Whether a whole line with such a byte is buffered. The test does not get separators. */
  boolean hasLineWith(IntPredicate test) {
    for (int at = pos; at < count; at++) {
      if (buf[at] != separator && test.test(buf[at])) {
        return endOfLine(at) < count;
      }
    }
    return false;
  }

  private int endOfLine(int from) {
    int at = from;
    while (at < count && buf[at] != separator) {
      at++;
    }
    return at;
  }
}
