package dev.sorcha.peer.net.peerport.unary;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.sorcha.peer.base.loop.CoreInbox;
import dev.sorcha.peer.core.boundary.Caller;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.Manifest;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.net.peerport.FailedAnswers;
import dev.sorcha.peer.net.peerport.Postponed;
import dev.sorcha.peer.net.peerport.Statuses;
import dev.sorcha.peer.net.peerport.codec.Gzip;
import dev.sorcha.peer.net.peerport.codec.MalformedMessageException;
import dev.sorcha.peer.net.peerport.codec.OriginalMessages;
import dev.sorcha.peer.net.peerport.limits.PortLimits;
import dev.sorcha.peer.wire.transaction.TransactionChunk;
import dev.sorcha.peer.wire.transaction.TransactionRequest;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Serves {@code StreamTransaction} if the core permits it. Chunks are read and written one by one
 * as the transport accepts them, so each stream has one chunk in memory.
 */
public final class ChunkStreams {

  private final CoreInbox inbox;
  private final Chunks chunks;
  private final Semaphore places = new Semaphore(PortLimits.STREAMS_SERVED);

  public ChunkStreams(CoreInbox inbox, Chunks chunks) {
    this.inbox = inbox;
    this.chunks = chunks;
  }

  public void open(
      Caller caller,
      TransactionRequest message,
      ServerCallStreamObserver<TransactionChunk> out,
      boolean compress) {
    TxId id;
    try {
      OriginalMessages.requireSender(message.getRequestingPeerId(), caller.id());
      id = OriginalMessages.hash(message.getTransactionHash());
    } catch (MalformedMessageException bad) {
      bad.report(caller.id(), inbox);
      out.onError(Statuses.refusal(bad));
      return;
    }
    if (!places.tryAcquire()) {
      out.onError(UnaryInbox.busy(PortLimits.STREAMS_SERVED + " transactions are being streamed"));
      return;
    }
    Stream stream = new Stream(caller, id, message.getSkipChunks(), out, compress);
    out.setOnCancelHandler(stream::end);
    out.setOnReadyHandler(stream::next);
    if (compress) {
      out.setCompression("gzip");
    }
    FailedAnswers.whenComplete(
        inbox.call(replyTo -> new Input.Received(caller, new Request.Stream(id, 0), replyTo)),
        (response, problem) -> {
          if (problem != null) {
            stream.fail(UnaryInbox.busy(String.valueOf(problem.getMessage())));
          } else if (response instanceof Response.Later(_, var pause)) {
            stream.fail(Postponed.status(Postponed.atLimit(pause), pause));
          } else if (response instanceof Response.Contents(var request, var manifest)) {
            stream.begin(manifest);
          } else {
            stream.fail(
                Status.NOT_FOUND
                    .withDescription(id + ": this node does not have it")
                    .asRuntimeException());
          }
        },
        () -> stream.fail(FailedAnswers.STATUS.asRuntimeException()));
  }

  /** Number of bodies that are being streamed. */
  public int open() {
    return PortLimits.STREAMS_SERVED - places.availablePermits();
  }

  /** One stream; its lock orders all events. */
  private final class Stream {

    private final Caller caller;
    private final TxId id;
    private final int skipped;
    private final ServerCallStreamObserver<TransactionChunk> out;
    private final boolean compress;
    private final AtomicBoolean over = new AtomicBoolean();
    private Optional<Manifest> manifest = Optional.empty();
    private int place;
    private boolean reading;

    Stream(
        Caller caller,
        TxId id,
        int skipped,
        ServerCallStreamObserver<TransactionChunk> out,
        boolean compress) {
      this.caller = caller;
      this.id = id;
      this.skipped = skipped;
      this.place = skipped;
      this.out = out;
      this.compress = compress;
    }

    synchronized void begin(Manifest granted) {
      int count = granted.digests().size();
      if (Integer.compareUnsigned(skipped, count) >= 0) {
        fail(
            Status.OUT_OF_RANGE
                .withDescription(
                    "skip_chunks: %s (expected: 0..%d)"
                        .formatted(Integer.toUnsignedString(skipped), count - 1))
                .asRuntimeException());
        return;
      }
      manifest = Optional.of(granted);
      next();
    }

    /** Reads the next chunk when the transport can accept it. */
    synchronized void next() {
      if (manifest.isEmpty() || reading || over.get() || !out.isReady()) {
        return;
      }
      reading = true;
      chunks.read(id, place, this::read);
    }

    private synchronized void read(Optional<Chunk> chunk) {
      reading = false;
      if (over.get()) {
        return;
      }
      if (chunk.isEmpty()) {
        fail(
            Status.UNAVAILABLE
                .withDescription("chunk " + place + " cannot be read; ask another peer")
                .asRuntimeException());
        return;
      }
      int count = manifest.map(granted -> granted.digests().size()).orElse(0);
      ByteString data = UnsafeByteOperations.unsafeWrap(chunk.get().buffer());
      out.setMessageCompression(compress && Gzip.isWorthIt(data));
      out.onNext(
          TransactionChunk.newBuilder()
              .setTransactionHash(id.base64())
              .setChunkIndex(place)
              .setTotalChunks(count)
              .setSkippedChunks(skipped)
              .setChunkData(data)
              .build());
      place++;
      if (place < count) {
        next();
      } else if (end()) {
        out.onCompleted();
        inbox.put(new Input.Served(caller.id(), id));
      }
    }

    synchronized void fail(Exception why) {
      if (end()) {
        out.onError(why);
      }
    }

    /** Ends the stream and frees its slot; returns false if it had already ended. */
    boolean end() {
      boolean first = over.compareAndSet(false, true);
      if (first) {
        places.release();
      }
      return first;
    }
  }
}
