package dev.sorcha.peer.api.grpc;

import dev.sorcha.peer.api.auth.Grant;
import dev.sorcha.peer.api.listener.OpenStreams;
import dev.sorcha.peer.api.model.GapJson;
import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.ErrorCode;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.concurrent.locks.LockSupport;

/**
 * A call whose messages a thread of its own writes, at the caller's pace: gRPC delays callbacks
 * about the caller while the method of a call runs.
 */
final class GrpcStream {

  /**
   * Bytes that may wait for a caller, and a message more. With gRPC's 32 KiB the writer would sleep
   * and wake for every few transactions.
   */
  private static final int WAITING_BYTES = 256 << 10;

  private static final Metadata.Key<String> GAP =
      Metadata.Key.of(GapJson.HEADER, Metadata.ASCII_STRING_MARSHALLER);

  private GrpcStream() {}

  /**
   * Starts the writer in one of the limited places for streams. It ends with the caller's token,
   * and when the API closes.
   */
  static void open(
      OpenStreams streams, ServerCallStreamObserver<?> caller, OpenStreams.Writer writer) {
    Grant grant = GrpcAuthorizer.grant();
    try {
      streams.enter(grant);
    } catch (ApiException refused) {
      caller.onError(GrpcErrors.status(refused).asException());
      return;
    }
    // These few threads wake for every batch. Waking a virtual one from a timed wait takes three
    // switches between threads instead of one.
    start(
        Thread.ofPlatform().daemon().name("subscription"),
        caller,
        () -> {
          try {
            streams.write(grant, writer);
          } catch (InterruptedException ended) {
            throw streams.closing()
                ? new ApiException(ErrorCode.SHUTTING_DOWN, "the node is shutting down")
                : new ApiException(ErrorCode.UNAUTHORIZED, "the token was removed or changed");
          }
        });
  }

  /** Starts the writer. A caller that disconnects interrupts it. */
  static void start(String name, ServerCallStreamObserver<?> caller, OpenStreams.Writer writer) {
    start(Thread.ofVirtual().name(name), caller, writer);
  }

  private static void start(
      Thread.Builder threads, ServerCallStreamObserver<?> caller, OpenStreams.Writer writer) {
    Thread thread = threads.unstarted(() -> run(caller, writer));
    caller.setOnReadyThreshold(WAITING_BYTES);
    caller.setOnReadyHandler(() -> LockSupport.unpark(thread));
    caller.setOnCancelHandler(thread::interrupt);
    thread.start();
  }

  private static void run(ServerCallStreamObserver<?> caller, OpenStreams.Writer writer) {
    try {
      OpenStreams.writeInterruptibly(writer);
    } catch (InterruptedException ended) {
      end(
          caller,
          GrpcErrors.status(
              ErrorCode.SHUTTING_DOWN, "the caller disconnected, or the node is shutting down"));
    } catch (ApiException refused) {
      Metadata trailers = new Metadata();
      refused.gap().ifPresent(gap -> trailers.put(GAP, GapJson.of(gap).text()));
      end(caller, GrpcErrors.status(refused), trailers);
    } catch (StatusRuntimeException cancelled) {
      end(caller, cancelled.getStatus());
    } catch (RuntimeException | Error bug) {
      end(caller, GrpcErrors.internal(bug));
    }
  }

  private static void end(ServerCallStreamObserver<?> caller, Status status) {
    end(caller, status, new Metadata());
  }

  private static void end(ServerCallStreamObserver<?> caller, Status status, Metadata trailers) {
    if (!caller.isCancelled()) {
      caller.onError(status.asException(trailers));
    }
  }

  /** Waits until the caller has read the earlier messages or has disconnected. */
  static void awaitReady(ServerCallStreamObserver<?> caller) throws InterruptedException {
    while (!caller.isReady()) {
      if (Thread.interrupted()) {
        throw new InterruptedException("the call was cancelled");
      }
      LockSupport.park(caller);
    }
  }
}
