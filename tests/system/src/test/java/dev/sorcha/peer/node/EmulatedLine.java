package dev.sorcha.peer.node;

import dev.sorcha.peer.support.TcpRelay;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Arrays;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** A TCP relay on loopback with a delay, and with a rate that all its connections share. */
public final class EmulatedLine extends TcpRelay {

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

  private final Direction up = new Direction();
  private final Direction down = new Direction();
  private final Speed speed;
  private final int target;

  public EmulatedLine(Speed speed, int target) throws IOException {
    this.speed = speed;
    this.target = target;
    start();
  }

  /** Returns the bytes of the direction that has carried fewer. */
  long bytesEachWay() {
    return Math.min(up.bytes.get(), down.bytes.get());
  }

  @Override
  protected void connect(Socket near, Socket far) throws IOException, InterruptedException {
    // TCP's own handshake takes a round trip.
    TimeUnit.NANOSECONDS.sleep(2 * speed.oneWayNanos);
    far.bind(new InetSocketAddress(InetAddress.ofLiteral(SOURCE), 0));
    far.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), target));
  }

  @Override
  protected void carry(Socket from, Socket to) throws IOException {
    (from.getLocalPort() == port() ? up : down).carry(from, to);
  }

  private final class Direction {

    final AtomicLong bytes = new AtomicLong();
    private long freeAt = System.nanoTime();

    void carry(Socket from, Socket to) throws IOException {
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
}
