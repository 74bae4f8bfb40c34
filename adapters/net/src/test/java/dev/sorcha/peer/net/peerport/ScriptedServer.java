package dev.sorcha.peer.net.peerport;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** A TCP server that runs a script for each connection. */
final class ScriptedServer implements AutoCloseable {

  @FunctionalInterface
  interface Script {
    void serve(Socket client) throws IOException;
  }

  final AtomicInteger accepted = new AtomicInteger();
  final Set<Socket> open = ConcurrentHashMap.newKeySet();
  private final ServerSocket listener;

  ScriptedServer(String host, int port, Script script) throws IOException {
    listener = new ServerSocket(port, 50, InetAddress.ofLiteral(host));
    Thread.ofVirtual().start(() -> accept(script));
  }

  int port() {
    return listener.getLocalPort();
  }

  private void accept(Script script) {
    try {
      while (true) {
        Socket client = listener.accept();
        open.add(client);
        accepted.incrementAndGet();
        Thread.ofVirtual().start(() -> serve(script, client));
      }
    } catch (IOException closed) {
      // The test has ended.
    }
  }

  private void serve(Script script, Socket client) {
    try (client) {
      script.serve(client);
    } catch (IOException ended) {
      // A normal end of a connection.
    } finally {
      open.remove(client);
    }
  }

  /** Reads an HTTP request without a body. */
  static String readHead(Socket client) throws IOException {
    DataInputStream in = new DataInputStream(client.getInputStream());
    StringBuilder head = new StringBuilder();
    while (head.indexOf("\r\n\r\n") < 0) {
      head.append((char) in.readUnsignedByte());
    }
    return head.toString();
  }

  static void respond(Socket client, String status) throws IOException {
    client
        .getOutputStream()
        .write(
            ("HTTP/1.1 " + status + "\r\nContent-Length: 0\r\n\r\n")
                .getBytes(StandardCharsets.US_ASCII));
  }

  /** Sends a text to a port of loopback, and then passes on the bytes of both directions. */
  static void relay(Socket client, String first, int port) throws IOException {
    try (Socket far = new Socket(InetAddress.getLoopbackAddress(), port)) {
      far.getOutputStream().write(first.getBytes(StandardCharsets.US_ASCII));
      Thread.ofVirtual().start(() -> copy(far, client));
      copy(client, far);
    }
  }

  private static void copy(Socket from, Socket to) {
    try (to) {
      from.getInputStream().transferTo(to.getOutputStream());
    } catch (IOException ended) {
      // A normal end of a connection.
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
    for (Socket client : open) {
      client.close();
    }
  }
}
