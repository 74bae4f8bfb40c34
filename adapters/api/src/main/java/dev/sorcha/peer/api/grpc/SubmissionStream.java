package dev.sorcha.peer.api.grpc;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.api.service.publishing.CopyWait;
import dev.sorcha.peer.api.service.publishing.SubmissionSource;
import dev.sorcha.peer.api.service.publishing.SubmitResult;
import dev.sorcha.peer.api.service.publishing.Submitter;
import dev.sorcha.peer.api.service.publishing.Uploads;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.wire.node.v1.Refusal;
import dev.sorcha.peer.wire.node.v1.SubmitBatchRequest;
import dev.sorcha.peer.wire.node.v1.SubmitBatchResponse;
import dev.sorcha.peer.wire.node.v1.SubmitRequest;
import dev.sorcha.peer.wire.node.v1.SubmitStreamResponse;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/**
 * Submits a stream of messages, each with one transaction or a batch. Many are on their way to the
 * disk at a time, within a {@link StreamWindow}. A thread of its own writes the responses in order,
 * except that a single transaction with nothing ahead of it is answered by whoever completes it.
 *
 * @param <Q> the type of a request
 * @param <A> the type of its response
 */
final class SubmissionStream<Q, A> implements StreamObserver<Q> {

  /**
   * The messages of a gRPC method.
   *
   * @param maxRunBytes see {@link StreamWindow}; a few kilobytes of batches can be many
   *     transactions
   */
  record Format<Q, A>(
      int maxRunBytes,
      Function<Q, List<ByteString>> bodies,
      Function<Q, CopyWait> copyWait,
      Function<List<SubmitStreamResponse>, A> response) {}

  static final Format<SubmitRequest, SubmitStreamResponse> SINGLE =
      new Format<>(
          1 << 20, request -> List.of(request.getData()), NodeMessages::copyWait, List::getFirst);

  static final Format<SubmitBatchRequest, SubmitBatchResponse> BATCHES =
      new Format<>(
          16 << 10,
          SubmissionStream::bodiesWithinLimits,
          NodeMessages::copyWait,
          results -> SubmitBatchResponse.newBuilder().addAllResults(results).build());

  /** How often the writer looks for a message that the core has left unanswered. */
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  private final Format<Q, A> format;
  private final Submitter submitter;
  private final Uploads uploads;
  private final SubmissionSource source;
  private final ServerCallStreamObserver<A> caller;
  private final StreamWindow window;
  private final ArrayDeque<Event> events = new ArrayDeque<>();
  private boolean hasFailed;

  /** Whether the writer waits for an event. Only then may another thread respond. */
  private boolean isWriterIdle;

  /** The number of the next transaction to respond to. */
  private long number = 1;

  private sealed interface Event {}

  /**
   * A message without a response.
   *
   * @param results waits for the result of each transaction by its index, or throws its error
   */
  private record Pending(int count, long bytes, Supplier<IntFunction<SubmitResult>> results)
      implements Event {}

  /** The end of the requests, with its error if a message was invalid. */
  private record End(Optional<ApiException> error) implements Event {}

  SubmissionStream(
      Format<Q, A> format,
      Submitter submitter,
      Uploads uploads,
      StreamWindow.Totals all,
      SubmissionSource source,
      ServerCallStreamObserver<A> caller) {
    this.format = format;
    this.submitter = submitter;
    this.uploads = uploads;
    this.source = source;
    this.caller = caller;
    this.window =
        new StreamWindow(all, source.application(), format.maxRunBytes(), caller::request);
    caller.disableAutoRequest();
  }

  private static List<ByteString> bodiesWithinLimits(SubmitBatchRequest request) {
    List<ByteString> bodies = request.getDataList();
    long bytes = 0;
    for (ByteString body : bodies) {
      bytes += body.size();
    }
    if (bodies.size() > Input.SubmittedBatch.MAX || bytes > Frame.MAX_WHOLE) {
      throw new ApiException(
          ErrorCode.TOO_LARGE,
          "batch: %d transactions of %d bytes (expected: <= %d, of <= %d bytes in total)"
              .formatted(bodies.size(), bytes, Input.SubmittedBatch.MAX, Frame.MAX_WHOLE));
    }
    return bodies;
  }

  /** See {@link StreamWindow#onRead}. */
  void onRead(long bytes) {
    window.onRead(bytes);
  }

  @Override
  public void onNext(Q request) {
    if (hasFailed) {
      return;
    }
    try {
      submit(format.bodies().apply(request), request);
    } catch (ApiException invalid) {
      hasFailed = true;
      add(new End(Optional.of(invalid)), true);
    }
  }

