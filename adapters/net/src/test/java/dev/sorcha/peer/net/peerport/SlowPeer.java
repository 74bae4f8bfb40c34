package dev.sorcha.peer.net.peerport;

import com.google.protobuf.MessageLite;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.net.peerport.rest.RestRoutes;
import dev.sorcha.peer.wire.transaction.TransactionRequest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;

/** A peer that occupies the memory of a node, with calls that it never ends and never reads. */
public final class SlowPeer implements AutoCloseable {

  private static final String SEND = "/sorcha.peer.communication.PeerCommunication/SendMessage";
  private static final String GET =
      "/sorcha.peer.transaction.TransactionDistribution/GetTransaction";

  private static final String STREAM =
      "/sorcha.peer.transaction.TransactionDistribution/StreamTransaction";

  /** Largest frame that HTTP/2 allows by default. */
  private static final int FRAME = 16 << 10;

  private static final int MESSAGE = 1 << 20;

  private final RawHttp2 connection;
  private int stream = 1;

  public SlowPeer(Path folder, PeerAddress node) throws Exception {
    this(new RawHttp2(folder, node, "h2"));
  }

  private SlowPeer(RawHttp2 connection) {
    this.connection = connection;
  }

  private int open(String path) {
    int opened = stream;
    stream += 2;
    connection.frame(RawHttp2.HEADERS, RawHttp2.END_HEADERS, opened, RawHttp2.call(path));
    return opened;
  }

  /** Sends messages of 1 MiB without their last bytes. */
  public void begin(int messages) {
    for (int i = 0; i < messages; i++) {
      int opened = open(SEND);
      byte[] part = new byte[FRAME];
      ByteBuffer.wrap(part).put((byte) 0).putInt(MESSAGE);
      for (int sent = 0; sent < MESSAGE; sent += FRAME) {
        if (!connection.frame(RawHttp2.DATA, 0, opened, part)) {
          return;
        }
        part = new byte[FRAME];
      }
    }
  }

  /** Sends a request over HTTP/1.1 without its last byte. */
  public static SlowPeer overRest(Path folder, PeerAddress node) throws Exception {
    SlowPeer peer = new SlowPeer(new RawHttp2(folder, node, "http/1.1"));
    byte[] content = new byte[MESSAGE];
    String head =
        "POST /api/v1/transactions/notify HTTP/1.1\r\ncontent-length: "
            + (MESSAGE + 1)
            + "\r\n\r\n";
    peer.connection.write(head.getBytes(StandardCharsets.US_ASCII));
    peer.connection.write(content);
    return peer;
  }

  /** Requests a body over HTTP/1.1 in JSON, its largest form, and reads it. */
  public static SlowPeer fetchingOverRest(Path folder, PeerAddress node, TxId id) throws Exception {
    SlowPeer peer = new SlowPeer(new RawHttp2(folder, node, "http/1.1"));
    String head = "GET " + RestRoutes.TRANSACTIONS + id.hex() + " HTTP/1.1\r\n\r\n";
    peer.connection.write(head.getBytes(StandardCharsets.US_ASCII));
    return peer;
  }

  /**
   * Requests the same body several times. Only 64 KiB can be sent before the peer asks for more.
   */
  public void request(TxId id, int times) {
    call(GET, id, times);
  }

  /** Requests the same body several times in chunks. */
  public void requestChunks(TxId id, int times) {
    call(STREAM, id, times);
  }

  private void call(String path, TxId id, int times) {
    MessageLite request = TransactionRequest.newBuilder().setTransactionHash(id.base64()).build();
    ByteBuffer message = ByteBuffer.allocate(5 + request.getSerializedSize());
    message.put((byte) 0).putInt(request.getSerializedSize()).put(request.toByteArray());
    for (int i = 0; i < times; i++) {
      connection.frame(RawHttp2.DATA, RawHttp2.END_STREAM, open(path), message.array());
    }
  }

  public boolean isClosedWithin(Duration time) throws InterruptedException {
    return connection.isClosedWithin(time);
  }

  @Override
  public void close() throws IOException {
    connection.close();
  }
}
