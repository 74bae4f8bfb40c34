package dev.sorcha.peer.api.service;

import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.engine.TransactionStore;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * How the services wait for the node. A simulation on one thread runs the node instead of blocking.
 */
public interface Waiter {

  /** Blocks the calling thread. */
  Waiter BLOCKING = new Waiter() {};

  /** Waits for a result, like {@link CompletableFuture#get(long, TimeUnit)}. */
  default <A> A await(CompletableFuture<A> result, long nanos)
      throws InterruptedException, ExecutionException, TimeoutException {
    return result.get(nanos, TimeUnit.NANOSECONDS);
  }

  /** Waits a bounded time for the repair of a body, and returns whether to read it again. */
  default boolean awaitRepair(TransactionStore store, TxId id) throws StoreException {
    return store.awaitRepair(id);
  }
}
