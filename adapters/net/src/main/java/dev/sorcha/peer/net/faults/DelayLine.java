package dev.sorcha.peer.net.faults;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayDeque;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/**
 * One direction of a connection. Data comes out in order, delayed as {@link TcpModel} computes.
 * During an outage it is kept and retried after growing pauses, as TCP does. Used by one thread.
 *
 * <p>A line accepts all data. The sender must check {@link #isFull} and stop writing.
 */
final class DelayLine {

  /** About the default buffers of a connection on Linux, {@code tcp_rmem} and {@code tcp_wmem}. */
  static final int FULL_BYTES = 1 << 20;

  /** A clock with timers. */
  interface Timer {
    long nanoTime();

    void after(long nanos, Runnable task);
  }

  /** The receiving end. */
  interface Exit {
    /** Takes ownership of the buffer. */
    void bytes(ByteBuf bytes);

    /** Called after one or more buffers. */
    void flush();

    /** The stream has ended. */
    void end();
  }

  private record Segment(ByteBuf bytes, boolean last, long dueNanos) {}

  private final TcpModel tcp;
  private final RandomGenerator random;
  private final Timer timer;
  private final BooleanSupplier passes;
  private final Exit exit;
  private final ArrayDeque<Segment> held = new ArrayDeque<>();
  private int heldBytes;
  private long lastDue = Long.MIN_VALUE;

  /** Next attempt for the oldest segment, if it did not get through. */
  private long retryNanos = Long.MIN_VALUE;

  private int retransmissions;
  private boolean armed;
  private boolean ready;
  private boolean discarding;

  /** Creates a line whose receiver is not connected. */
  DelayLine(TcpModel tcp, RandomGenerator random, Timer timer, BooleanSupplier passes, Exit exit) {
    this.tcp = tcp;
    this.random = random;
    this.timer = timer;
    this.passes = passes;
    this.exit = exit;
  }

  /** The receiver is connected. */
  void ready() {
    ready = true;
    pump();
  }

  /** Takes ownership of the buffer, and delays it by {@code extraNanos} more than TCP would. */
  void send(ByteBuf bytes, long extraNanos) {
    if (discarding) {
      bytes.release();
      return;
    }
    if (tcp.isPerfect()) {
      hold(bytes, false, extraNanos);
    } else {
      while (bytes.isReadable()) {
        int size = Math.min(TcpModel.SEGMENT_BYTES, bytes.readableBytes());
        hold(bytes.readRetainedSlice(size), false, extraNanos);
      }
      bytes.release();
    }
    pump();
  }

  /** The sender has closed the stream. */
  void end() {
    if (!discarding) {
      hold(Unpooled.EMPTY_BUFFER, true, 0);
      pump();
    }
  }

  /** Retransmits now instead of after the current pause. */
  void retryNow() {
    retryNanos = Long.MIN_VALUE;
    retransmissions = 0;
    armed = false;
    pump();
  }

  private void hold(ByteBuf bytes, boolean last, long extraNanos) {
    lastDue = Math.max(lastDue, timer.nanoTime() + tcp.transitNanos(random) + extraNanos);
    held.add(new Segment(bytes, last, lastDue));
    heldBytes += bytes.readableBytes();
  }

  private void pump() {
    boolean delivered = false;
    while (ready && !armed && !held.isEmpty()) {
      long wait = Math.max(held.getFirst().dueNanos(), retryNanos) - timer.nanoTime();
      if (wait > 0) {
        arm(wait);
      } else if (!passes.getAsBoolean()) {
        retryNanos = timer.nanoTime() + tcp.timeoutNanos(retransmissions++);
      } else {
        retransmissions = 0;
        deliver(held.remove());
        delivered = true;
      }
    }
    if (delivered) {
      exit.flush();
    }
  }

  private void arm(long nanos) {
    armed = true;
    timer.after(
        nanos,
        () -> {
          armed = false;
          pump();
        });
  }

  private void deliver(Segment segment) {
    heldBytes -= segment.bytes().readableBytes();
    if (segment.last()) {
      exit.end();
    } else {
      exit.bytes(segment.bytes());
    }
  }

  boolean isEmpty() {
    return held.isEmpty();
  }

  /** Whether the line holds as much data as a connection may have on its way. */
  boolean isFull() {
    return heldBytes >= FULL_BYTES;
  }

  /** Drops all data, because the receiver is gone. */
  void discard() {
    discarding = true;
    held.forEach(segment -> segment.bytes().release());
    held.clear();
    heldBytes = 0;
  }
}
