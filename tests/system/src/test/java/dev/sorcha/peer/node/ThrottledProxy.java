package dev.sorcha.peer.node;

import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.support.TcpRelay;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/** A proxy with limited bytes per second in each direction and small buffers. */
public final class ThrottledProxy extends TcpRelay {

  private static final int BUFFER = 16 << 10;

  /**
   * A sleep lasts longer than requested. The proxy makes up this much, or it would miss its rate.
   */
  private static final long BURST_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  private final PeerAddress target;
  private final long bytesPerSecond;
  private final LongAdder carried = new LongAdder();

  public ThrottledProxy(PeerAddress target, long bytesPerSecond) throws IOException {
    listener.setReceiveBufferSize(BUFFER);
    this.target = target;
    this.bytesPerSecond = bytesPerSecond;
    start();
  }

  public PeerAddress address() {
    return new PeerAddress("127.0.0.1", port());
  }

  /** The bytes so far, in both directions. */
  public long carriedBytes() {
    return carried.sum();
  }

  @Override
  protected void connect(Socket near, Socket far) throws IOException {
    far.setReceiveBufferSize(BUFFER);
    // A line does not hold back small packets until earlier ones are acknowledged.
    near.setTcpNoDelay(true);
    far.setTcpNoDelay(true);
    far.connect(new InetSocketAddress(target.host(), target.port()));
  }

  @Override
  protected void carry(Socket from, Socket to) throws IOException, InterruptedException {
    byte[] bytes = new byte[BUFFER];
    try (from;
        to) {
      InputStream in = from.getInputStream();
      OutputStream out = to.getOutputStream();
      long due = System.nanoTime();
      for (int read = in.read(bytes); read >= 0; read = in.read(bytes)) {
        long now = System.nanoTime();
        due =
            Math.max(due, now - BURST_NANOS) + read * TimeUnit.SECONDS.toNanos(1) / bytesPerSecond;
        TimeUnit.NANOSECONDS.sleep(due - now);
        carried.add(read);
        out.write(bytes, 0, read);
      }
    }
  }
}
