package dev.sorcha.peer.api.grpc;

import dev.sorcha.peer.api.auth.Grant;
import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.api.service.publishing.Publications;
import dev.sorcha.peer.topics.publishing.RequestChain;
import dev.sorcha.peer.wire.node.v1.PublishRequest;
import dev.sorcha.peer.wire.node.v1.PublishResponse;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.Optional;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Supplier;

/**
 * Publishes a stream of requests, many at a time within a {@link StreamWindow}. A thread of its own
 * writes the responses in order, and ends the stream at the first failure.
 */
final class PublishStream implements StreamObserver<PublishRequest> {

  private static final int MAX_RUN_BYTES = 256 << 10;

  /** What a parsed message takes beside its payload. */
  private static final int MESSAGE_BYTES = 128;

  private final GrpcTopics topics;
  private final Grant grant;
  private final ServerCallStreamObserver<PublishResponse> caller;
  private final StreamWindow window;
  private final RequestChain chain = new RequestChain();
  private final LinkedBlockingQueue<Event> events = new LinkedBlockingQueue<>();
  private boolean hasFailed;

  private sealed interface Event {}

  private record Started(long bytes, Supplier<Publications.Outcome> outcome) implements Event {}

  private record End(Optional<ApiException> error) implements Event {}

  PublishStream(
      GrpcTopics topics,
      StreamWindow.Totals all,
      Grant grant,
      ServerCallStreamObserver<PublishResponse> caller) {
    this.topics = topics;
    this.grant = grant;
    this.caller = caller;
    this.window = new StreamWindow(all, grant.name(), MAX_RUN_BYTES, caller::request);
    caller.disableAutoRequest();
  }

  /** See {@link StreamWindow#onRead}. */
  void onRead(long bytes) {
    window.onRead(bytes);
  }

  @Override
  public void onNext(PublishRequest request) {
    if (hasFailed) {
      return;
    }
    long bytes =
        StreamWindow.MIN_BYTES
            + request.getSerializedSize()
            + (long) MESSAGE_BYTES
                * (request.getMessagesCount() + request.getExpiringMessagesCount());
    try {
      if (!window.fits(bytes)) {
        throw new ApiException(ErrorCode.BUSY, "no memory for further messages");
      }
      Publications.Pending pending = topics.start(request, grant, chain);
      window.onEnteredCore(1, bytes);
      var _ = pending.accepted().whenComplete((_, _) -> window.onLeftCore(1, bytes));
      events.add(new Started(bytes, pending.outcome()));
      window.onArrived(1, bytes);
    } catch (ApiException invalid) {
      hasFailed = true;
      events.add(new End(Optional.of(invalid)));
    }
  }

  /** The {@link GrpcStream} interrupts the writer. */
  @Override
  public void onError(Throwable gone) {}

  @Override
  public void onCompleted() {
    events.add(new End(Optional.empty()));
  }

  /** Writes the responses to all requests of the stream. */
  void respond() throws InterruptedException {
    try {
      window.open();
      while (true) {
        switch (events.take()) {
          case Started(long bytes, var outcome) -> {
            PublishResponse response = GrpcTopics.responseOf(outcome.get());
            GrpcStream.awaitReady(caller);
            caller.onNext(response);
            window.onResponded(1, bytes);
          }
          case End(var error) -> {
            if (error.isPresent()) {
              throw error.get();
            }
            caller.onCompleted();
            return;
          }
        }
      }
    } finally {
      chain.fail();
      window.close();
    }
  }
}
