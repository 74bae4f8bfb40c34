package dev.sorcha.peer.api.httpserver;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.util.BufferUtil;

/**
 * Interrupts the thread of a request when its client closes the connection.
 *
 * <p>Jetty does not read from an HTTP/1.1 connection while a handler runs, so a handler that waits
 * would not notice the end until a write fails. The watch reads in Jetty's place, from the
 * decrypted side of a TLS connection. It polls with the non-blocking {@link EndPoint#fill}, because
 * a read callback could not be withdrawn when Jetty needs the connection for the next request.
 *
 * <p>Close the watch before the response is complete, or it may read that next request.
 */
final class DisconnectWatch implements AutoCloseable {

  private static final Duration INTERVAL = Duration.ofMillis(200);

  private final Request request;
  private final EndPoint endPoint;
  private final Thread handler = Thread.currentThread();
  private final ByteBuffer discarded = BufferUtil.allocate(4 << 10);
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition closing = lock.newCondition();

  private boolean isClosed;
  private boolean isDisconnected;
  private boolean hasDiscarded;

  private DisconnectWatch(Request request) {
    this.request = request;
    this.endPoint = request.getConnectionMetaData().getConnection().getEndPoint();
  }

  /** Starts to watch for the calling thread, which must not read the request's body any more. */
  static DisconnectWatch start(Request request) {
    // The watch must not take the end of the body for a further request.
    request.consumeAvailable();
    DisconnectWatch watch = new DisconnectWatch(request);
    Thread.ofVirtual().name("api-disconnect-watch").start(watch::run);
    return watch;
  }

  private void run() {
    lock.lock();
    try {
      while (!isClosed && !isDisconnected) {
        closing.awaitNanos(INTERVAL.toNanos());
        if (!isClosed && hasEnded()) {
          isDisconnected = true;
          endPoint.close();
          handler.interrupt();
        }
      }
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    } finally {
      lock.unlock();
    }
  }

  private boolean hasEnded() {
    try {
      BufferUtil.clear(discarded);
      int read = endPoint.fill(discarded);
      hasDiscarded |= read > 0;
      return read < 0;
    } catch (IOException reset) {
      return true;
    }
  }

  /** Whether the client has closed the connection. */
  boolean isDisconnected() {
    lock.lock();
    try {
      return isDisconnected;
    } finally {
      lock.unlock();
    }
  }

  /** Stops watching, and clears the interrupt if the watch caused one. */
  @Override
  public void close() {
    lock.lock();
    try {
      isClosed = true;
      closing.signal();
      if (isDisconnected) {
        Thread.interrupted();
      } else if (hasDiscarded) {
        // The bytes were a pipelined request. Its client sends it again if the connection closes
        // after this response (RFC 9112, 9.3.2).
        Request.addCompletionListener(request, _ -> endPoint.close());
      }
    } finally {
      lock.unlock();
    }
  }
}
