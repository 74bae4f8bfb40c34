package dev.sorcha.peer.net.address;

import java.io.IOException;

/**
 * A protocol that asks a router to forward a port. Each call ends within {@value #MAX_SECONDS}
 * seconds even if the router is silent, and at once when its thread is interrupted.
 *
 * <p>Used by one thread at a time.
 */
interface PortProtocol {

  int MAX_SECONDS = 15;

  /** The protocol's name in messages. */
  String name();

  /**
   * Requests the port, or renews it.
   *
   * @throws IOException if the router is silent or refuses; the message gives the reason
   */
  Forwarded forward() throws IOException, InterruptedException;

  /** Removes the port that the router granted, if any. */
  void remove() throws IOException, InterruptedException;
}
