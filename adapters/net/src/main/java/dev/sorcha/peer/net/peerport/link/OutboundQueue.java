package dev.sorcha.peer.net.peerport.link;

import dev.sorcha.peer.net.peerport.codec.GzipSections;
import dev.sorcha.peer.net.peerport.codec.SectionedGzip;
import dev.sorcha.peer.net.peerport.fragments.FragmentFrames;
import dev.sorcha.peer.net.peerport.fragments.Fragmenter;
import dev.sorcha.peer.net.peerport.fragments.Lane;
import dev.sorcha.peer.net.peerport.fragments.SendOrder;
import dev.sorcha.peer.net.peerport.fragments.SendOrder.Waiting;
import dev.sorcha.peer.wire.communication.PeerMessage;
import dev.sorcha.peer.wire.link.Fragment;
import dev.sorcha.peer.wire.link.Interrupted;
import dev.sorcha.peer.wire.link.Receipt;
import io.grpc.stub.CallStreamObserver;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Messages that wait to be written on one link. The loop adds them; the transport signals when it
 * can accept more. The first of the two threads writes, and the other leaves its work to it. No
 * thread waits for a write.
 *
 * <p>Long bodies, chunks and the bodies of the history wait until no other message does: a transfer
 * must not delay messages behind it. If the peer takes fragments, they also wait for room on the
 * line.
 *
 * <p>On a paced link, all messages wait for room, and {@link SendOrder} shares it between the
 * lanes. A backlog then stays here, where priority messages can overtake it.
 *
 * <p>Bounded in bytes: the link to a peer that does not read is closed.
 */
public final class OutboundQueue {

  /** Eight of the largest bodies. A guess. */
  public static final long MAX_BYTES = 8L << 20;

  /** Memory of a waiting message beyond its size, from the layouts of its objects. */
  static final int MESSAGE_BYTES = 128;

  /** What gRPC, HTTP/2 and TLS add to a message, which can be half of a short one. */
  static final int FRAMING_BYTES = 36;

  private final CallStreamObserver<PeerMessage> out;
  private final WireBytes wireBytes;
  private final LongSupplier nanos;
  private final long openedAtNanos;
  private final SendOrder<Outgoing> waiting = new SendOrder<>();
  private final AtomicLong bytes = new AtomicLong();
  private final AtomicInteger work = new AtomicInteger();

  /** Fragments of the peer that this node has to confirm, and own ones that it has confirmed. */
  private final AtomicInteger receiptsOwed = new AtomicInteger();

  private final AtomicLong receiptsHeard = new AtomicLong();

  /** The time in the peer's last receipt. */
  private volatile long peerMillis;

  private volatile IntConsumer recordLimit = _ -> {};

  /** Null unless the peer takes fragments. Only the writing thread uses it. */
  private volatile @Nullable Fragmenter fragmenter;

  /** Size of the last message, while the transport accepts no further one. */
  private volatile long unsent;

  /** Whether the transport had no memory for a message, which is lost. */
  private volatile boolean failed;

  private volatile long confirmedBytes;
  private volatile boolean isPaced;
  private volatile boolean isLineFast;
  private volatile boolean finishing;
  private volatile boolean ended;
  private volatile @Nullable Runnable closing;

  /** Whether the stream is half-closed. Only the writing thread uses it. */
  private boolean completed;

  /**
   * A message to write.
   *
   * @param compress the sections of its payload; empty to send it uncompressed
   * @param left called when it is written or discarded
   */
  private record Outgoing(PeerMessage encoded, Optional<GzipSections> compress, Runnable left) {}

  OutboundQueue(CallStreamObserver<PeerMessage> out, WireBytes wireBytes, LongSupplier nanos) {
    this.nanos = nanos;
    this.openedAtNanos = nanos.getAsLong();
    this.out = out;
    this.wireBytes = wireBytes;
  }

  /**
   * Adds ordinary messages.
   *
   * @param compress as in {@link Outgoing}
   * @return false if the limit is exceeded or a message is lost: the caller must close the link
   */
  boolean add(List<PeerMessage> added, Optional<GzipSections> compress) {
    return add(Lane.ORDINARY, added, compress, () -> {});
  }

