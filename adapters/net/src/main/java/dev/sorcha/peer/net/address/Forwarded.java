package dev.sorcha.peer.net.address;

import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;

/**
 * A router's port that leads to the peer port.
 *
 * @param outside the router's external address
 * @param port at that address
 * @param lifetime as the router granted it; zero for a port that stays until it is removed
 */
record Forwarded(InetAddress outside, int port, Duration lifetime) {

  /**
   * The lifetime that the node requests: the port of a crashed node closes within the hour. A
   * guess.
   */
  static final Duration WANTED = Duration.ofHours(1);

  /**
   * A port with a lifetime.
   *
   * @throws IOException if peers cannot use what the router granted
   */
  static Forwarded granted(InetAddress outside, int port, Duration lifetime) throws IOException {
    if (lifetime.isZero()) {
      throw new IOException("the router granted a lifetime of 0");
    }
    if (port == 0 || outside.isAnyLocalAddress()) {
      throw new IOException("the router granted no port or address");
    }
    return new Forwarded(outside, port, lifetime);
  }

  boolean isPermanent() {
    return lifetime.isZero();
  }
}
