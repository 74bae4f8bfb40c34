package dev.sorcha.peer.api.listener;

import dev.sorcha.peer.api.auth.Grant;
import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.base.facts.SharedLimit;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Shares out the places for open streams, and interrupts their threads when the API closes. */
public final class OpenStreams {

  /** The most streams of one application. The shares of others come on top. */
  public static final int MAX = 16;

  /** The same for waiting watches of tables. It suffices for the tables of two MQTT bridges. */
  public static final int MAX_WATCHES = 64;

  private final String noun;
  private final SharedLimit limit;

  /** The number of streams of each application that has any. Guarded by this object. */
  private final Map<String, Long> open = new HashMap<>();

  private final Map<Thread, Grant> writers = new ConcurrentHashMap<>();
  private volatile boolean closing;

  public OpenStreams() {
    this("stream", new SharedLimit(MAX, 4, 4));
  }

  private OpenStreams(String noun, SharedLimit limit) {
    this.noun = noun;
    this.limit = limit;
  }

  /** Returns separate places for watches, which give theirs up and ask again at each change. */
  public static OpenStreams forWatches() {
    return new OpenStreams("waiting watch", new SharedLimit(MAX_WATCHES, 16, 16));
  }

  /**
   * Reserves a place for a stream.
   *
   * @throws ApiException with TOO_MANY_STREAMS or SHUTTING_DOWN
   */
  public synchronized void enter(Grant grant) {
    if (closing) {
      throw new ApiException(ErrorCode.SHUTTING_DOWN, "the node is shutting down");
    }
    if (!limit.admits(grant.shareOwner(), open)) {
      throw new ApiException(
          ErrorCode.TOO_MANY_STREAMS,
          "there is no room for another %s: %d are open, and '%s' has %d of them"
              .formatted(noun, count(), grant.name(), open.getOrDefault(grant.name(), 0L)));
    }
    open.merge(grant.name(), 1L, Long::sum);
  }

  private synchronized void leave(Grant grant) {
    open.computeIfPresent(grant.name(), (_, count) -> count == 1 ? null : count - 1);
    notifyAll();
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
      leave(grant);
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
  public synchronized int count() {
    return open.values().stream().mapToInt(Long::intValue).sum();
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
      return awaitEnd(System.nanoTime() + TimeUnit.SECONDS.toNanos(1));
    } catch (InterruptedException interruption) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private synchronized boolean awaitEnd(long deadline) throws InterruptedException {
    while (!open.isEmpty() && deadline - System.nanoTime() > 0) {
      TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
    }
    return open.isEmpty();
  }
}
