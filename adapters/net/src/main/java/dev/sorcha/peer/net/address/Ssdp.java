package dev.sorcha.peer.net.address;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.StandardSocketOptions;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The search protocol of UPnP (SSDP), for an Internet gateway. The search goes to the network and
 * to the router itself, because some firewalls block answers to a multicast. Only an answer from
 * the router counts, and only if it names an address at the router.
 */
final class Ssdp {

  static final int PORT = 1900;

  static final Duration TIMEOUT = Duration.ofSeconds(3);

  private static final String GROUP = "239.255.255.250";

  /** Routers answer within a second (MX: 1); the second search covers lost packets. */
  private static final Duration SECOND_SEARCH = Duration.ofMillis(1_200);

  private static final int MAX_BYTES = 2_048;

  /** Most packets to read while waiting for the answer. A guess. */
  private static final int MAX_PACKETS = 500;

  private static final List<String> TARGETS =
      List.of(
          "urn:schemas-upnp-org:device:InternetGatewayDevice:1",
          "urn:schemas-upnp-org:device:InternetGatewayDevice:2",
          "urn:schemas-upnp-org:service:WANIPConnection:1",
          "urn:schemas-upnp-org:service:WANPPPConnection:1");

  private Ssdp() {}

  /**
   * Finds the URL of the router's description.
   *
   * @param port the router's port: {@link #PORT}
   * @throws IOException if the router does not answer within {@link #TIMEOUT}
   */
  static URI search(Gateway gateway, int port) throws IOException, InterruptedException {
    try (DatagramSocket socket = new DatagramSocket(new InetSocketAddress(gateway.local(), 0))) {
      return answer(socket, gateway, port);
    } catch (SocketException broken) {
      // An interrupt closes the socket of a virtual thread.
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      throw broken;
    }
  }

  private static URI answer(DatagramSocket socket, Gateway gateway, int port) throws IOException {
    List<InetSocketAddress> asked = asked(socket, gateway, port);
    long began = System.nanoTime();
    int searches = 0;
    String why = "no answer";
    for (int seen = 0; seen < MAX_PACKETS; ) {
      long passed = System.nanoTime() - began;
      if (passed >= TIMEOUT.toNanos()) {
        break;
      }
      if (passed >= searches * SECOND_SEARCH.toNanos() && searches < 2) {
        searches++;
        send(socket, asked);
      }
      long until = searches < 2 ? SECOND_SEARCH.toNanos() : TIMEOUT.toNanos();
      DatagramPacket packet = new DatagramPacket(new byte[MAX_BYTES], MAX_BYTES);
      socket.setSoTimeout((int) Math.max(1, (until - passed) / 1_000_000));
      try {
        socket.receive(packet);
      } catch (SocketTimeoutException silent) {
        continue;
      }
      seen++;
      if (packet.getAddress().equals(gateway.router())) {
        Optional<URI> at = location(textOf(packet)).flatMap(text -> at(text, gateway.router()));
        if (at.isPresent()) {
          return at.get();
        }
        why = "the router's answer names another host";
      }
    }
    throw new IOException(why);
  }

  private static List<InetSocketAddress> asked(DatagramSocket socket, Gateway gateway, int port)
      throws IOException {
    List<InetSocketAddress> asked = new ArrayList<>();
    asked.add(new InetSocketAddress(gateway.router(), port));
    NetworkInterface out = NetworkInterface.getByInetAddress(gateway.local());
    if (out != null && !out.isLoopback()) {
      socket.setOption(StandardSocketOptions.IP_MULTICAST_IF, out);
      asked.add(new InetSocketAddress(InetAddress.ofLiteral(GROUP), port));
    }
    return asked;
  }

  private static void send(DatagramSocket socket, List<InetSocketAddress> asked)
      throws IOException {
    for (InetSocketAddress to : asked) {
      for (String target : TARGETS) {
        byte[] search =
            ("M-SEARCH * HTTP/1.1\r\nHOST: "
                    + GROUP
                    + ":1900\r\nMAN: \"ssdp:discover\"\r\nMX: 1\r\nST: "
                    + target
                    + "\r\n\r\n")
                .getBytes(StandardCharsets.US_ASCII);
        socket.send(new DatagramPacket(search, search.length, to));
      }
    }
  }

  private static String textOf(DatagramPacket packet) {
    return new String(packet.getData(), 0, packet.getLength(), StandardCharsets.US_ASCII);
  }

  /** The URL that an answer names. */
  static Optional<String> location(String text) {
    return text.lines()
        .filter(line -> line.toLowerCase(Locale.ROOT).startsWith("location:"))
        .map(line -> line.substring("location:".length()).strip())
        .findFirst();
  }

  /** Parses the URL in a router's answer; empty unless it leads to this router. */
  static Optional<URI> at(String text, InetAddress router) {
    try {
      URI uri = URI.create(text);
      return "http".equalsIgnoreCase(uri.getScheme())
              && uri.getHost() != null
              && uri.getRawUserInfo() == null
              && uri.getPort() <= 65_535
              && InetAddress.ofLiteral(uri.getHost()).equals(router)
          ? Optional.of(uri)
          : Optional.empty();
    } catch (IllegalArgumentException noAddress) {
      return Optional.empty();
    }
  }
}
