package dev.sorcha.peer.client.internal;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Decides whether, when and where a reader continues after its stream has ended. It does no I/O, so
 * the library and the commands use it with their own connections. One thread reads, and any thread
 * may close it.
 */
public final class Resumption {

  /**
   * A place in the node's order.
   *
   * @param id the hash or message ID there, by which the node detects a rollback; may be empty
   */
  public record Cursor(long sequence, String id) {}

  /** Learns why the reader reconnects. It runs on the reading thread. */
  public interface Listener {

    /** An operator has moved the subscriber. */
    void onMoved();

    /** The subscriber is suspended. This is called once until the reader makes progress again. */
    default void onSuspended() {}

    /** The node is away or busy. This is called once until the reader makes progress again. */
    void onInterrupted();
  }

  private final boolean isNamed;
  private final boolean hasFixedStart;
  private final CompletableFuture<Void> closed = new CompletableFuture<>();
  private Optional<Cursor> cursor = Optional.empty();
  private boolean hasConnected;
  private int failures;
  private boolean isSuspended;

  /**
   * @param isNamed whether the node keeps the cursor under a subscriber's name
   * @param hasFixedStart whether the reader has named the sequence after which it starts
   */
  public Resumption(boolean isNamed, boolean hasFixedStart) {
    this.isNamed = isNamed;
    this.hasFixedStart = hasFixedStart;
  }

  /** Returns where the next stream begins; empty if the reader repeats its first request. */
  public Optional<Cursor> cursor() {
    return cursor;
  }

  /** Notes how far the reader has come. For a named subscriber, only the node's cursor counts. */
  public void advanceTo(Cursor reached) {
    if (!isNamed) {
      cursor = Optional.of(reached);
    }
  }

  public void onConnected() {
    hasConnected = true;
  }

  public boolean hasConnected() {
    return hasConnected;
  }

  /** Notes that the stream works, so that the next pause is short again. */
  public void onProgress() {
    failures = 0;
    isSuspended = false;
  }

  /**
   * Whether the reader must first ask if the node still has its subscriber. A new stream would
   * create a lost one again at a later place, and so skip deliveries silently.
   */
  public boolean mustCheckSubscriber() {
    return isNamed && hasConnected && !hasFixedStart;
  }

  /** Describes the result of that check if the subscriber is gone. */
  public static String describeLoss(String subscriber) {
    return "subscriber '%s' was removed, or the node's data was replaced; transactions may have been missed"
        .formatted(subscriber);
  }

  /**
   * Waits until the reader should reconnect, or until this is closed.
   *
   * @return false if a new stream cannot cure the failure
   */
  public boolean recover(FailedAttempt failure, Listener listener) {
    if (isClosed()) {
      return true;
    }
    if (failure.code().equals("SUBSCRIBER_MOVED")) {
      listener.onMoved();
      return true;
    }
    if (failure.code().equals("SUBSCRIBER_SUSPENDED")) {
      if (!isSuspended) {
        isSuspended = true;
        listener.onSuspended();
      }
    } else if (!failure.isTemporary() && !failure.code().equals("NOT_SENT")) {
      // A restarted node refuses the acknowledgement of an earlier delivery, and sends that again.
      return false;
    } else if (failures == 0) {
      listener.onInterrupted();
    }
    await(
        new CompletableFuture<Boolean>()
            .completeOnTimeout(true, failure.pauseMillis(failures++), TimeUnit.MILLISECONDS));
    return true;
  }

  /**
   * Waits for a future, or until this is closed.
   *
   * @throws java.util.concurrent.CompletionException if the future fails
   */
  public void await(CompletableFuture<?> future) {
    CompletableFuture.anyOf(future, closed).join();
  }

  public boolean isClosed() {
    return closed.isDone();
  }

  /** Ends the current wait and all later ones. */
  public void close() {
    closed.complete(null);
  }
}
