package dev.sorcha.peer.app.service;

import io.netty.channel.epoll.Epoll;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.channel.unix.Socket;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The datagram socket of a service manager.
 *
 * <p>Rationale: the JDK has no datagrams for Unix sockets, and Netty's library for epoll has. Each
 * message opens a socket: messages are rare, and the manager may have restarted.
 */
final class NotifySocket {

  private static final Logger LOG = LoggerFactory.getLogger(NotifySocket.class);

  /** Attempts while the manager's queue is full, and the pause between them: a second in all. */
  private static final int ATTEMPTS = 20;

  private static final long PAUSE_NANOS = 50_000_000;

  private final DomainSocketAddress address;

  private NotifySocket(DomainSocketAddress address) {
    this.address = address;
  }

  /**
   * Returns the socket; empty if there is none, or this system cannot reach it.
   *
   * @param text value of {@code NOTIFY_SOCKET}: a path, or an abstract address that begins with @
   */
  static Optional<NotifySocket> of(String text) {
    if (text.isEmpty()) {
      return Optional.empty();
    }
    if (!text.startsWith("/") && !text.startsWith("@")) {
      LOG.warn("NOTIFY_SOCKET: {} (expected: a path, or @ and a name)", text);
      return Optional.empty();
    }
    if (!Epoll.isAvailable()) {
      LOG.warn(
          "the service manager is not notified: Netty's library for epoll cannot be loaded",
          Epoll.unavailabilityCause());
      return Optional.empty();
    }
    return Optional.of(
        new NotifySocket(
            new DomainSocketAddress(text.startsWith("@") ? "\0" + text.substring(1) : text)));
  }

  /** Sends a message. A failure goes into the log, since the node works without a manager. */
  void send(String message) {
    byte[] bytes = message.getBytes(StandardCharsets.UTF_8);
    ByteBuffer buffer = ByteBuffer.allocateDirect(bytes.length).put(bytes);
    try {
      Socket socket = Socket.newSocketDomainDgram();
      try {
        socket.connect(address);
        int attempts = ATTEMPTS;
        while (socket.write(buffer, 0, bytes.length) == 0 && --attempts > 0) {
          LockSupport.parkNanos(PAUSE_NANOS);
        }
        if (attempts == 0) {
          LOG.warn("the service manager does not read its notifications");
        }
      } finally {
        socket.close();
      }
    } catch (IOException unreachable) {
      LOG.warn("the service manager is not notified: {}", unreachable.getMessage());
    }
  }
}
