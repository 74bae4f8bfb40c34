package dev.sorcha.peer.node.peerport;

import dev.sorcha.peer.node.peerport.fragments.FragmentFrames;
import dev.sorcha.peer.node.peerport.fragments.Fragmenter;
import dev.sorcha.peer.wire.communication.PeerMessage;
import dev.sorcha.peer.wire.link.Fragment;
import dev.sorcha.peer.wire.link.Interrupted;
import io.grpc.stub.CallStreamObserver;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Messages that wait to be written on one link. The loop adds them; the transport signals when it
 * can accept more. The first of the two threads writes, and the other leaves its work to it. No
 * thread waits or locks.
 *
 * <p>Long bodies, chunks and the bodies of the history wait until no other message does: a transfer
 * must not delay messages behind it. If the peer takes fragments, they also wait for room on the
 * line.
 *
 * <p>Bounded in bytes: the link to a peer that does not read is closed.
 */
final class OutboundQueue {

  /** Eight of the largest bodies. A guess. */
  static final long MAX_BYTES = 8L << 20;

  /** Memory of a waiting message beyond its size, from the layouts of its objects. */
  static final int MESSAGE_BYTES = 128;

  private final CallStreamObserver<PeerMessage> out;
  private final WireBytes wireBytes;
  private final ConcurrentLinkedQueue<Waiting> messages = new ConcurrentLinkedQueue<>();
  private final ConcurrentLinkedQueue<Waiting> bulk = new ConcurrentLinkedQueue<>();
  private final AtomicLong bytes = new AtomicLong();
  private final AtomicInteger work = new AtomicInteger();

  /** Fragments of the peer that this node has to confirm, and own ones that it has confirmed. */
  private final AtomicInteger receiptsOwed = new AtomicInteger();

  private final AtomicLong receiptsHeard = new AtomicLong();

  /** Null unless the peer takes fragments. Only the writing thread uses it. */
  private volatile @Nullable Fragmenter fragmenter;

  /** Size of the last message, while the transport accepts no further one. */
  private volatile long unsent;

  /** Whether the transport had no memory for a message, which is lost. */
  private volatile boolean failed;

  private volatile boolean isLineFast;
  private volatile boolean finishing;
  private volatile boolean ended;
  private volatile @Nullable Runnable closing;

  /** Whether the stream is half-closed. Only the writing thread uses it. */
  private boolean completed;

  /**
   * A message to write.
   *
   * @param compress whether to compress it
   * @param left called when it is written or discarded
   */
  private record Waiting(PeerMessage message, boolean compress, Runnable left) {}

  OutboundQueue(CallStreamObserver<PeerMessage> out, WireBytes wireBytes) {
    this.out = out;
    this.wireBytes = wireBytes;
  }

  /**
   * Adds messages.
   *
   * @param compress whether to compress them
   * @return false if the limit is exceeded or a message is lost: the caller must close the link
   */
  boolean add(List<PeerMessage> added, boolean compress) {
    return add(messages, added, compress, () -> {});
  }

  /**
   * Adds messages that all others overtake.
   *
   * @param left called once per message, when it is written or discarded
   */
  boolean addBulk(List<PeerMessage> added, boolean compress, Runnable left) {
    return add(bulk, added, compress, left);
  }

  private boolean add(Queue<Waiting> to, List<PeerMessage> added, boolean compress, Runnable left) {
    for (PeerMessage message : added) {
      bytes.addAndGet(message.getSerializedSize() + MESSAGE_BYTES);
      to.add(new Waiting(message, compress, left));
    }
    drain();
    return bytes.get() <= MAX_BYTES && !failed;
  }

  /** The peer's hello says that it takes fragments. Later ones change nothing. */
  void onFragmentsTaken(List<Interrupted> interrupted) {
    if (fragmenter == null) {
      fragmenter = new Fragmenter(interrupted);
    }
  }

  /** Confirms a fragment of the peer, ahead of all other messages. */
  void confirmFragment() {
    receiptsOwed.incrementAndGet();
    drain();
  }

  /** The peer confirms fragments, which makes room on the line. */
  void onReceipt(int count) {
    receiptsHeard.addAndGet(Math.max(0, count));
    drain();
  }

  /** Whether the receipts so far show a fast line. */
  boolean isLineFast() {
    return isLineFast;
  }

  /** Whether long messages wait for the line. */
  boolean hasBulk() {
    return !bulk.isEmpty();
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
      cutter.onReceipts(receiptsHeard.getAndSet(0), System.nanoTime());
      isLineFast = cutter.isLineFast();
    }
    while (!ended && !failed && out.isReady()) {
      Waiting next = next(cutter);
      if (next == null) {
        break;
      }
      last = next.message().getSerializedSize();
      // Has no effect unless gRPC has agreed on a compression.
      out.setMessageCompression(next.compress() && (cutter == null || !cutter.isLineFast()));
      long before = wireBytes.written();
      try {
        out.onNext(next.message());
      } catch (OutOfMemoryError full) {
        // Netty's limit for buffers is reached. On the loop's thread the error would stop the node.
        failed = true;
      }
      if (cutter != null) {
        cutter.onWritten(wireBytes.written() - before, System.nanoTime());
      }
      next.left().run();
    }
    unsent = ended || out.isReady() ? 0 : last;
    if (finishing && !ended && messages.isEmpty() && bulk.isEmpty()) {
      ended = true;
      complete();
    }
    if (ended) {
      messages.clear();
      for (Waiting next = bulk.poll(); next != null; next = bulk.poll()) {
        next.left().run();
      }
      bytes.set(0);
      Runnable close = closing;
      if (close != null) {
        closing = null;
        close.run();
      }
    }
  }

  /** Takes the most urgent message that may be written now. */
  private @Nullable Waiting next(@Nullable Fragmenter cutter) {
    if (receiptsOwed.get() > 0) {
      return new Waiting(FragmentFrames.receipt(receiptsOwed.getAndSet(0)), false, () -> {});
    }
    if (!messages.isEmpty()) {
      return take(messages);
    }
    Waiting whole = bulk.peek();
    // A peer that is closing the link sends no more receipts.
    if (whole == null || (cutter != null && !cutter.hasRoom() && !finishing)) {
      return null;
    }
    if (cutter == null) {
      return take(bulk);
    }
    Fragment fragment = cutter.next(whole.message().getPayload(), System.nanoTime());
    Runnable left = Fragmenter.isLast(fragment) ? take(bulk).left() : () -> {};
    return new Waiting(FragmentFrames.message(fragment), whole.compress(), left);
  }

  private Waiting take(Queue<Waiting> from) {
    Waiting taken = from.remove();
    bytes.addAndGet(-taken.message().getSerializedSize() - MESSAGE_BYTES);
    return taken;
  }
}
