package dev.sorcha.peer.client;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Messages or transactions that reach the node in order, and whose callers still wait. The lock of
 * its {@link Batcher} guards it.
 *
 * <p>Invariant: only the newest open batch may have items that are not on the node's disk. A retry
 * therefore cannot change the order, however many batches wait for copies.
 */
interface SendQueue<B extends SendQueue.Batch> {

  /** The node's limit for the items of a batch. */
  int MAX_BATCH_ITEMS = 1_024;

  /** A batch that was sent. Every attempt has the same content. */
  interface Batch {
    int size();

    /** Returns an upper bound for its bytes in a request. */
    int bytes();

    /** Returns whether an item is stored, but the result of its wait is unknown. */
    boolean awaitsCopies();

    /** Ends the attempts. Without a failure, items that have no result join a new batch. */
    void end(@Nullable Throwable failure, boolean wasRetried);
  }

  /** An item with either a receipt or a failure for its caller. */
  interface Ended {
    int bytes();

    void complete();
  }

  String name();

  long heldBytes();

  boolean isEmpty();

  /** Whether {@link #take} may be called. */
  boolean isReady();

  /** Returns the wait of the next batch. */
  Wait nextWait();

  /** Returns the bytes of the next item. */
  int nextBytes();

  /** Opens a batch with at least one item. */
  B take(int maxBytes);

  /** Removes and returns the items whose callers can be told. */
  List<? extends Ended> removeEnded();

  /** Lets the items leave that wait for company. */
  default void stopLingering() {}
}
