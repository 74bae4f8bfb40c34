package dev.sorcha.peer.net.peerport.link;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.base.loop.CoreInbox;
import dev.sorcha.peer.core.boundary.Caller;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.ReplyTo;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.Manifest;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.net.peerport.limits.PeerMemory;
import dev.sorcha.peer.net.peerport.limits.PortLimits;
import dev.sorcha.peer.net.peerport.unary.ChunkStreams;
import dev.sorcha.peer.net.peerport.unary.WholeBodies;
import dev.sorcha.peer.wire.communication.PeerMessage;
import dev.sorcha.peer.wire.transaction.TransactionChunk;
import dev.sorcha.peer.wire.transaction.TransactionRequest;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Peers that ask for much and read nothing: the memory for them has a limit. */
final class ServedBodiesTest {

  private static final Caller PEER = new Caller(new PeerId("a".repeat(64)), "192.0.2.7");
  private static final TxId ID = TxId.hash(new byte[] {1});
  private static final int TEN_MEBIBYTES = 10 << 20;

  /** Answers every request with the manifest of a body of 10 MiB. */
  private static final CoreInbox CORE =
      new CoreInbox() {
        @Override
        public void put(Input input) {}

        @Override
        public void put(Input input, Runnable stepped) {}

        @Override
        public CompletableFuture<Response> call(Function<ReplyTo<Response>, Input> received) {
          Input.Received input = (Input.Received) received.apply(new ReplyTo<>(0));
          Manifest manifest =
              new Manifest(TEN_MEBIBYTES, Collections.nCopies(Chunk.countOf(TEN_MEBIBYTES), ID));
          return CompletableFuture.completedFuture(
              new Response.Contents((Request.Stream) input.request(), manifest));
        }
      };

  private long nanos;
  private long savingBytes;
  private final PeerMemory memory = new PeerMemory(24 << 20, () -> savingBytes, () -> nanos);

  @Test
  void slowPeerGivesWayBeforeALargeBodyIsRead() {
    AtomicBoolean ended = new AtomicBoolean();
    memory.holder(() -> 20 << 20, () -> ended.set(true)).update();
    nanos += 1_000;
    WholeBodies bodies = new WholeBodies(CORE, (id, place, found) -> {}, memory);

    assertThat(bodies.read(PEER, ID)).isNotDone();

    assertThat(ended).isTrue();
    assertThat(memory.held()).isEqualTo(TEN_MEBIBYTES);
  }

  @Test
  void largeBodyFromAStalledDiskGivesWay() {
    List<Consumer<Optional<Chunk>>> reads = new ArrayList<>();
    WholeBodies bodies = new WholeBodies(CORE, (id, place, found) -> reads.add(found), memory);
    CompletableFuture<WholeBodies.Found> answer = bodies.read(PEER, ID);
    nanos += 1_000;

    memory.holder(() -> 20 << 20, () -> {}).update();
    reads.getFirst().accept(Optional.of(Chunk.of(new byte[Chunk.SIZE])));

    assertThat(answer.join()).isInstanceOf(WholeBodies.Found.Busy.class);
    assertThat(bodies.held()).isZero();
    assertThat(memory.held()).isEqualTo(20 << 20);
  }

  @Test
  void thirdBodyInOneMessageIsRefusedUntilAnotherIsWritten() {
    Chunk chunk = Chunk.of(new byte[Chunk.SIZE]);
    WholeBodies bodies =
        new WholeBodies(CORE, (id, place, found) -> found.accept(Optional.of(chunk)), memory);
    WholeBodies.Found first = bodies.read(PEER, ID).join();
    assertThat(first).isInstanceOf(WholeBodies.Found.Whole.class);
    assertThat(memory.held()).as("the call counts its answer").isZero();
    assertThat(bodies.read(PEER, ID).join()).isInstanceOf(WholeBodies.Found.Whole.class);

    assertThat(bodies.read(PEER, ID).join()).isInstanceOf(WholeBodies.Found.Busy.class);

    ((WholeBodies.Found.Whole) first).over().accept(false);
    assertThat(bodies.read(PEER, ID).join()).isInstanceOf(WholeBodies.Found.Whole.class);
  }

