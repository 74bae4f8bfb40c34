package dev.sorcha.peer.app.service;

import io.netty.channel.epoll.Epoll;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.channel.unix.Socket;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Receives notifications like a service manager. */
public final class NotifyListener implements AutoCloseable {

  private final Socket socket;
  private final ByteBuffer buffer = ByteBuffer.allocateDirect(4_096);
  private final List<String> messages = new ArrayList<>();

  private NotifyListener(Socket socket) {
    this.socket = socket;
  }

  /**
   * Binds the socket.
   *
   * @param address as in {@code NOTIFY_SOCKET}
   */
  public static NotifyListener open(String address) throws IOException {
    Epoll.ensureAvailability();
    Socket socket = Socket.newSocketDomainDgram();
    socket.bind(
        new DomainSocketAddress(address.startsWith("@") ? "\0" + address.substring(1) : address));
    return new NotifyListener(socket);
  }

  /** Returns all messages since the beginning. */
  public synchronized List<String> messages() throws IOException {
    int length = socket.read(buffer, 0, buffer.capacity());
    while (length > 0) {
      byte[] bytes = new byte[length];
      buffer.get(0, bytes);
      messages.add(new String(bytes, StandardCharsets.UTF_8));
      length = socket.read(buffer, 0, buffer.capacity());
    }
    return List.copyOf(messages);
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
