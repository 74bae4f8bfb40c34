package dev.sorcha.peer.app.cli.terminal;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/**
 * Output stream that never blocks the program when its reader stops, such as a paused terminal. A
 * separate thread writes. Output that exceeds the buffer is dropped; when the reader continues, the
 * number of dropped lines is reported.
 */
final class NonBlockingOutput extends OutputStream {

  /** Some 5,000 log lines: a slow reader loses nothing (a guess). */
  static final int MAX_WAITING_BYTES = 1 << 20;

  /** Longest wait for the reader in {@link #close}. */
  private static final long CLOSE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final OutputStream target;
  private final LongConsumer onDropped;
  private final ByteArrayOutputStream waiting = new ByteArrayOutputStream();
  private long droppedLines;
  private boolean writing;

  /**
   * @param onDropped receives the number of dropped lines on the writing thread; may write to this
   *     stream
   */
  NonBlockingOutput(String thread, OutputStream target, LongConsumer onDropped) {
    this.target = target;
    this.onDropped = onDropped;
    Thread.ofPlatform().daemon().name(thread).start(this::copy);
  }

  @Override
  public void write(int b) {
    write(new byte[] {(byte) b}, 0, 1);
  }

  @Override
  public synchronized void write(byte[] bytes, int offset, int length) {
    if (waiting.size() + length > MAX_WAITING_BYTES) {
      for (int i = offset; i < offset + length; i++) {
        droppedLines += bytes[i] == '\n' ? 1 : 0;
      }
      return;
    }
    waiting.write(bytes, offset, length);
    notifyAll();
  }

  /** Waits until everything is written, one second at most. */
  @Override
  public synchronized void close() {
    long end = System.nanoTime() + CLOSE_NANOS;
    try {
      for (long left = CLOSE_NANOS;
          left > 0 && (writing || waiting.size() > 0);
          left = end - System.nanoTime()) {
        TimeUnit.NANOSECONDS.timedWait(this, left);
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private void copy() {
    try {
      while (true) {
        byte[] batch;
        long dropped;
        synchronized (this) {
          writing = false;
          notifyAll();
          while (waiting.size() == 0) {
            wait();
          }
          writing = true;
          batch = waiting.toByteArray();
          waiting.reset();
          dropped = droppedLines;
          droppedLines = 0;
        }
        // The report is the first line after the gap.
        if (dropped > 0) {
          onDropped.accept(dropped);
        }
        writeOut(batch);
      }
    } catch (InterruptedException ended) {
      Thread.currentThread().interrupt();
    }
  }

  private void writeOut(byte[] batch) {
    try {
      target.write(batch);
      target.flush();
    } catch (IOException readerIsGone) {
      // A node continues without a reader.
    }
  }
}
