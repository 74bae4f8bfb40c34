package dev.sorcha.peer.test;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Finds TCP ports that stay free while their node is down. They lie below the range from which
 * systems choose for outgoing connections. Each is claimed by holding the UDP port of the same
 * number, which keeps the test networks of other processes away.
 */
final class Ports {

  private static final int FIRST = 20_000;
  private static final int END = 32_768;
  private static final int MAX_ATTEMPTS = 100;

  private final List<DatagramSocket> claims = new ArrayList<>();

  /** Returns a free port, which no other network gets before {@link #release}. */
  synchronized int claim() {
    for (int attempt = 1; ; attempt++) {
      try {
        return claim(ThreadLocalRandom.current().nextInt(FIRST, END));
      } catch (IOException failure) {
        if (!(failure instanceof BindException) || attempt >= MAX_ATTEMPTS) {
          throw new UncheckedIOException("no port is free", failure);
        }
      }
    }
  }

  private int claim(int port) throws IOException {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    claims.add(new DatagramSocket(port, loopback));
    new ServerSocket(port, 1, loopback).close();
    return port;
  }

  synchronized void release() {
    claims.forEach(DatagramSocket::close);
    claims.clear();
  }
}