  /**
   * Adds messages to a lane.
   *
   * @param left called once per message, when it is written or discarded
   */
  boolean add(Lane lane, List<PeerMessage> added, Optional<GzipSections> compress, Runnable left) {
    for (PeerMessage message : added) {
      bytes.addAndGet(memoryOf(message));
      waiting.add(lane, new Outgoing(message, compress, left));
    }
    return onAdded();
  }

  /** Adds an ordinary message that keeps its place among the priority messages too. */
  boolean addBarrier(PeerMessage message) {
    bytes.addAndGet(memoryOf(message));
    waiting.addBarrier(new Outgoing(message, Optional.empty(), () -> {}));
    return onAdded();
  }

  private boolean onAdded() {
    drain();
    return bytes.get() <= MAX_BYTES && !failed;
  }

  private static long memoryOf(PeerMessage message) {
    return (long) message.getSerializedSize() + MESSAGE_BYTES;
  }

  /**
   * The peer's hello says that it takes fragments. Later ones change nothing.
   *
   * @param isPaced whether both ends pace all their messages
   */
  void onFragmentsTaken(List<Interrupted> interrupted, boolean isPaced) {
    if (fragmenter == null) {
      this.isPaced = isPaced;
      fragmenter = new Fragmenter(interrupted);
    }
  }

  /** Names the setter for the size of the connection's TLS records. Only a paced link calls it. */
  void limitRecordsWith(IntConsumer recordLimit) {
    this.recordLimit = recordLimit;
  }

  boolean isPaced() {
    return isPaced;
  }

  /** Confirms a fragment of the peer, ahead of all other messages. */
  void confirmFragment() {
    receiptsOwed.incrementAndGet();
    drain();
  }

  /** The peer confirms fragments, which makes room on the line. */
  void onReceipt(Receipt receipt) {
    peerMillis = receipt.getAtMillis();
    receiptsHeard.addAndGet(Math.max(0, receipt.getCount()));
    drain();
  }

  /** Whether the receipts so far show a fast line. */
  boolean isLineFast() {
    return isLineFast;
  }

  /** Whether long messages wait for the line. */
  boolean hasBulk() {
    return waiting.has(Lane.BULK);
  }

  /** Whether the pace of the line holds other messages back, which may be requests. */
  boolean hasBacklog() {
    return isPaced && (waiting.has(Lane.ORDINARY) || waiting.has(Lane.PRIORITY));
  }

  /** All bytes that receipts have confirmed. */
  long confirmedBytes() {
    return confirmedBytes;
  }

  /** Whether a message is lost: the caller must close the link. */
  boolean hasFailed() {
    return failed;
  }

  /** Bytes that the peer has not read. */
  long held() {
    return bytes.get() + unsent;
  }

  /** Bytes that the transport has taken and cannot send. */
  long unsent() {
    return unsent;
  }

  /** Half-closes the stream after all waiting messages. */
  void finish() {
    finishing = true;
    drain();
  }

  /** Discards all messages, because the stream has ended. */
  void end() {
    ended = true;
    drain();
  }

  /**
   * Closes the stream after the message that another thread may be writing: gRPC throws if a
   * message follows the end, and on the loop's thread that would stop the node.
   */
  void end(Runnable close) {
    closing = close;
    end();
  }

  /** Discards the waiting messages, and half-closes the stream unless that has happened. */
  void endAndComplete() {
    end(this::complete);
  }

  private void complete() {
    if (!completed) {
      completed = true;
      out.onCompleted();
    }
  }

  /** Writes as much as the transport accepts. */
  void drain() {
    if (work.getAndIncrement() != 0) {
      return;
    }
    int seen = 1;
    do {
      write();
      seen = work.addAndGet(-seen);
    } while (seen != 0);
  }

