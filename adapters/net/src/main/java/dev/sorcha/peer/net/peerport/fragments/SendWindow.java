package dev.sorcha.peer.net.peerport.fragments;

import dev.sorcha.peer.core.boundary.LineActivity;
import java.time.Duration;
import java.util.ArrayDeque;

/**
 * The bytes that may be on their way: as many as the line delivers in a round trip and one more
 * second. Bytes count after compression. Receipts come from the other end, so this also limits what
 * waits in sockets, proxies and modems, where no later frame can overtake it.
 *
 * <p>The rate is sampled as in BBR: the bytes delivered between sending a fragment and its receipt.
 *
 * <p>Receipts wait behind the peer's own data, so a download would throttle an upload. A paced link
 * therefore sends while its {@link ForwardQueue} is shorter than a second. Two windows limit the
 * harm of a wrong estimate.
 *
 * <p>Plain messages get no receipts. A link keeps its order, so the next fragment's receipt
 * confirms them too. They are forgotten once the slowest line would have delivered them, so a quiet
 * link needs no fragments.
 */
final class SendWindow {

  /** One second of the slowest supported line. */
  static final int MIN_BYTES = 4 << 10;

  /** About TCP's first window (RFC 6928). */
  private static final int FIRST_BYTES = 16 << 10;

  /** More than HTTP/2 lets a link have on its way. */
  private static final int MAX_BYTES = 16 << 20;

  /** TLS adds 2% to a record of this size. */
  private static final int MIN_RECORD_BYTES = 1 << 10;

  private static final int MAX_RECORD_BYTES = 16 << 10;

  /** Bounds the fragments that compression has made tiny. */
  private static final int MAX_FRAGMENTS = 1_024;

  /**
   * Limit for the growth per round trip. A line may let a first burst pass faster than the rest.
   */
  private static final int MAX_GROWTH = 3;

  private static final long QUEUE_NANOS = Duration.ofSeconds(1).toNanos();

  /** The longest supported round trip. Anything beyond it counts as a queue. */
  private static final long MAX_BASE_NANOS = Duration.ofSeconds(2).toNanos();

  /** After this pause the line may be another one, and is measured again. */
  private static final long IDLE_NANOS = Duration.ofSeconds(30).toNanos();

  /** Gzip takes about 20 MB a second on one processor, so it only slows such a line down. */
  private static final double FAST_BYTES_PER_SECOND = 10e6;

  /** A slow line may let a smaller burst pass at once. */
  private static final int MIN_FAST_SAMPLE_BYTES = 32 << 10;

  /**
   * A fragment with the plain messages before it.
   *
   * @param leadNanos how long before the fragment the first of those was sent
   */
  private record Sent(
      int fragmentBytes, long plainBytes, long leadNanos, long atNanos, long deliveredBefore) {
    long bytes() {
      return fragmentBytes + plainBytes;
    }
  }

  private final ArrayDeque<Sent> unconfirmed = new ArrayDeque<>();
  private long size = FIRST_BYTES;
  private long inFlight;
  private long delivered;
  private long baseNanos = MAX_BASE_NANOS;
  private long confirmedAtNanos;
  private boolean isFast;
  private ForwardQueue queue = new ForwardQueue();

  /** The plain messages since the last fragment. */
  private long plainBytes;

  private long plainSinceNanos;

  /** Whether more may be sent. Priority may overdraw, so that it does not wait for a receipt. */
  boolean hasRoom(boolean hasPriority, long nowNanos) {
    // Without a fragment on its way, no receipt would open the window again.
    if (isEmpty()) {
      return true;
    }
    int windows = (queue.isKnown() ? 2 : 1) + (hasPriority ? 1 : 0);
    return inFlight + plainBytes < windows * size
        && unconfirmed.size() < MAX_FRAGMENTS
        && (hasPriority || !queue.isBusyAt(seconds(nowNanos + QUEUE_NANOS)));
  }

  private static double seconds(long nanos) {
    return nanos / 1e9;
  }

  /** All bytes that the peer has confirmed. */
  long delivered() {
    return delivered;
  }

