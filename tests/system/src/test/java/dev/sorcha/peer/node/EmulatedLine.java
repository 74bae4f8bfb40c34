package dev.sorcha.peer.node;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** A TCP relay on loopback with a delay, and with a rate that all its connections share. */
public final class EmulatedLine implements AutoCloseable {

  /** The address from which the far end sees the connections come. */
  static final String SOURCE = "127.0.0.9";

  private static final int SEGMENT_BYTES = 1_448;
  private static final int HEADER_BYTES = 52;

  public enum Speed {
    BROADBAND(10_000_000, 20),
    SLOWEST_SUPPORTED(32_000, 2_000);

    private final long bitsPerSecond;
    private final long oneWayNanos;

    Speed(long bitsPerSecond, long roundTripMillis) {
      this.bitsPerSecond = bitsPerSecond;
      this.oneWayNanos = TimeUnit.MILLISECONDS.toNanos(roundTripMillis) / 2;
    }
  }

  private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final Direction up = new Direction();
  private final Direction down = new Direction();
  private final Speed speed;
  private final int target;

  public EmulatedLine(Speed speed, int target) throws IOException {
    this.speed = speed;
    this.target = target;
    Thread.ofVirtual().start(this::accept);
  }

  public int port() {
    return listener.getLocalPort();
  }

  /** Returns the bytes of the direction that has carried fewer. */
  long bytesEachWay() {
    return Math.min(up.bytes.get(), down.bytes.get());
  }

  private void accept() {
    try {
      while (true) {
        Socket near = listener.accept();
        Thread.ofVirtual().start(() -> serve(near));
      }
    } catch (IOException closed) {
      // The test has ended.
    }
  }

  private void serve(Socket near) {
    try (near;
        Socket far = new Socket()) {
      // TCP's own handshake takes a round trip.
      TimeUnit.NANOSECONDS.sleep(2 * speed.oneWayNanos);
      far.bind(new InetSocketAddress(InetAddress.ofLiteral(SOURCE), 0));
      far.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), target));
      Thread.ofVirtual().start(() -> up.carry(near, far));
      down.carry(far, near);
    } catch (IOException | InterruptedException ended) {
      // The dialler sees a closed connection.
    }
  }

  private final class Direction {

    final AtomicLong bytes = new AtomicLong();
    private long freeAt = System.nanoTime();

    void carry(Socket from, Socket to) {
      byte[] buffer = new byte[SEGMENT_BYTES];
      try (to;
          ExecutorService inOrder =
              Executors.newSingleThreadExecutor(Thread.ofVirtual().factory())) {
        InputStream in = from.getInputStream();
        for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
          byte[] segment = Arrays.copyOf(buffer, read);
          long arrival = reserve(read);
          var _ = inOrder.submit(() -> deliver(segment, arrival, to));
        }
      } catch (IOException ended) {
        // Closing the other socket passes this on.
      }
    }

    /** Occupies the line for a segment, and returns the time of its arrival. */
    private synchronized long reserve(int size) {
      long bits = (long) (size + HEADER_BYTES) * Byte.SIZE;
      freeAt =
          Math.max(freeAt, System.nanoTime())
              + TimeUnit.SECONDS.toNanos(bits) / speed.bitsPerSecond;
      return freeAt + speed.oneWayNanos;
    }

    private long deliver(byte[] segment, long arrival, Socket to)
        throws IOException, InterruptedException {
      TimeUnit.NANOSECONDS.sleep(arrival - System.nanoTime());
      to.getOutputStream().write(segment);
      return bytes.addAndGet(segment.length);
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }
}
