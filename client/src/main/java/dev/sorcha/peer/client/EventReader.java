package dev.sorcha.peer.client;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/** Reads the lines of an event stream, and the raw payloads between them. One thread uses it. */
final class EventReader {

  private static final int MAX_PAYLOAD_BYTES = 64 << 20;

  /** Far more than the JSON of any event takes. */
  private static final int MAX_LINE_BYTES = 4 << 20;

  private final InputStream in;
  private final byte[] buffer = new byte[64 << 10];
  private int at;
  private int end;
  private boolean isAfterCarriageReturn;

  EventReader(InputStream in) {
    this.in = in;
  }

  /** Returns whether the next line has begun to arrive. */
  boolean ready() throws IOException {
    while (at == end && in.available() > 0) {
      fill();
    }
    return at < end;
  }

  /** Returns the next line, which ends with CR, LF or both. */
  String readLine() throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream(0);
    while (line.size() <= MAX_LINE_BYTES) {
      int start = at;
      while (at < end && buffer[at] != '\n' && buffer[at] != '\r') {
        at++;
      }
      line.write(buffer, start, at - start);
      if (at < end) {
        isAfterCarriageReturn = buffer[at++] == '\r';
        skipLineFeed();
        return line.toString(StandardCharsets.UTF_8);
      }
      fill();
    }
    throw new IOException("a line has more than " + MAX_LINE_BYTES + " bytes");
  }

  /** Returns a payload of the announced length, and skips the line end after it. */
  byte[] readPayload(String length) throws IOException {
    byte[] payload = new byte[parseLength(length)];
    for (int filled = 0; filled < payload.length; ) {
      if (at == end) {
        fill();
      }
      int count = Math.min(end - at, payload.length - filled);
      System.arraycopy(buffer, at, payload, filled, count);
      at += count;
      filled += count;
    }
    if (!readLine().isEmpty()) {
      throw new IOException("a payload is longer than announced");
    }
    return payload;
  }

  private static int parseLength(String text) throws IOException {
    try {
      return Objects.checkIndex(Integer.parseInt(text.strip()), MAX_PAYLOAD_BYTES + 1);
    } catch (NumberFormatException | IndexOutOfBoundsException invalid) {
      throw new IOException("a payload has an invalid length", invalid);
    }
  }

  private void fill() throws IOException {
    int count = in.read(buffer);
    if (count < 0) {
      throw new IOException("the node ended it");
    }
    at = 0;
    end = count;
    skipLineFeed();
  }

  private void skipLineFeed() {
    if (isAfterCarriageReturn && at < end) {
      isAfterCarriageReturn = false;
      at += buffer[at] == '\n' ? 1 : 0;
    }
  }
}
