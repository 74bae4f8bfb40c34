package dev.sorcha.peer.net.peerport.fragments;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.wire.link.Fragment;
import dev.sorcha.peer.wire.link.Interrupted;
import java.net.ProtocolException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Joins the fragments of one peer. It holds the beginning of a frame for each lane, and those of a
 * few frames that earlier links interrupted. Thread-safe.
 */
public final class Reassembly {

  static final int MAX_FRAMES = 4;

  /** Shorter parts would take more memory than they count for. */
  static final int MIN_PART_BYTES = 1 << 10;

  /** The limit of a message. */
  private static final int MAX_FRAME_BYTES = Frame.MAX_WHOLE + (64 << 10);

  /** The beginnings by key, the one that grew last at the end. */
  private final LinkedHashMap<Long, ByteString> begun = new LinkedHashMap<>();

  private volatile long bytes;

  /**
   * Adds a fragment.
   *
   * @return the frame, if it is complete
   * @throws ProtocolException if the fragment does not fit; the link cannot continue
   */
  public synchronized Optional<ByteString> add(Fragment fragment) throws ProtocolException {
    ByteString before = begun.getOrDefault(fragment.getKey(), ByteString.EMPTY);
    check(fragment, before.size());
    begun.remove(fragment.getKey());
    before = before.substring(0, fragment.getOffset());
    ByteString data = fragment.getData();
    boolean isLast = Fragmenter.isLast(fragment);
    if (!isLast) {
      // The copy frees the message, which may be much longer than its data.
      begun.put(fragment.getKey(), before.concat(ByteString.copyFrom(data.asReadOnlyByteBuffer())));
    }
    trim(MAX_FRAMES);
    if (!isLast) {
      return Optional.empty();
    }
    return Optional.of(
        before.isEmpty()
            ? data
            : UnsafeByteOperations.unsafeWrap(before.concat(data).toByteArray()));
  }

  private static void check(Fragment fragment, int held) throws ProtocolException {
    int size = fragment.getSize();
    int offset = fragment.getOffset();
    int length = fragment.getData().size();
    if (size < 1 || size > MAX_FRAME_BYTES) {
      throw new ProtocolException(
          "fragment size: %d (expected: 1..%d)".formatted(size, MAX_FRAME_BYTES));
    }
    if (offset < 0 || offset > held) {
      throw new ProtocolException("fragment offset: %d (expected: 0..%d)".formatted(offset, held));
    }
    int rest = size - offset;
    if (length > rest || length < Math.min(rest, MIN_PART_BYTES)) {
      throw new ProtocolException(
          "fragment data: %d bytes (expected: %d..%d)"
              .formatted(length, Math.min(rest, MIN_PART_BYTES), rest));
    }
  }

  /**
   * Takes over what another link to the same peer has received, and leaves room for a new frame.
   */
  public void inherit(Reassembly earlier) {
    Map<Long, ByteString> theirs = earlier.snapshot();
    synchronized (this) {
      theirs.forEach(
          (key, start) -> begun.merge(key, start, (a, b) -> a.size() >= b.size() ? a : b));
      trim(MAX_FRAMES - 1);
    }
  }

  private synchronized Map<Long, ByteString> snapshot() {
    return new LinkedHashMap<>(begun);
  }

  /** What the peer need not send again. */
  public List<Interrupted> interrupted() {
    return snapshot().entrySet().stream()
        .map(it ->
            Interrupted.newBuilder().setKey(it.getKey()).setBytes(it.getValue().size()).build())
        .toList();
  }

  public synchronized void clear() {
    trim(0);
  }

  private void trim(int frames) {
    while (begun.size() > frames) {
      begun.pollFirstEntry();
    }
    long sum = 0;
    for (ByteString start : begun.values()) {
      sum += start.size();
    }
    bytes = sum;
  }

  /** The memory that incomplete frames take. */
  public long bytes() {
    return bytes;
  }
}
