package dev.sorcha.peer.ports;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Chooses ports for servers that start later or restart. They lie below the range from which the
 * system chooses, so no node or connection of another test can take one in the meantime.
 */
public final class Ports {

  private static final int FIRST = 10_000;

  /** {@code TestNetwork} uses the ports from 20,000. */
  private static final int COUNT = 10_000;

  private static final int MAX_ATTEMPTS = 100;

  /** Test processes that run side by side begin at different places. */
  private static final AtomicInteger NEXT =
      new AtomicInteger(ThreadLocalRandom.current().nextInt(COUNT));

  private Ports() {}

  /** Returns a loopback port on which nothing listens. Each call returns another one. */
  public static int unused() throws IOException {
    for (int attempt = 1; ; attempt++) {
      int port = FIRST + NEXT.getAndIncrement() % COUNT;
      try (ServerSocket _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
        return port;
      } catch (BindException inUse) {
        if (attempt == MAX_ATTEMPTS) {
          throw inUse;
        }
      }
    }
  }
}
