package dev.sorcha.peer.sinks;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

/** A TCP proxy on loopback that a test can cut. */
final class Line implements AutoCloseable {

  private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final int targetPort;
  private final List<Socket> sockets = new ArrayList<>();
  private boolean isCut;
  private int refused;

  Line(int targetPort) throws IOException {
    this.targetPort = targetPort;
    Thread.ofVirtual().start(this::accept);
  }

  String address() {
    return "127.0.0.1:" + listener.getLocalPort();
  }

  private void accept() {
    while (!listener.isClosed()) {
      try {
        connect(listener.accept());
      } catch (IOException down) {
        // The test has ended, or the target is not running.
      }
    }
  }

  private synchronized void connect(Socket near) throws IOException {
    if (isCut) {
      refused++;
      near.close();
      return;
    }
    Socket far;
    try {
      far = new Socket(InetAddress.getLoopbackAddress(), targetPort);
    } catch (IOException down) {
      near.close();
      throw down;
    }
    sockets.addAll(List.of(near, far));
    Thread.ofVirtual().start(() -> copy(near, far));
    Thread.ofVirtual().start(() -> copy(far, near));
  }

  private static void copy(Socket from, Socket to) {
    try (from;
        to) {
      to.setTcpNoDelay(true);
      from.getInputStream().transferTo(to.getOutputStream());
    } catch (IOException cut) {
      // Both ends are closed now.
    }
  }

  /** Ends all connections, and refuses new ones. */
  synchronized void cut() throws IOException {
    isCut = true;
    refused = 0;
    for (Socket each : sockets) {
      each.close();
    }
    sockets.clear();
  }

  synchronized boolean hasRefusedADial() {
    return refused > 0;
  }

  synchronized void repair() {
    isCut = false;
  }

  @Override
  public void close() throws IOException {
    listener.close();
    cut();
  }
}
