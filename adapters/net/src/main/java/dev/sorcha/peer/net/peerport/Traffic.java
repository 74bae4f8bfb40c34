package dev.sorcha.peer.net.peerport;

import java.util.concurrent.atomic.LongAdder;

/**
 * Counts bytes of messages on the peer port, as gRPC frames them: protobuf and 5 bytes each,
 * without the framing of HTTP/2, TLS and TCP.
 */
public final class Traffic {

  private final LongAdder sent = new LongAdder();
  private final LongAdder received = new LongAdder();
  private final LongAdder saved = new LongAdder();

  /** Bytes sent since the start. */
  public long sentBytes() {
    return sent.sum();
  }

  /** Bytes received since the start. */
  public long receivedBytes() {
    return received.sum();
  }

  /** Bytes by which compression has shrunk the messages sent since the start. */
  public long savedBytes() {
    return saved.sum();
  }

  void countSent(long bytes) {
    sent.add(bytes);
  }

  void countReceived(long bytes) {
    received.add(bytes);
  }

  void countSaved(long bytes) {
    saved.add(bytes);
  }
}
