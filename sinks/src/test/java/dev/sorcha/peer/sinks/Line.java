package dev.sorcha.peer.sinks;

import dev.sorcha.peer.support.TcpRelay;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

/** A TCP proxy on loopback that a test can cut. */
final class Line extends TcpRelay {

  private final int targetPort;
  private final List<Socket> sockets = new ArrayList<>();
  private boolean isCut;
  private int refused;

  Line(int targetPort) throws IOException {
    this.targetPort = targetPort;
    start();
  }

  String address() {
    return "127.0.0.1:" + port();
  }

  @Override
  protected synchronized void connect(Socket near, Socket far) throws IOException {
    if (isCut) {
      refused++;
      throw new IOException("the line is cut");
    }
    far.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), targetPort));
    near.setTcpNoDelay(true);
    far.setTcpNoDelay(true);
    sockets.addAll(List.of(near, far));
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
}
