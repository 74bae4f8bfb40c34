package dev.sorcha.peer.node;

import dev.sorcha.peer.support.TcpRelay;
import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.IntUnaryOperator;

/** An HTTP proxy that accepts CONNECT and records the requests. */
final class ConnectProxy extends TcpRelay {

  private final Queue<String> asked = new ConcurrentLinkedQueue<>();
  private final IntUnaryOperator ports;

  ConnectProxy() throws IOException {
    this(IntUnaryOperator.identity());
  }

  /**
   * @param ports maps the requested port to the one that the proxy connects to
   */
  ConnectProxy(IntUnaryOperator ports) throws IOException {
    this.ports = ports;
    start();
  }

  List<String> asked() {
    return List.copyOf(asked);
  }

  @Override
  protected void connect(Socket near, Socket far) throws IOException {
    BufferedReader reader =
        new BufferedReader(
            new InputStreamReader(near.getInputStream(), StandardCharsets.ISO_8859_1));
    String question = reader.readLine();
    if (question == null) {
      throw new EOFException("the client gave up before it sent a request");
    }
    asked.add(question);
    String line = reader.readLine();
    while (line != null && !line.isEmpty()) {
      line = reader.readLine();
    }
    String[] target = question.split(" ", 3)[1].split(":", 2);
    far.connect(new InetSocketAddress(target[0], ports.applyAsInt(Integer.parseInt(target[1]))));
    near.getOutputStream()
        .write("HTTP/1.1 200 connected\r\n\r\n".getBytes(StandardCharsets.ISO_8859_1));
  }
}
