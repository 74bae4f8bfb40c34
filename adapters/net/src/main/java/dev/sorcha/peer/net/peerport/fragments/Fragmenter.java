package dev.sorcha.peer.net.peerport.fragments;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.wire.link.Fragment;
import dev.sorcha.peer.wire.link.Interrupted;
import java.nio.ByteBuffer;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Cuts the frames of one link into fragments, one frame at a time in each lane. Not thread-safe.
 */
public final class Fragmenter {

  /**
   * Only bulk is worth a hash, by which a later link continues it. The other lanes have these keys.
   */
  private static final long PRIORITY_KEY = 1;

  private static final long ORDINARY_KEY = 2;

  /** How far a frame is cut. The peer has or will get the bytes before the offset. */
  private record Position(long key, int offset) {}

  private final SendWindow window = new SendWindow();
  private final Map<Lane, Position> begun = new EnumMap<>(Lane.class);

  /**
   * How much the peer has of incomplete frames, by their key. This mirrors its {@link Reassembly},
   * in which new frames displace those that earlier links interrupted.
   */
  private final LinkedHashMap<Long, Integer> heldByPeer = new LinkedHashMap<>();

  /**
   * @param interrupted as in the peer's hello
   */
  public Fragmenter(List<Interrupted> interrupted) {
    interrupted.stream()
        .limit(Reassembly.MAX_FRAMES)
        .forEach(frame -> heldByPeer.put(frame.getKey(), frame.getBytes()));
  }

  /** Whether the line has room for more of a lane. */
  public boolean hasRoom(Lane lane, long nowNanos) {
    return window.hasRoom(lane == Lane.PRIORITY, nowNanos);
  }

  /** Whether the first frame of a lane may go as a plain message, which costs no receipt. */
  public boolean takesPlain(Lane lane, int bytes, long nowNanos) {
    return lane != Lane.BULK && !begun.containsKey(lane) && window.takesPlain(bytes, nowNanos);
  }

  /** The link has written a plain message, which occupies the line too. */
  public void onPlainWritten(long wireBytes, long nowNanos) {
    window.onPlainSent(wireBytes, nowNanos);
  }

  /** Returns the next fragment of a lane's frame. Pass the same frame until it {@link #isLast}. */
  public Fragment next(Lane lane, ByteString frame, long nowNanos) {
    int max = window.nextBytes(nowNanos);
    Position from = begun.remove(lane);
    if (from == null) {
      from = begin(lane, frame, max, nowNanos);
    }
    int end = Math.min(from.offset() + max, frame.size());
    heldByPeer.remove(from.key());
    if (end < frame.size()) {
      begun.put(lane, new Position(from.key(), end));
      heldByPeer.put(from.key(), end);
    }
    if (heldByPeer.size() > Reassembly.MAX_FRAMES) {
      heldByPeer.pollFirstEntry();
    }
    window.onSent(end - from.offset(), nowNanos);
    return Fragment.newBuilder()
        .setKey(from.key())
        .setSize(frame.size())
        .setOffset(from.offset())
        .setData(frame.substring(from.offset(), end))
        .build();
  }

  /**
   * The link has written the last fragment. The window counts its size after compression, which is
   * what occupies the line.
   *
   * @param wireBytes 0 if unknown
   */
  public void onWritten(long wireBytes, long nowNanos) {
    if (wireBytes > 0) {
      window.resizeLast((int) wireBytes, nowNanos);
    }
  }

  /** The size of a TLS record that delays no fragment for long. */
  public int recordBytes() {
    return window.recordBytes();
  }

  /** All bytes that the peer has confirmed. */
  public long confirmedBytes() {
    return window.delivered();
  }

  /** Whether the line has shown that it is faster than compression. */
  public boolean isLineFast() {
    return window.isFast();
  }

  private Position begin(Lane lane, ByteString frame, int max, long nowNanos) {
    if (lane != Lane.BULK) {
      return new Position(lane == Lane.PRIORITY ? PRIORITY_KEY : ORDINARY_KEY, 0);
    }
    boolean mayContinue =
        heldByPeer.keySet().stream().anyMatch(key -> key != PRIORITY_KEY && key != ORDINARY_KEY);
    if (!mayContinue && (frame.size() <= max || window.isFast())) {
      // Repeating this frame costs less than its hash. Its parts only need a key of their own.
      return new Position(frame.size() <= max ? 0 : nowNanos | Long.MIN_VALUE, 0);
    }
    long key = keyOf(frame);
    int held = heldByPeer.getOrDefault(key, 0);
    return new Position(key, held > 0 && held < frame.size() ? held : 0);
  }

  private static long keyOf(ByteString frame) {
    return ByteBuffer.wrap(TxId.hash(frame.toByteArray(), 0, frame.size()).toBytes()).getLong();
  }

  /** Whether a fragment completes its frame. */
  public static boolean isLast(Fragment fragment) {
    return (long) fragment.getOffset() + fragment.getData().size() == fragment.getSize();
  }

  /**
   * The peer confirms so many fragments. Receipts for none are ignored.
   *
   * @param peerMillis the time in the last receipt; 0 if it has none
   */
  public void onReceipts(long count, long peerMillis, long nowNanos) {
    for (long i = 0; i < count && !window.isEmpty(); i++) {
      window.onReceipt(peerMillis, nowNanos);
    }
  }
}