  private void write() {
    long last = unsent;
    Fragmenter cutter = fragmenter;
    if (cutter != null && receiptsHeard.get() > 0) {
      cutter.onReceipts(receiptsHeard.getAndSet(0), peerMillis, nanos.getAsLong());
      confirmedBytes = cutter.confirmedBytes();
      isLineFast = cutter.isLineFast();
    }
    while (!ended && !failed && out.isReady()) {
      PeerMessage written = writeNext(cutter);
      if (written == null) {
        break;
      }
      last = written.getSerializedSize();
    }
    unsent = ended || out.isReady() ? 0 : last;
    if (finishing && !ended && waiting.isEmpty()) {
      ended = true;
      complete();
    }
    if (ended) {
      waiting.discardAll(it -> it.left().run());
      bytes.set(0);
      Runnable close = closing;
      if (close != null) {
        closing = null;
        close.run();
      }
    }
  }

  /** Writes and returns the next message or fragment, unless all must wait. */
  private @Nullable PeerMessage writeNext(@Nullable Fragmenter cutter) {
    if (receiptsOwed.get() > 0) {
      long atMillis =
          isPaced ? TimeUnit.NANOSECONDS.toMillis(nanos.getAsLong() - openedAtNanos) : 0;
      PeerMessage receipt = FragmentFrames.receipt(receiptsOwed.getAndSet(0), atMillis);
      transmit(receipt, Optional.empty());
      return receipt;
    }
    Waiting<Outgoing> next = waiting.peek(isPaced);
    if (next == null) {
      return null;
    }
    PeerMessage whole = next.message().encoded();
    // A fragment would lose the time that a hello, a ping and a pong carry beside their frame.
    if (cutter == null || whole.getTimestamp() != 0 || !(isPaced || next.lane() == Lane.BULK)) {
      writeWhole(next);
      return whole;
    }
    long now = nanos.getAsLong();
    // A peer that is closing the link sends no more receipts.
    if (!cutter.hasRoom(next.lane(), now) && !finishing) {
      return null;
    }
    if (cutter.takesPlain(next.lane(), whole.getSerializedSize(), now)) {
      cutter.onPlainWritten(writeWhole(next) + FRAMING_BYTES, now);
      return whole;
    }
    Fragment fragment = cutter.next(next.lane(), whole.getPayload(), now);
    if (isPaced) {
      recordLimit.accept(cutter.recordBytes());
    }
    PeerMessage part = FragmentFrames.message(fragment);
    int end = fragment.getOffset() + fragment.getData().size();
    cutter.onWritten(writePart(next, part, fragment.getOffset(), end), nanos.getAsLong());
    return part;
  }

  private long writeWhole(Waiting<Outgoing> whole) {
    PeerMessage message = whole.message().encoded();
    return writePart(whole, message, 0, message.getPayload().size());
  }

  /**
   * Writes a message that ends with this range of a waiting payload, and returns its size on the
   * wire.
   */
  private long writePart(Waiting<Outgoing> whole, PeerMessage part, int from, int to) {
    boolean isLast = to == whole.message().encoded().getPayload().size();
    if (isLast) {
      waiting.remove(whole);
      bytes.addAndGet(-memoryOf(whole.message().encoded()));
    }
    long before = wireBytes.written();
    transmit(
        part, whole.message().compress().map(it -> it.movedTo(part.getSerializedSize(), from, to)));
    long counted = wireBytes.written() - before;
    long size = counted > 0 ? counted : part.getSerializedSize();
    waiting.onSent(whole.lane(), size + FRAMING_BYTES);
    if (isLast) {
      whole.message().left().run();
    }
    return size;
  }

  private void transmit(PeerMessage message, Optional<GzipSections> compress) {
    // Has no effect unless gRPC has agreed on a compression.
    out.setMessageCompression(compress.isPresent() && !isLineFast);
    try {
      compress.ifPresentOrElse(
          sections -> SectionedGzip.sendWith(sections, () -> out.onNext(message)),
          () -> out.onNext(message));
    } catch (OutOfMemoryError full) {
      // Netty's limit for buffers is reached. On the loop's thread the error would stop the node.
      failed = true;
    }
  }
}
