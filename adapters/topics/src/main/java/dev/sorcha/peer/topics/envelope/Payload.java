package dev.sorcha.peer.topics.envelope;

import com.google.protobuf.ByteString;

/** Bytes that are in memory, or are read from the disk on demand. One thread uses them. */
public record Payload(int size, Source source) {

  /** Reads the bytes of a range, whose end is exclusive. */
  public interface Source {
    ByteString read(int from, int to);
  }

  public static Payload of(ByteString bytes) {
    return new Payload(bytes.size(), bytes::substring);
  }

  /** Reads from an offset on. The result is shorter than the maximum only at the end. */
  public ByteString read(int offset, int maxBytes) {
    return source.read(offset, offset + Math.min(maxBytes, size - offset));
  }

  public ByteString readAll() {
    return source.read(0, size);
  }

  Payload slice(int offset, int length) {
    return new Payload(length, (from, to) -> source.read(offset + from, offset + to));
  }
}
