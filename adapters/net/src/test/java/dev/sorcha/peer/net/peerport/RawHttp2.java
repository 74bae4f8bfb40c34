package dev.sorcha.peer.net.peerport;

import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.net.keys.NodeIdentity;
import dev.sorcha.peer.net.tls.OpenTrust;
import dev.sorcha.peer.support.TestTls;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/** A client that writes arbitrary HTTP/2 frames or HTTP/1.1, over real TLS to a peer port. */
public final class RawHttp2 implements AutoCloseable {

  public static final int DATA = 0;
  public static final int HEADERS = 1;
  static final int RST_STREAM = 3;
  public static final int SETTINGS = 4;
  static final int PING = 6;
  static final int WINDOW_UPDATE = 8;
  static final int CONTINUATION = 9;
  static final int ACK = 1;
  public static final int END_STREAM = 1;
  public static final int END_HEADERS = 4;

  private static final int HANDSHAKE_MILLIS = 30_000;

  private final Socket socket;
  private final OutputStream out;
  private final Thread reader;
  private volatile long closedAt;
  private final AtomicLong bytes = new AtomicLong();

  /** Connects to a peer port, and sends the preface of HTTP/2 unless the protocol is HTTP/1.1. */
  RawHttp2(Path folder, PeerAddress to, String protocol) throws Exception {
    this(secured(folder, to, protocol), protocol.equals("h2"), false);
  }

  /** Connects to the gRPC API of a node on this machine. */
  public static RawHttp2 plain(String host, int port) throws IOException {
    RawHttp2 connection = new RawHttp2(new Socket(host, port), true, true);
    // The node's larger windows apply after this.
    connection.frame(SETTINGS, ACK, 0, new byte[0]);
    return connection;
  }

  private RawHttp2(Socket socket, boolean speaksHttp2, boolean isPlain) throws IOException {
    this.socket = socket;
    socket.setTcpNoDelay(true);
    out = socket.getOutputStream();
    reader = Thread.ofVirtual().start(isPlain ? this::readFrames : this::read);
    if (speaksHttp2) {
      write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
      frame(SETTINGS, 0, 0, new byte[0]);
    }
  }

  static Socket secured(Path folder, PeerAddress to, String protocol) throws Exception {
    NodeIdentity identity = NodeIdentity.loadOrCreate(Files.createDirectories(folder));
    SSLContext context =
        TestTls.presenting(identity.key(), identity.certificate(), new OpenTrust(Optional.empty()));
    SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket(to.host(), to.port());
    SSLParameters parameters = socket.getSSLParameters();
    parameters.setApplicationProtocols(new String[] {protocol});
    socket.setSSLParameters(parameters);
    socket.setSoTimeout(HANDSHAKE_MILLIS);
    socket.startHandshake();
    socket.setSoTimeout(0);
    return socket;
  }

  /** Answers pings, as every client does. */
  private void readFrames() {
    try {
      DataInputStream in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
      while (true) {
        int length = in.readUnsignedShort() << 8 | in.readUnsignedByte();
        int type = in.readUnsignedByte();
        int flags = in.readUnsignedByte();
        in.readInt();
        byte[] content = in.readNBytes(length);
        bytes.addAndGet(9 + length);
        if (type == PING && flags != ACK) {
          frame(PING, ACK, 0, content);
        }
      }
    } catch (IOException ended) {
      closedAt = System.nanoTime();
    }
  }

  private void read() {
    byte[] sink = new byte[16 << 10];
    try {
      InputStream in = socket.getInputStream();
      for (int read = in.read(sink); read >= 0; read = in.read(sink)) {
        bytes.addAndGet(read);
      }
    } catch (IOException reset) {
      // A reset counts as closed.
    }
    closedAt = System.nanoTime();
  }

  /** Writes bytes; returns false if the connection is closed. */
  public synchronized boolean write(byte[] raw) {
    try {
      out.write(raw);
      out.flush();
      return true;
    } catch (IOException closed) {
      return false;
    }
  }

  public static byte[] frameBytes(int type, int flags, int stream, byte[] payload) {
    ByteArrayOutputStream frame = new ByteArrayOutputStream();
    frame.write(payload.length >> 16);
    frame.write(payload.length >> 8);
    frame.write(payload.length);
    frame.write(type);
    frame.write(flags);
    for (int shift = 24; shift >= 0; shift -= 8) {
      frame.write(stream >> shift);
    }
    frame.writeBytes(payload);
    return frame.toByteArray();
  }

  public boolean frame(int type, int flags, int stream, byte[] payload) {
    return write(frameBytes(type, flags, stream, payload));
  }

  /** The headers of a gRPC call, without compression. */
  public static byte[] call(String path) {
    return call(path, "x", "");
  }

  /** The headers of a call with an authority, and a token unless that is empty. */
  public static byte[] call(String path, String authority, String token) {
    ByteArrayOutputStream block = new ByteArrayOutputStream();
    block.write(0x83);
    block.write(0x87);
    literal(block, 4, path);
    literal(block, 1, authority);
    if (!token.isEmpty()) {
      block.write(0);
      text(block, "authorization");
      text(block, "Bearer " + token);
    }
    block.write(0x0f);
    block.write(0x10);
    text(block, "application/grpc");
    block.write(0);
    text(block, "te");
    text(block, "trailers");
    return block.toByteArray();
  }

  private static void literal(ByteArrayOutputStream block, int name, String value) {
    block.write(name);
    text(block, value);
  }

  private static void text(ByteArrayOutputStream block, String text) {
    block.write(text.length());
    block.writeBytes(text.getBytes(StandardCharsets.US_ASCII));
  }

  /** Waits until the peer closes the connection; returns false if the time ends first. */
  public boolean isClosedWithin(Duration time) throws InterruptedException {
    return reader.join(time);
  }

  /** When the peer closed it, by {@link System#nanoTime}. */
  long closedAt() {
    return closedAt;
  }

  /** Number of received bytes. */
  long received() {
    return bytes.get();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
