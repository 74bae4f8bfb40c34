package dev.sorcha.peer.support;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import javax.net.ServerSocketFactory;

/**
 * A TCP relay on loopback. A subclass chooses where each connection goes, and may change how its
 * bytes travel. Closing the relay leaves the open connections alone.
 */
public abstract class TcpRelay implements AutoCloseable {

  protected final ServerSocket listener;

  protected TcpRelay() throws IOException {
    this(ServerSocketFactory.getDefault());
  }

  /** Listens on a socket of this factory, which may be one with TLS. */
  protected TcpRelay(ServerSocketFactory sockets) throws IOException {
    listener = sockets.createServerSocket(0, 50, InetAddress.getLoopbackAddress());
  }

  public final int port() {
    return listener.getLocalPort();
  }

  /** Begins to accept connections. The constructor of a subclass calls it last. */
  protected final void start() {
    Thread.ofPlatform().daemon().start(this::accept);
  }

  /** Connects the far socket to the target of the near one. */
  protected abstract void connect(Socket near, Socket far) throws IOException, InterruptedException;

  /** Carries one direction of a connection until its end. An exception closes both sockets. */
  protected void carry(Socket from, Socket to) throws IOException, InterruptedException {
    from.getInputStream().transferTo(to.getOutputStream());
    to.shutdownOutput();
  }

  private void accept() {
    while (!listener.isClosed()) {
      try {
        Socket near = listener.accept();
        Thread.ofPlatform().daemon().start(() -> serve(near));
      } catch (IOException closed) {
        // The test has ended.
      }
    }
  }

  private void serve(Socket near) {
    try (near;
        Socket far = new Socket()) {
      connect(near, far);
      Thread back = Thread.ofPlatform().daemon().start(() -> carryBack(far, near));
      carry(near, far);
      back.join();
    } catch (IOException | InterruptedException ended) {
      // Both ends see a closed connection.
    }
  }

  private void carryBack(Socket far, Socket near) {
    try {
      carry(far, near);
    } catch (IOException | InterruptedException ended) {
      closeBoth(far, near);
    }
  }

  /** Ends a connection, and so both of its directions. */
  protected static void closeBoth(Socket one, Socket other) {
    try (one;
        other) {
      // Closing them is all.
    } catch (IOException broken) {
      // There is nothing left to release.
    }
  }

  @Override
  public final void close() throws IOException {
    listener.close();
  }
}
