package dev.sorcha.peer.node;

import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.net.keys.NodeIdentity;
import dev.sorcha.peer.support.TcpRelay;
import dev.sorcha.peer.support.TestTls;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;

/**
 * Terminates TLS before an HTTP/2 server without TLS, and can add pings to the frames of its
 * client.
 */
final class PingInjector extends TcpRelay {

  private static final int PREFACE = 24;
  private static final int HEADER = 9;

  /** A ping without flags (RFC 9113, 6.7). */
  private static final byte[] PING = {0, 0, 8, 6, 0, 0, 0, 0, 0, 1, 2, 3, 4, 5, 6, 7, 8};

  private final int server;
  private final CompletableFuture<OutputStream> first = new CompletableFuture<>();

  /**
   * @param folder folder for the key
   * @param server port of the server on loopback
   */
  PingInjector(Path folder, int server) throws IOException, GeneralSecurityException {
    NodeIdentity identity = NodeIdentity.loadOrCreate(Files.createDirectories(folder));
    super(TestTls.presenting(identity.key(), identity.certificate()).getServerSocketFactory());
    this.server = server;
    SSLServerSocket secured = (SSLServerSocket) listener;
    SSLParameters parameters = secured.getSSLParameters();
    parameters.setApplicationProtocols(new String[] {"h2"});
    secured.setSSLParameters(parameters);
    start();
  }

  PeerAddress address() {
    return new PeerAddress("127.0.0.1", port());
  }

  /** Adds a ping to the frames of the first connection. */
  void ping() throws IOException {
    write(first.join(), PING);
  }

  @Override
  protected void connect(Socket near, Socket far) throws IOException {
    far.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), server));
    first.complete(far.getOutputStream());
  }

  @Override
  protected void carry(Socket from, Socket to) throws IOException {
    try (from;
        to) {
      if (from instanceof SSLSocket) {
        copyFrames(from, to);
      } else {
        from.getInputStream().transferTo(to.getOutputStream());
      }
    }
  }

  private static void copyFrames(Socket from, Socket to) throws IOException {
    DataInputStream in = new DataInputStream(from.getInputStream());
    OutputStream out = to.getOutputStream();
    write(out, in.readNBytes(PREFACE));
    while (true) {
      byte[] header = new byte[HEADER];
      in.readFully(header);
      int length = ByteBuffer.wrap(header).getInt() >>> 8;
      byte[] frame = new byte[HEADER + length];
      System.arraycopy(header, 0, frame, 0, HEADER);
      in.readFully(frame, HEADER, length);
      write(out, frame);
    }
  }

  private static void write(OutputStream out, byte[] frame) throws IOException {
    synchronized (out) {
      out.write(frame);
    }
  }
}
