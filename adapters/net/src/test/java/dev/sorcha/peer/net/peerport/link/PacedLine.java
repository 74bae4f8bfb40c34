package dev.sorcha.peer.net.peerport.link;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.net.peerport.fragments.FragmentFrames;
import dev.sorcha.peer.net.peerport.fragments.Lane;
import dev.sorcha.peer.net.peerport.fragments.Reassembly;
import dev.sorcha.peer.wire.communication.PeerMessage;
import dev.sorcha.peer.wire.link.LinkFrame;
import io.grpc.stub.CallStreamObserver;
import java.io.UncheckedIOException;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;

/** Two send queues at the ends of a line with unlimited buffers. Times are virtual seconds. */
final class PacedLine {

  /** What TLS 1.3 adds to a record. */
  private static final int TLS_BYTES = 22;

  record Sent(int number, Lane lane, int bytes, double at) {}

  record Arrival(Sent frame, double at) {
    double delay() {
      return at - frame.at();
    }
  }

  private record Event(double at, long number, Runnable action) {}

  private final PriorityQueue<Event> events =
      new PriorityQueue<>(Comparator.comparingDouble(Event::at).thenComparingLong(Event::number));
  private long eventCount;
  private double now;

  double roundTrip;
  final End near = new End();
  final End far = new End();

  PacedLine(int bytesPerSecond, double roundTrip, boolean isPaced) {
    near.bytesPerSecond = bytesPerSecond;
    far.bytesPerSecond = bytesPerSecond;
    this.roundTrip = roundTrip;
    near.queue.onFragmentsTaken(List.of(), isPaced);
    far.queue.onFragmentsTaken(List.of(), isPaced);
  }

  void at(double time, Runnable action) {
    events.add(new Event(time, eventCount++, action));
  }

  void runUntil(double time) {
    while (!events.isEmpty() && events.element().at() <= time) {
      Event next = events.remove();
      now = next.at();
      next.action().run();
    }
    now = time;
  }

  /** One end, with the direction in which it sends. */
  final class End extends CallStreamObserver<PeerMessage> {
    final List<Arrival> delivered = new ArrayList<>();
    long lineBytes;

    /** What is written together is cut into TLS records, each unreadable until its end. */
    int recordBytes = 16 << 10;

    /** False if a tunnel packs the records into its own. */
    boolean canLimitRecords = true;

    double clockRate = 1;
    int bytesPerSecond;

    private final OutboundQueue queue =
        new OutboundQueue(this, new WireBytes(), () -> (long) (now * clockRate * 1e9));
    private final Reassembly reassembly = new Reassembly();
    private final List<Sent> sent = new ArrayList<>();
    private final List<PeerMessage> unsealed = new ArrayList<>();
    private double freeAt;

    End() {
      queue.limitRecordsWith(bytes -> recordBytes = canLimitRecords ? bytes : recordBytes);
    }

    void send(Lane lane, int count, int bytes) {
      for (int i = 0; i < count; i++) {
        queue.add(lane, List.of(frame(lane, bytes)), Optional.empty(), () -> {});
      }
    }

    void sendBarrier() {
      queue.addBarrier(frame(Lane.ORDINARY, 20));
    }

    List<Arrival> delivered(Lane lane) {
      return delivered.stream().filter(it -> it.frame().lane() == lane).toList();
    }

    int undelivered() {
      return sent.size() - delivered.size();
    }

    double deliveredBytes(Lane lane) {
      return delivered(lane).stream().mapToDouble(it -> it.frame().bytes()).sum();
    }

    private PeerMessage frame(Lane lane, int bytes) {
      byte tag = LinkFrame.BODY_FIELD_NUMBER << 3;
      ByteBuffer frame = ByteBuffer.allocate(bytes).put(0, tag).putInt(1, sent.size());
      sent.add(new Sent(sent.size(), lane, bytes, now));
      return FragmentFrames.message(ByteString.copyFrom(frame));
    }

    @Override
    public void onNext(PeerMessage message) {
      if (unsealed.isEmpty()) {
        at(now, this::seal);
      }
      unsealed.add(message);
    }

    private void seal() {
      int total = unsealed.stream().mapToInt(End::sizeOf).sum();
      int sealed = 0;
      int end = 0;
      for (PeerMessage message : unsealed) {
        end += sizeOf(message);
        while (sealed < end) {
          int bytes = Math.min(recordBytes, total - sealed);
          sealed += bytes;
          lineBytes += bytes + TLS_BYTES;
          freeAt = Math.max(freeAt, now) + (double) (bytes + TLS_BYTES) / bytesPerSecond;
        }
        at(freeAt + roundTrip / 2, () -> arrive(message));
      }
      unsealed.clear();
    }

    private static int sizeOf(PeerMessage message) {
      return message.getSerializedSize() + OutboundQueue.FRAMING_BYTES - TLS_BYTES;
    }

    private void arrive(PeerMessage message) {
      End other = this == near ? far : near;
      LinkFrame frame = FragmentFrames.peek(message);
      if (frame.hasReceipt()) {
        other.queue.onReceipt(frame.getReceipt());
      } else if (frame.hasFragment()) {
        try {
          reassembly.add(frame.getFragment()).ifPresent(this::deliver);
        } catch (ProtocolException misfit) {
          throw new UncheckedIOException(misfit);
        }
        other.queue.confirmFragment();
      } else {
        deliver(message.getPayload());
      }
    }

    private void deliver(ByteString frame) {
      int number = ByteBuffer.wrap(frame.substring(1, 5).toByteArray()).getInt();
      delivered.add(new Arrival(sent.get(number), now));
    }

    @Override
    public boolean isReady() {
      return true;
    }

    @Override
    public void setMessageCompression(boolean enable) {}

    @Override
    public void setOnReadyHandler(Runnable handler) {}

    @Override
    public void request(int count) {}

    @Override
    public void disableAutoInboundFlowControl() {}

    @Override
    public void onError(Throwable cause) {}

    @Override
    public void onCompleted() {}
  }
}
