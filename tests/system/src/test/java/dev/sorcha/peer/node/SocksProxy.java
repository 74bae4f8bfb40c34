package dev.sorcha.peer.node;

import dev.sorcha.peer.support.TcpRelay;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.IntUnaryOperator;

/**
 * A SOCKS proxy (versions 4, 4a and 5, without credentials) that records the requested addresses.
 */
final class SocksProxy extends TcpRelay {

  private final Queue<String> asked = new ConcurrentLinkedQueue<>();
  private final IntUnaryOperator ports;

  SocksProxy() throws IOException {
    this(IntUnaryOperator.identity());
  }

  /**
   * @param ports maps the requested port to the one that the proxy connects to
   */
  SocksProxy(IntUnaryOperator ports) throws IOException {
    this.ports = ports;
    start();
  }

  /** Returns the requested addresses as HOST:PORT. */
  List<String> asked() {
    return List.copyOf(asked);
  }

  @Override
  protected void connect(Socket near, Socket far) throws IOException {
    DataInputStream in = new DataInputStream(near.getInputStream());
    OutputStream out = near.getOutputStream();
    byte[] granted;
    String host;
    int port;
    if (in.readByte() == 4) {
      in.readByte();
      port = in.readUnsignedShort();
      byte[] address = in.readNBytes(4);
      text(in);
      boolean named = address[0] == 0 && address[1] == 0 && address[2] == 0;
      host = named ? text(in) : InetAddress.getByAddress(address).getHostAddress();
      granted = new byte[] {0, 90, 0, 0, 0, 0, 0, 0};
    } else {
      in.readNBytes(in.readUnsignedByte());
      out.write(new byte[] {5, 0});
      in.readNBytes(3);
      host =
          in.readByte() == 1
              ? InetAddress.getByAddress(in.readNBytes(4)).getHostAddress()
              : new String(in.readNBytes(in.readUnsignedByte()), StandardCharsets.US_ASCII);
      port = in.readUnsignedShort();
      granted = new byte[] {5, 0, 0, 1, 0, 0, 0, 0, 0, 0};
    }
    asked.add(host + ":" + port);
    far.connect(new InetSocketAddress(host, ports.applyAsInt(port)));
    out.write(granted);
  }

  /** Reads a text up to a zero byte. */
  private static String text(DataInputStream in) throws IOException {
    StringBuilder text = new StringBuilder();
    for (int next = in.readByte(); next != 0; next = in.readByte()) {
      text.append((char) next);
    }
    return text.toString();
  }
}
