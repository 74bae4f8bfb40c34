package dev.sorcha.peer.net.peerport.unary;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.base.loop.CoreInbox;
import dev.sorcha.peer.core.boundary.Failure;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.net.peerport.Postponed;
import dev.sorcha.peer.net.peerport.Statuses;
import dev.sorcha.peer.net.peerport.codec.MalformedMessageException;
import dev.sorcha.peer.wire.transaction.TransactionChunk;
import dev.sorcha.peer.wire.transaction.TransactionRequest;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads a peer's {@code StreamTransaction}. The core receives chunks of {@link Chunk#SIZE}, however
 * the peer cuts the body. The next message is read when the core has handled the previous chunks.
 */
final class ChunkReader implements ClientResponseObserver<TransactionRequest, TransactionChunk> {

  private final PeerId from;
  private final Request.Stream request;
  private final CoreInbox inbox;
  private final Consumer<Throwable> lost;
  private final AtomicBoolean over = new AtomicBoolean();
  private final ChunkCutter cutter;
  private @Nullable ClientCallStreamObserver<TransactionRequest> call;

  /**
   * @param lost receives the reason of a failure, before the core does
   */
  ChunkReader(PeerId from, Request.Stream request, CoreInbox inbox, Consumer<Throwable> lost) {
    this.from = from;
    this.request = request;
    this.inbox = inbox;
    this.lost = lost;
    this.cutter = new ChunkCutter(from, request);
  }

  @Override
  public void beforeStart(ClientCallStreamObserver<TransactionRequest> started) {
    call = started;
    started.disableAutoRequestWithInitial(1);
  }

  @Override
  public void onNext(TransactionChunk message) {
    ByteString data = message.getChunkData();
    if (over.get()) {
      return;
    }
    if (!cutter.hasBegun() && message.getSkippedChunks() != 0) {
      if (message.getSkippedChunks() != request.skipChunks()) {
        fail(
            Failure.Kind.MALFORMED,
            "skipped chunks: %d (expected: 0 or %d)"
                .formatted(message.getSkippedChunks(), request.skipChunks()));
        return;
      }
      cutter.skip();
    }
    if (data.isEmpty()) {
      fail(Failure.Kind.MALFORMED, "an empty chunk");
      return;
    }
    try {
      List<Input> parts = cutter.add(data.toByteArray());
      if (parts.isEmpty()) {
        more();
      } else {
        parts.subList(0, parts.size() - 1).forEach(inbox::put);
        inbox.put(parts.getLast(), this::more);
      }
    } catch (MalformedMessageException tooLong) {
      fail(Failure.Kind.MALFORMED, tooLong.detail());
    }
  }

  private void more() {
    ClientCallStreamObserver<TransactionRequest> open = call;
    if (open != null && !over.get()) {
      open.request(1);
    }
  }

  private void fail(Failure.Kind kind, String detail) {
    if (over.compareAndSet(false, true)) {
      ClientCallStreamObserver<TransactionRequest> open = call;
      if (open != null) {
        open.cancel(detail, null);
      }
      inbox.put(new Input.CallFailed(from, request, new Failure(kind, detail)));
    }
  }

  @Override
  public void onError(Throwable why) {
    if (over.compareAndSet(false, true)) {
      lost.accept(why);
      inbox.put(
          Postponed.in(why)
              .<Input>map(pause -> new Input.Answered(from, new Response.Later(request, pause)))
              .orElseGet(() -> new Input.CallFailed(from, request, Statuses.failure(why))));
    }
  }

  @Override
  public void onCompleted() {
    try {
      cutter.requireEnd();
    } catch (MalformedMessageException tooShort) {
      fail(Failure.Kind.MALFORMED, tooShort.detail());
    }
  }
}
