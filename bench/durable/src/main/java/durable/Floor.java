package durable;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import javax.net.SocketFactory;

/** Three {@link FloorServer}s, with the producer at the leader and the consumer at a follower. */
final class Floor implements Target {

  private static final int BUFFER_BYTES = 1 << 16;

  private final Path dir;
  private final Path classes;
  private final List<Server> servers = new ArrayList<>();
  private final List<Socket> sockets = new ArrayList<>();
  private final Queue<Ack> waiting = new ConcurrentLinkedQueue<>();
  private DataOutputStream out;

  Floor(Path dir, Path classes) {
    this.dir = dir;
    this.classes = classes;
  }

  @Override
  public void start(Sink sink) throws Exception {
    String keys = SelfSignedKey.create(dir).toString();
    for (int i = 0; i < 3; i++) {
      List<String> command =
          List.of(
              System.getProperty("java.home") + "/bin/java",
              "-XX:+UseSerialGC",
              "-Xmx128m",
              "-cp",
              classes.toString(),
              FloorServer.class.getName(),
              Integer.toString(i),
              keys);
      servers.add(Server.start("f" + i, dir.resolve("f" + i), Map.of(), command));
    }
    Socket consumer = FloorServer.dial(SocketFactory.getDefault(), FloorServer.CONSUMER_PORT);
    sockets.add(consumer);
    Socket producer = FloorServer.dial(SocketFactory.getDefault(), FloorServer.PORT);
    sockets.add(producer);
    out = new DataOutputStream(new BufferedOutputStream(producer.getOutputStream(), BUFFER_BYTES));
    FloorServer.inBackground(() -> consume(input(consumer), sink));
    FloorServer.inBackground(() -> readAcks(input(producer)));
  }

  private static DataInputStream input(Socket socket) throws IOException {
    return new DataInputStream(new BufferedInputStream(socket.getInputStream(), BUFFER_BYTES));
  }

  private static void consume(DataInputStream in, Sink sink) throws IOException {
    ByteBuffer body = ByteBuffer.allocate(Messages.SIZE);
    for (long order = 0; ; order++) {
      int size = in.readUnsignedShort();
      in.readFully(body.array(), 0, size);
      sink.got(body.clear().limit(size), order);
    }
  }

  private void readAcks(DataInputStream in) throws IOException {
    while (true) {
      for (int count = in.readInt(); count > 0; count--) {
        waiting.remove().done(null);
      }
    }
  }

  @Override
  public List<Server> servers() {
    return servers;
  }

  @Override
  public String facts() {
    return "floor; leader and producer f0, consumer f1";
  }

  @Override
  public void publish(Load load, byte[] body, Ack ack) {
    waiting.add(ack);
    try {
      out.writeShort(body.length);
      out.write(body);
    } catch (IOException closed) {
      throw new UncheckedIOException(closed);
    }
  }

  @Override
  public void flush() {
    try {
      out.flush();
    } catch (IOException closed) {
      throw new UncheckedIOException(closed);
    }
  }

  @Override
  public void close() throws Exception {
    for (Server server : servers) {
      server.kill();
    }
    for (Socket socket : sockets) {
      socket.close();
    }
  }
}
