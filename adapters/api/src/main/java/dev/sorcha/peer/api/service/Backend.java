package dev.sorcha.peer.api.service;

import dev.sorcha.peer.base.lifecycle.Errors;
import dev.sorcha.peer.base.loop.Mailbox;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.ReplyTo;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.engine.TransactionStore;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;

/** The core and the store of a node, with their failures translated into the errors of the API. */
public final class Backend {

  /**
   * The longest wait for a result. A group commit takes milliseconds, and a stalled disk seconds.
   */
  public static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final Mailbox mailbox;
  private final TransactionStore store;
  private final Waiter waiter;

  public Backend(Mailbox mailbox, TransactionStore store, Waiter waiter) {
    this.mailbox = mailbox;
    this.store = store;
    this.waiter = waiter;
  }

  public TransactionStore store() {
    return store;
  }

  /** Sends a request to the core. The future fails if the node is overloaded or has stopped. */
  public <A> CompletableFuture<A> ask(Function<ReplyTo<A>, Input> request) {
    return mailbox.ask(request);
  }

  /** Does the same, and passes an early response on. The listener must return quickly. */
  public <E, A> CompletableFuture<A> ask(
      BiFunction<ReplyTo<E>, ReplyTo<A>, Input> request, Consumer<E> onEarly) {
    return mailbox.ask(request, onEarly);
  }

  /** Asks even a busy core. The caller must limit its open questions. */
  public <A> CompletableFuture<A> askInternally(Function<ReplyTo<A>, Input> request) {
    return mailbox.askInternally(request);
  }

  /** Sends a request to the core and waits for the response. */
  public <A> A call(Function<ReplyTo<A>, Input> request) {
    return await(mailbox.ask(request));
  }

  public <A> A await(CompletableFuture<A> result) {
    return await(result, TIMEOUT.toNanos());
  }

  /**
   * Waits for a result of the core or the store.
   *
   * @throws ApiException with BUSY if the node is overloaded, cannot write, or takes too long
   */
  public <A> A await(CompletableFuture<A> result, long nanos) {
    try {
      return waiter.await(result, Math.max(0, nanos));
    } catch (TimeoutException slow) {
      result.cancel(false);
      throw timedOut();
    } catch (ExecutionException failed) {
      if (failed.getCause() instanceof TimeoutException) {
        throw timedOut();
      }
      if (failed.getCause() instanceof IllegalStateException refused) {
        throw new ApiException(ErrorCode.BUSY, String.valueOf(refused.getMessage()));
      }
      throw new IllegalStateException("the node failed to answer", failed.getCause());
    } catch (InterruptedException stopping) {
      throw ApiException.interrupted();
    }
  }

  private static ApiException timedOut() {
    return new ApiException(
        ErrorCode.BUSY,
        "no answer within "
            + TIMEOUT.toSeconds()
            + " s; the outcome of a submission is unknown: send the same bytes again");
  }

  /** Waits a bounded time for the repair of a body, and returns whether to read it again. */
  public boolean awaitRepair(TxId id) {
    return read(() -> waiter.awaitRepair(store, id));
  }

  /** Makes a write of the store fail like a request to an overloaded core. */
  public static <T> CompletableFuture<T> write(CompletableFuture<T> write) {
    return write.exceptionallyCompose(failure ->
        CompletableFuture.failedFuture(
            new IllegalStateException(Errors.messageOf(unwrap(failure)), failure)));
  }

  private static Throwable unwrap(Throwable failure) {
    return failure instanceof CompletionException
        ? Objects.requireNonNullElse(failure.getCause(), failure)
        : failure;
  }

  public interface Read<T> {
    T run() throws StoreException;
  }

  /** Runs a read of the store. The APIs report a lasting failure as an internal error. */
  public static <T> T read(Read<T> read) {
    try {
      return read.run();
    } catch (StoreException failure) {
      throw readFailure(failure);
    }
  }

  public static RuntimeException readFailure(StoreException failure) {
    return failure.isTemporary()
        ? new ApiException(ErrorCode.BUSY, Errors.messageOf(failure))
        : new IllegalStateException(Errors.messageOf(failure), failure);
  }
}