  private void submit(List<ByteString> data, Q request) {
    int count = data.size();
    List<byte[]> bodies = new ArrayList<>(count);
    for (ByteString body : data) {
      bodies.add(MessageBytes.of(body));
    }
    long bytes = memoryOf(bodies);
    CopyWait wait;
    try {
      wait = format.copyWait().apply(request);
    } catch (ApiException invalid) {
      refuse(count, invalid);
      return;
    }
    if (!window.fits(bytes)) {
      refuse(count, new ApiException(ErrorCode.BUSY, "no memory for further transactions"));
    } else if (count == 1 && bodies.getFirst().length > Frame.MAX_WHOLE) {
      // A large body goes to the core only when its turn comes.
      Supplier<SubmitResult> result = uploads.start(bodies.getFirst(), source, wait);
      onArrived(new Pending(1, bytes, () -> _ -> result.get()), true);
    } else {
      CompletableFuture<Report.Batch> pending = submitter.submitBatch(bodies, source, wait, true);
      window.onEnteredCore(count, bytes);
      Pending message = new Pending(count, bytes, () -> results(pending, wait));
      onArrived(message, false);
      var _ = pending.whenComplete((_, failure) -> onLeftCore(message, failure == null));
    }
  }

  private static long memoryOf(List<byte[]> bodies) {
    long bytes = 0;
    for (byte[] body : bodies) {
      bytes += Math.max(StreamWindow.MIN_BYTES, body.length);
    }
    return Math.max(StreamWindow.MIN_BYTES, bytes);
  }

  private IntFunction<SubmitResult> results(
      CompletableFuture<Report.Batch> pending, CopyWait wait) {
    try {
      Report.Batch batch = submitter.awaitBatch(pending, wait);
      return index -> submitter.resultOf(batch, index);
    } catch (ApiException error) {
      return failing(error);
    }
  }

  private static IntFunction<SubmitResult> failing(ApiException error) {
    return _ -> {
      throw error;
    };
  }

  private void refuse(int count, ApiException error) {
    onArrived(
        new Pending(count, (count + 1L) * StreamWindow.MIN_BYTES, () -> failing(error)), true);
  }

  private void onArrived(Pending pending, boolean wakesWriter) {
    add(pending, wakesWriter);
    window.onArrived(pending.count(), pending.bytes());
  }

  private synchronized void add(Event event, boolean wakesWriter) {
    events.add(event);
    if (wakesWriter) {
      notifyAll();
    }
  }

  private void onLeftCore(Pending pending, boolean hasResults) {
    window.onLeftCore(pending.count(), pending.bytes());
    synchronized (this) {
      if (isWriterIdle
          && hasResults
          && pending.count() == 1
          && events.size() == 1
          && events.contains(pending)
          && caller.isReady()) {
        events.remove();
        send(pending, responseTo(pending));
      } else {
        notifyAll();
      }
    }
  }

  /** The {@link GrpcStream} interrupts the writer. */
  @Override
  public void onError(Throwable gone) {}

  @Override
  public void onCompleted() {
    add(new End(Optional.empty()), true);
  }

  /** Writes the responses to all messages of the stream. */
  void answer() throws InterruptedException {
    try {
      window.open();
      while (true) {
        switch (take()) {
          case Pending pending -> {
            A response = responseTo(pending);
            GrpcStream.awaitReady(caller);
            send(pending, response);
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
      window.close();
    }
  }

  private synchronized Event take() throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException("the call was cancelled");
    }
    isWriterIdle = true;
    try {
      while (events.isEmpty()) {
        wait(POLL_INTERVAL.toMillis());
      }
      return events.remove();
    } finally {
      isWriterIdle = false;
    }
  }

  /** Waits for the results of a message. */
  private A responseTo(Pending pending) {
    IntFunction<SubmitResult> results = pending.results().get();
    List<SubmitStreamResponse> responses = new ArrayList<>(pending.count());
    for (int i = 0; i < pending.count(); i++) {
      var response = SubmitStreamResponse.newBuilder().setRequest(number + i);
      try {
        response.setAccepted(NodeMessages.submitted(results.apply(i)));
      } catch (ApiException refused) {
        response.setRefused(
            Refusal.newBuilder().setCode(refused.code().name()).setDetail(refused.detail()));
      }
      responses.add(response.build());
    }
    return format.response().apply(responses);
  }

  private void send(Pending pending, A response) {
    caller.onNext(response);
    number += pending.count();
    window.onResponded(pending.count(), pending.bytes());
  }
}