  @Test
  void bodyInOneMessageIsRefusedUntilTheDiskCatchesUp() {
    Chunk chunk = Chunk.of(new byte[Chunk.SIZE]);
    WholeBodies bodies =
        new WholeBodies(CORE, (id, place, found) -> found.accept(Optional.of(chunk)), memory);
    savingBytes = 24 << 20;
    assertThat(bodies.read(PEER, ID).join()).isInstanceOf(WholeBodies.Found.Busy.class);
    assertThat(bodies.held()).isZero();

    savingBytes--;
    assertThat(bodies.read(PEER, ID).join()).isInstanceOf(WholeBodies.Found.Whole.class);
  }

  @Test
  void furtherStreamIsRefusedUntilAnotherEnds() {
    ChunkStreams streams = new ChunkStreams(CORE, (id, place, found) -> {});
    List<Reader<TransactionChunk>> readers = new ArrayList<>();
    for (int i = 0; i <= PortLimits.STREAMS_SERVED; i++) {
      readers.add(open(streams));
    }
    assertThat(readers.removeLast().status()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
    assertThat(readers).allSatisfy(reader -> assertThat(reader.failure).isEmpty());

    readers.getFirst().cancelled.run();
    assertThat(open(streams).failure).isEmpty();
  }

  private static Reader<TransactionChunk> open(ChunkStreams streams) {
    Reader<TransactionChunk> reader = new Reader<>();
    streams.open(
        PEER,
        TransactionRequest.newBuilder().setTransactionHash(ID.base64()).build(),
        reader,
        false);
    return reader;
  }

  @Test
  void messagesForAPeerThatReadsNothingEndTheLink() {
    Reader<PeerMessage> silent = new Reader<>();
    OutboundQueue queue = new OutboundQueue(silent, new WireBytes(), System::nanoTime);
    PeerMessage message =
        PeerMessage.newBuilder().setPayload(ByteString.copyFrom(new byte[1 << 20])).build();
    for (int i = 0; i < 7; i++) {
      assertThat(queue.add(List.of(message), Optional.empty())).isTrue();
    }

    assertThat(queue.add(List.of(message), Optional.empty())).isFalse();
  }

  @Test
  void transportWithoutMemoryEndsTheLinkOnly() {
    Reader<PeerMessage> full =
        new Reader<>() {
          @Override
          public boolean isReady() {
            return true;
          }

          @Override
          public void onNext(PeerMessage message) {
            throw new OutOfMemoryError("no buffers");
          }
        };
    OutboundQueue queue = new OutboundQueue(full, new WireBytes(), System::nanoTime);

    assertThat(queue.add(List.of(PeerMessage.getDefaultInstance()), Optional.empty())).isFalse();

    AtomicBoolean closed = new AtomicBoolean();
    queue.end(() -> closed.set(true));
    assertThat(closed).isTrue();
  }

  /** A transport that never becomes ready. */
  private static class Reader<M> extends ServerCallStreamObserver<M> {
    private Optional<Throwable> failure = Optional.empty();
    private Runnable cancelled = () -> {};

    private Status.Code status() {
      return Status.fromThrowable(failure.orElseThrow()).getCode();
    }

    @Override
    public void onError(Throwable why) {
      failure = Optional.of(why);
    }

    @Override
    public void setOnCancelHandler(Runnable handler) {
      cancelled = handler;
    }

    @Override
    public boolean isReady() {
      return false;
    }

    @Override
    public boolean isCancelled() {
      return false;
    }

    @Override
    public void onNext(M message) {}

    @Override
    public void onCompleted() {}

    @Override
    public void setCompression(String compression) {}

    @Override
    public void disableAutoInboundFlowControl() {}

    @Override
    public void setOnReadyHandler(Runnable handler) {}

    @Override
    public void request(int count) {}

    @Override
    public void setMessageCompression(boolean enable) {}
  }
}
