package dev.sorcha.peer.node;

import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.node.keys.NodeIdentity;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLServerSocket;

/**
 * Terminates TLS before an HTTP/2 server without TLS, and can add pings to the frames of its
 * client.
 */
final class PingInjector implements AutoCloseable {

  private static final int PREFACE = 24;
  private static final int HEADER = 9;

  /** A ping without flags (RFC 9113, 6.7). */
  private static final byte[] PING = {0, 0, 8, 6, 0, 0, 0, 0, 0, 1, 2, 3, 4, 5, 6, 7, 8};

  private final SSLServerSocket listener;
  private final int server;
  private final CompletableFuture<OutputStream> first = new CompletableFuture<>();

  /**
   * @param folder folder for the key
   * @param server port of the server on loopback
   */
  PingInjector(Path folder, int server) throws IOException, GeneralSecurityException {
    NodeIdentity identity = NodeIdentity.loadOrCreate(Files.createDirectories(folder));
    KeyStore keys = KeyStore.getInstance("PKCS12");
    keys.load(null, null);
    keys.setKeyEntry(
        "server", identity.key(), new char[0], new Certificate[] {identity.certificate()});
    KeyManagerFactory managers = KeyManagerFactory.getInstance("PKIX");
    managers.init(keys, new char[0]);
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(managers.getKeyManagers(), null, null);
    this.server = server;
    this.listener =
        (SSLServerSocket)
            tls.getServerSocketFactory()
                .createServerSocket(0, 50, InetAddress.getLoopbackAddress());
    SSLParameters parameters = listener.getSSLParameters();
    parameters.setApplicationProtocols(new String[] {"h2"});
    listener.setSSLParameters(parameters);
    Thread.ofVirtual().start(this::accept);
  }

  PeerAddress address() {
    return new PeerAddress("127.0.0.1", listener.getLocalPort());
  }

  /** Adds a ping to the frames of the first connection. */
  void ping() throws IOException {
    write(first.join(), PING);
  }

  private void accept() {
    while (!listener.isClosed()) {
      try {
        Socket near = listener.accept();
        Socket far = new Socket(InetAddress.getLoopbackAddress(), server);
        first.complete(far.getOutputStream());
        Thread.ofVirtual().start(() -> copyFrames(near, far));
        Thread.ofVirtual().start(() -> copy(far, near));
      } catch (IOException closed) {
        // The test has ended.
      }
    }
  }

  private static void copyFrames(Socket from, Socket to) {
    try (from;
        to) {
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
    } catch (EOFException ended) {
      // The client has closed the connection.
    } catch (IOException gone) {
      // The connection has ended.
    }
  }

  private static void write(OutputStream out, byte[] frame) throws IOException {
    synchronized (out) {
      out.write(frame);
    }
  }

  private static void copy(Socket from, Socket to) {
    try (from;
        to) {
      from.getInputStream().transferTo(to.getOutputStream());
    } catch (IOException gone) {
      // The connection has ended.
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }
}