  /** Whether the line has shown that it is faster than compression. */
  boolean isFast() {
    return isFast;
  }

  boolean isEmpty() {
    return unconfirmed.isEmpty();
  }

  /** The size of the next fragment. Four fit into the window, so that receipts keep it moving. */
  int nextBytes(long nowNanos) {
    if (isEmpty() && nowNanos - confirmedAtNanos > IDLE_NANOS) {
      size = FIRST_BYTES;
      baseNanos = MAX_BASE_NANOS;
      isFast = false;
      queue = new ForwardQueue();
    }
    return (int) Math.max(MIN_BYTES / 2, size / 4);
  }

  /** An eighth of the window, because nothing in a TLS record can be read before its end. */
  int recordBytes() {
    return Math.clamp(size / 8, MIN_RECORD_BYTES, MAX_RECORD_BYTES);
  }

  /** Whether a message may go without asking for a receipt. */
  boolean takesPlain(int bytes, long nowNanos) {
    forgetPlain(nowNanos);
    return plainBytes + bytes <= nextBytes(nowNanos);
  }

  void onPlainSent(long bytes, long nowNanos) {
    forgetPlain(nowNanos);
    plainBytes += bytes;
    queue.add(bytes, seconds(nowNanos));
  }

  private void forgetPlain(long nowNanos) {
    if (plainBytes == 0
        || nowNanos - plainSinceNanos > LineActivity.slowestTime(plainBytes).toNanos()) {
      plainBytes = 0;
      plainSinceNanos = nowNanos;
    }
  }

  void onSent(int bytes, long nowNanos) {
    forgetPlain(nowNanos);
    unconfirmed.add(new Sent(bytes, plainBytes, nowNanos - plainSinceNanos, nowNanos, delivered));
    inFlight += bytes + plainBytes;
    plainBytes = 0;
  }

  /** Replaces the size of the last fragment with its size on the wire, and starts its time. */
  void resizeLast(int bytes, long nowNanos) {
    Sent last = unconfirmed.removeLast();
    unconfirmed.add(
        new Sent(bytes, last.plainBytes(), last.leadNanos(), nowNanos, last.deliveredBefore()));
    inFlight += bytes - last.fragmentBytes();
    queue.add(bytes, seconds(nowNanos));
  }

  /**
   * The oldest fragment on its way has arrived.
   *
   * @param peerMillis the time in the receipt; 0 if it has none
   */
  void onReceipt(long peerMillis, long nowNanos) {
    Sent sent = unconfirmed.remove();
    if (peerMillis != 0) {
      boolean wasAlone = sent.deliveredBefore() == delivered;
      queue.onArrived(sent.bytes(), seconds(sent.atNanos()), peerMillis / 1e3, wasAlone);
      unconfirmed.forEach(later -> queue.add(later.bytes(), seconds(later.atNanos())));
      queue.add(plainBytes, seconds(plainSinceNanos));
    }
    inFlight -= sent.bytes();
    delivered += sent.bytes();
    confirmedAtNanos = nowNanos;
    long took = Math.max(1, nowNanos - sent.atNanos());
    // The smallest window causes no queue, so a longer round trip is that of the line.
    baseNanos = Math.min(took, size == MIN_BYTES ? MAX_BASE_NANOS : baseNanos);
    double target = baseNanos + QUEUE_NANOS;
    double growth = Math.min(MAX_GROWTH, target / took);
    isFast =
        (isFast && growth >= 1)
            || (sent.fragmentBytes() >= MIN_FAST_SAMPLE_BYTES
                && sent.fragmentBytes() * 1e9 / took >= FAST_BYTES_PER_SECOND);
    // Plain messages that met no queue may have arrived long before their fragment.
    long span = growth < 1 ? took : took + sent.leadNanos();
    long fitting =
        (long) ((delivered - sent.deliveredBefore()) * Math.min(MAX_GROWTH, target / span));
    // A prompt receipt may show only that there was little to send.
    size = Math.clamp(growth < 1 ? fitting : Math.max(size, fitting), MIN_BYTES, MAX_BYTES);
  }
}
