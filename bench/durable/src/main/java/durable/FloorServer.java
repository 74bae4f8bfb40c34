package durable;

import java.io.DataInputStream;
import java.io.EOFException;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.KeyStore;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import javax.net.ServerSocketFactory;
import javax.net.SocketFactory;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;

/**
 * The least work that three JVMs can do for the promise that two disks have a message: hash it,
 * append it, fsync in groups, send the same bytes over TLS, and stream them to a consumer at a
 * follower. There is no index, duplicate check, gossip or recovery, so no real system is this fast.
 * On the wire and on disk, each message follows its length in two bytes.
 */
final class FloorServer {

  /** The leader's port. The followers have the next two. */
  static final int PORT = 24451;

  static final int CONSUMER_PORT = PORT + 3;

  private static final int MAX_BATCH = 1024;
  private static final int MAX_FRAME = Short.BYTES + Messages.SIZE;
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  private final MessageDigest sha256 = MessageDigest.getInstance("SHA-256");
  private final FileChannel log =
      FileChannel.open(
          Path.of("messages"), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
  private long appended;

  // The leader's counts of messages.
  private long onOwnDisk;
  private long onOtherDisk;
  private long acknowledged;

  private FloorServer() throws Exception {}

  /**
   * @param args the number of the server, which is 0 for the leader, and the key store
   */
  public static void main(String[] args) throws Exception {
    int number = Integer.parseInt(args[0]);
    SSLContext tls = tls(new File(args[1]));
    if (number == 0) {
      new FloorServer().lead(tls);
    } else {
      new FloorServer().follow(tls, number);
    }
  }

  private void lead(SSLContext tls) throws Exception {
    List<Socket> followers =
        List.of(dial(tls.getSocketFactory(), PORT + 1), dial(tls.getSocketFactory(), PORT + 2));
    for (Socket follower : followers) {
      ((SSLSocket) follower).startHandshake();
    }
    Socket producer = accept(ServerSocketFactory.getDefault(), PORT);
    OutputStream acks = producer.getOutputStream();
    for (Socket follower : followers) {
      DataInputStream counts = new DataInputStream(follower.getInputStream());
      inBackground(() -> {
        while (true) {
          acknowledge(acks, 0, counts.readLong());
        }
      });
    }
    byte[] batch = new byte[MAX_BATCH * MAX_FRAME];
    while (true) {
      int length = readMessages(producer.getInputStream(), batch);
      append(batch, length);
      for (Socket follower : followers) {
        follower.getOutputStream().write(batch, 0, length);
      }
      log.force(false);
      acknowledge(acks, appended, 0);
    }
  }

  /** Acknowledges the messages that the leader's disk and one follower's disk have. */
  private synchronized void acknowledge(OutputStream out, long own, long other) throws IOException {
    onOwnDisk = Math.max(onOwnDisk, own);
    onOtherDisk = Math.max(onOtherDisk, other);
    long safe = Math.min(onOwnDisk, onOtherDisk);
    if (safe > acknowledged) {
      out.write(ByteBuffer.allocate(Integer.BYTES).putInt((int) (safe - acknowledged)).array());
      acknowledged = safe;
    }
  }

  private void follow(SSLContext tls, int number) throws Exception {
    Socket leader = accept(tls.getServerSocketFactory(), PORT + number);
    OutputStream consumer =
        number == 1
            ? accept(ServerSocketFactory.getDefault(), CONSUMER_PORT).getOutputStream()
            : OutputStream.nullOutputStream();
    // Reading ahead lets everything that arrives during an fsync share the next one.
    BlockingQueue<byte[]> received = new ArrayBlockingQueue<>(MAX_BATCH);
    inBackground(() -> {
      byte[] buffer = new byte[64 * MAX_FRAME];
      while (true) {
        received.put(Arrays.copyOf(buffer, readMessages(leader.getInputStream(), buffer)));
      }
    });
    ByteBuffer batch = ByteBuffer.allocate(MAX_BATCH * MAX_FRAME);
    while (true) {
      batch.clear().put(received.take());
      while (received.peek() instanceof byte[] next && next.length <= batch.remaining()) {
        batch.put(received.remove());
      }
      append(batch.array(), batch.position());
      consumer.write(batch.array(), 0, batch.position());
      log.force(false);
      leader.getOutputStream().write(ByteBuffer.allocate(Long.BYTES).putLong(appended).array());
    }
  }

  /** Reads the whole messages that are waiting, at least one, and returns their length. */
  private static int readMessages(InputStream in, byte[] buffer) throws IOException {
    // The rest of the last message must fit too.
    int length = in.read(buffer, 0, buffer.length - MAX_FRAME);
    if (length < 0) {
      throw new EOFException();
    }
    for (int at = 0; at < length; ) {
      length = fill(in, buffer, length, at + Short.BYTES);
      at += Short.BYTES + sizeAt(buffer, at);
      length = fill(in, buffer, length, at);
    }
    return length;
  }

  /** Reads until the buffer has at least the needed length, and returns its new length. */
  private static int fill(InputStream in, byte[] buffer, int length, int needed)
      throws IOException {
    if (needed > length && in.readNBytes(buffer, length, needed - length) < needed - length) {
      throw new EOFException();
    }
    return Math.max(length, needed);
  }

  private static int sizeAt(byte[] messages, int at) {
    return (messages[at] & 0xff) << 8 | (messages[at + 1] & 0xff);
  }

  private void append(byte[] messages, int length) throws IOException {
    for (int at = 0; at < length; at += Short.BYTES + sizeAt(messages, at)) {
      sha256.update(messages, at + Short.BYTES, sizeAt(messages, at));
      sha256.digest();
      appended++;
    }
    for (ByteBuffer rest = ByteBuffer.wrap(messages, 0, length); rest.hasRemaining(); ) {
      log.write(rest);
    }
  }

  private static SSLContext tls(File file) throws Exception {
    KeyStore store = KeyStore.getInstance(file, SelfSignedKey.PASSWORD.toCharArray());
    KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
    keys.init(store, SelfSignedKey.PASSWORD.toCharArray());
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(store);
    SSLContext context = SSLContext.getInstance("TLSv1.3");
    context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
    return context;
  }

  /** Connects to a server, and waits up to 30 s for it to listen. */
  static Socket dial(SocketFactory factory, int port) throws Exception {
    for (int tries = 0; ; tries++) {
      try {
        Socket socket = factory.createSocket(LOOPBACK, port);
        socket.setTcpNoDelay(true);
        return socket;
      } catch (ConnectException notListening) {
        if (tries == 300) {
          throw notListening;
        }
        Thread.sleep(100);
      }
    }
  }

  private static Socket accept(ServerSocketFactory factory, int port) throws IOException {
    try (ServerSocket listener = factory.createServerSocket(port, 1, LOOPBACK)) {
      Socket socket = listener.accept();
      socket.setTcpNoDelay(true);
      return socket;
    }
  }

  /** Work that lasts as long as a connection. */
  interface Task {
    void run() throws IOException, InterruptedException;
  }

  static void inBackground(Task task) {
    Thread.ofPlatform()
        .daemon()
        .start(() -> {
          try {
            task.run();
          } catch (IOException | InterruptedException closed) {
            // The other end has closed the connection.
          }
        });
  }
}
