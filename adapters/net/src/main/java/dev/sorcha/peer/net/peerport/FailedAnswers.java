package dev.sorcha.peer.net.peerport;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles exceptions and errors in the code that answers a peer. Most of it runs in callbacks of
 * futures, which would swallow them and leave the peer waiting.
 */
public final class FailedAnswers {

  private static final Logger log = LoggerFactory.getLogger(FailedAnswers.class);

  public static final String DETAIL = "internal error; the node's log has the details";

  /** Peers try again after UNKNOWN, whereas they treat INTERNAL as a malformed answer. */
  public static final Status STATUS = Status.UNKNOWN.withDescription(DETAIL);

  private FailedAnswers() {}

  /** Like {@link CompletableFuture#whenComplete}; logs what the action throws, then recovers. */
  public static <T> void whenComplete(
      CompletableFuture<T> future, BiConsumer<T, Throwable> action, Runnable recover) {
    var _ =
        future.whenComplete((value, problem) -> run(() -> action.accept(value, problem), recover));
  }

  /** Runs the action. If it throws, logs that and recovers. */
  public static void run(Runnable action, Runnable recover) {
    try {
      action.run();
    } catch (RuntimeException | Error bug) {
      log(bug);
      recover.run();
    }
  }

  public static void log(Throwable bug) {
    log.error("a request of a peer failed", bug);
  }

  /** Ends a gRPC call that failed. */
  public static void end(StreamObserver<?> call) {
    call.onError(STATUS.asException());
  }
}
