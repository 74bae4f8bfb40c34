package dev.sorcha.peer.node.api.listener;

import dev.sorcha.peer.node.api.auth.Grant;
import dev.sorcha.peer.node.api.service.ApiException;
import dev.sorcha.peer.node.api.service.ErrorCode;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Limits open streams to {@value #MAX}, and interrupts their threads when the API closes. */
public final class OpenStreams {

  public static final int MAX = 16;

  private final Semaphore slots = new Semaphore(MAX);
  private final Map<Thread, Grant> writers = new ConcurrentHashMap<>();
  private volatile boolean closing;

  /**
   * Reserves a place for a stream.
   *
   * @throws ApiException with TOO_MANY_STREAMS or SHUTTING_DOWN
   */
  public void enter() {
    if (closing) {
      throw new ApiException(ErrorCode.SHUTTING_DOWN, "the node is shutting down");
    }
    if (!slots.tryAcquire()) {
      throw new ApiException(
          ErrorCode.TOO_MANY_STREAMS, MAX + " streams are open, which is the limit");
    }
  }

  /**
   * Writes a stream on this thread and releases its place, which {@link #enter} reserved.
   *
   * @param grant of the reader; the stream ends with it
   */
  public void write(Grant grant, Writer writer) throws InterruptedException {
    Thread self = Thread.currentThread();
    writers.put(self, grant);
    try {
      if (!closing) {
        writeInterruptibly(writer);
      }
    } finally {
      writers.remove(self);
      slots.release();
    }
  }

  /** Runs a writer. An interrupt that ends a read of the store is not an error of the store. */
  public static void writeInterruptibly(Writer writer) throws InterruptedException {
    try {
      writer.write();
    } catch (IllegalStateException failure) {
      if (Thread.interrupted()) {
        InterruptedException ended = new InterruptedException("the stream was ended");
        ended.initCause(failure);
        throw ended;
      }
      throw failure;
    }
  }

  /** Writes a stream until its end. */
  @FunctionalInterface
  public interface Writer {
    void write() throws InterruptedException;
  }

  /** Ends the streams of all other grants. */
  public void endUnless(Predicate<Grant> current) {
    writers.forEach((writer, grant) -> {
      if (!current.test(grant)) {
        writer.interrupt();
      }
    });
  }

  /** Returns the number of open streams. */
  public int count() {
    return MAX - slots.availablePermits();
  }

  /** Whether the API is closing, which ends all streams. */
  public boolean closing() {
    return closing;
  }

  /**
   * Refuses new streams, ends the open ones, and waits for them up to one second. A stream blocked
   * in a write ends with its connection.
   *
   * @return whether all streams have ended
   */
  public boolean close() {
    closing = true;
    writers.keySet().forEach(Thread::interrupt);
    try {
      return slots.tryAcquire(MAX, 1, TimeUnit.SECONDS);
    } catch (InterruptedException interruption) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
