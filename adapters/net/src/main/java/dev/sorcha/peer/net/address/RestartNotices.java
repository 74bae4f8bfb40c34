package dev.sorcha.peer.net.address;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.MulticastSocket;
import java.net.NetworkInterface;
import java.util.function.Consumer;

/**
 * Receives notices of routers that have restarted or changed their address (RFC 6886, 3.2.1; RFC
 * 6887, 14.1.3). Such a router may have forgotten all ports. The contents of a notice are ignored,
 * because any host can send one.
 */
final class RestartNotices implements AutoCloseable {

  private static final int PORT = 5350;
  private static final String ALL_HOSTS = "224.0.0.1";

  private final MulticastSocket socket;

  private RestartNotices(MulticastSocket socket) {
    this.socket = socket;
  }

  /**
   * Listens until closed.
   *
   * @param listener receives the sender of each notice
   * @throws IOException if another program uses the port exclusively
   */
  static RestartNotices listen(InetAddress local, Consumer<InetAddress> listener)
      throws IOException {
    MulticastSocket socket = new MulticastSocket(null);
    try {
      socket.setReuseAddress(true);
      InetSocketAddress group = new InetSocketAddress(InetAddress.ofLiteral(ALL_HOSTS), PORT);
      // Binding the group leaves unicast on this port to other programs. Windows cannot do that.
      socket.bind(
          System.getProperty("os.name").startsWith("Windows")
              ? new InetSocketAddress(PORT)
              : group);
      socket.joinGroup(group, NetworkInterface.getByInetAddress(local));
      RestartNotices notices = new RestartNotices(socket);
      Thread.ofVirtual().name("router-notices").start(() -> notices.receive(listener));
      return notices;
    } catch (IOException | RuntimeException unusable) {
      socket.close();
      throw unusable;
    }
  }

  private void receive(Consumer<InetAddress> listener) {
    DatagramPacket packet = new DatagramPacket(new byte[64], 64);
    try {
      while (true) {
        socket.receive(packet);
        listener.accept(packet.getAddress());
      }
    } catch (IOException closed) {
      // Without notices, the next look-up still asks the router.
      return;
    }
  }

  @Override
  public void close() {
    socket.close();
  }
}
