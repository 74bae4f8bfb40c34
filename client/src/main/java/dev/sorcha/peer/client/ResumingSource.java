package dev.sorcha.peer.client;

import dev.sorcha.peer.client.internal.Resumption;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads deliveries across interruptions: a lost connection, a restart of the node, or a suspension
 * until it ends. One thread reads, and any thread may close it.
 */
final class ResumingSource implements NodeCalls.Source {

  private static final Logger LOG = System.getLogger(PeerClient.class.getName());

  /** The sequences that one new stream confirms, which limits how often a reader reconnects. */
  private static final int CONFIRMED_AT_ONCE = 4_096;

  private final NodeCalls calls;
  private final Resumption resumption;
  private final CompletableFuture<Void> firstAttempt = new CompletableFuture<>();
  private final NodeCalls.Query query;
  private volatile NodeCalls.@Nullable Source connection;

  /** Deliveries up to this sequence may come without bytes. */
  private long explainedThrough;

  private final LongConsumer onRetry;
  private volatile Runnable onMoved = () -> {};
  private volatile java.util.function.Consumer<? super Gap> onGap = gap -> {};
  private Optional<Gap> reportedGap = Optional.empty();
  private volatile Optional<Gap> confirmedGap = Optional.empty();

  /** Whether the node has that confirmation. It forgets it with the stream. */
  private volatile boolean isConfirmed;

  /** Whether an operator has moved the subscriber since the last delivery. */
  private boolean isMoved;

  private final AtomicBoolean isStale = new AtomicBoolean();

  /**
   * @param onRetry gets the sequence of each retry before the reader does
   */
  ResumingSource(NodeCalls calls, NodeCalls.Query query, LongConsumer onRetry) {
    this.onRetry = onRetry;
    this.calls = calls;
    this.resumption = new Resumption(query.subscriber().isPresent(), query.after() >= 0);
    this.query = query;
  }

  /** Sets what runs on the reading thread when an operator has moved the subscriber. */
  void onMoved(Runnable listener) {
    onMoved = listener;
  }

  /** Sets what runs on the reading thread for a gap that no message follows yet. */
  void onGap(java.util.function.Consumer<? super Gap> listener) {
    onGap = listener;
  }

  /**
   * Tells the node that the application has learned of a gap, so that the cursor may pass the items
   * that were withheld there. Any thread may call it.
   */
  void confirm(Gap gap) {
    confirmedGap = Optional.of(gap);
    isConfirmed = true;
    query
        .subscriber()
        .ifPresent(name -> {
          var _ =
              calls
                  .confirmGap(name, gap.through())
                  .whenComplete((cursor, failure) -> {
                    if (failure != null) {
                      isConfirmed = false;
                    }
                  });
        });
  }

  /** Lets the next read begin a new stream. Any thread may call it. */
  void reconnectSoon() {
    isStale.set(true);
  }

  /** Completes when the first attempt to connect has succeeded or failed. */
  CompletableFuture<Void> firstAttempt() {
    return firstAttempt;
  }

  /** Returns no deliveries after an interruption, and throws only what a retry cannot cure. */
  @Override
  public List<Delivery> next(long max) {
    try {
      NodeCalls.Source open = connect();
      if (resumption.isClosed()) {
        disconnect();
        return List.of();
      }
      Optional<Gap> gap = open.pendingGap();
      if (gap.isPresent() && !gap.equals(reportedGap)) {
        reportedGap = gap;
        onGap.accept(gap.get());
      } else if (gap.isPresent() && gap.equals(confirmedGap) && !isConfirmed) {
        confirm(gap.get());
      }
      List<Delivery> deliveries = open.next(max);
      resumption.onProgress();
      if (!deliveries.isEmpty()) {
        Delivery last = deliveries.getLast();
        resumption.advanceTo(new Resumption.Cursor(last.sequence(), last.hash()));
      }
      if (open.passedThrough() > 0) {
        resumption.advanceTo(new Resumption.Cursor(open.passedThrough(), ""));
      }
      return query.subscriber().isEmpty() ? deliveries : announced(confirmed(deliveries));
    } catch (PeerException refusal) {
      disconnect();
      if (!resumption.isClosed()) {
        recover(refusal);
      }
      return List.of();
    }
  }

  private List<Delivery> announced(List<Delivery> deliveries) {
    for (Delivery delivery : deliveries) {
      if (delivery.isRetry()) {
        onRetry.accept(delivery.sequence());
      }
    }
    if (!isMoved || deliveries.isEmpty()) {
      return deliveries;
    }
    isMoved = false;
    List<Delivery> marked = new ArrayList<>(deliveries);
    marked.set(0, marked.get(0).afterMove());
    return marked;
  }

  /**
   * Returns the deliveries before the first one whose bytes are missing without a reported gap. Its
   * event may be from before a restore, so a new stream must repeat it or report the gap.
   */
  private List<Delivery> confirmed(List<Delivery> deliveries) {
    for (int i = 0; i < deliveries.size(); i++) {
      Delivery delivery = deliveries.get(i);
      explainedThrough = Math.max(explainedThrough, delivery.gap().map(Gap::through).orElse(0L));
      if (!delivery.hasBytes() && delivery.sequence() > explainedThrough) {
        explainedThrough = delivery.sequence() + CONFIRMED_AT_ONCE;
        disconnect();
        return deliveries.subList(0, i);
      }
    }
    return deliveries;
  }

  @Override
  public void requireOpen() {
    try {
      connect().requireOpen();
    } catch (PeerException refusal) {
      disconnect();
      if (!resumption.isClosed()) {
        recover(refusal);
      }
    }
    if (resumption.isClosed()) {
      disconnect();
    }
  }

  private NodeCalls.Source connect() {
    if (isStale.getAndSet(false)) {
      disconnect();
    }
    NodeCalls.Source open = connection;
    if (open == null) {
      try {
        if (resumption.mustCheckSubscriber()) {
          query.subscriber().ifPresent(this::requireKnown);
        }
        open =
            calls.open(
                resumption
                    .cursor()
                    .map(at -> query.startingAfter(at.sequence(), at.id()))
                    .orElse(query));
        connection = open;
        isConfirmed = false;
        resumption.onConnected();
      } finally {
        firstAttempt.complete(null);
      }
    }
    return open;
  }

  /** Fails if the node has lost the subscriber. Releasing sequence 0 changes nothing. */
  private void requireKnown(String name) {
    CompletableFuture<?> response = calls.release(name, 0, Duration.ZERO);
    try {
      resumption.await(response);
    } catch (CompletionException failure) {
      PeerException refusal = Api.refusal(failure);
      if (refusal instanceof PeerException.NoSuchSubscriber) {
        String detail = Resumption.describeLoss(name);
        throw new Refusal(refusal.code(), refusal.status(), detail, -1).exception();
      }
      if (refusal.isTemporary()) {
        throw refusal;
      }
    }
  }

  private void recover(PeerException refusal) {
    var listener =
        new Resumption.Listener() {
          @Override
          public void onMoved() {
            LOG.log(Level.INFO, "{0}", refusal.getMessage());
            isMoved = true;
            onMoved.run();
          }

          @Override
          public void onSuspended() {
            LOG.log(
                Level.WARNING,
                query.terms().accepted().contains(Accept.LOSS)
                    ? "reconnecting to accept a loss: {0}"
                    : "waiting for ''sorcha-peer subscribers resume {1}'': {0}",
                refusal.getMessage(),
                query.subscriber().orElse(""));
          }

          @Override
          public void onInterrupted() {
            LOG.log(
                Level.WARNING,
                "deliveries are interrupted, trying again: {0}",
                refusal.getMessage());
          }
        };
    if (!resumption.recover(refusal.attempt(), listener)) {
      throw refusal;
    }
  }

  private void disconnect() {
    NodeCalls.Source open = connection;
    connection = null;
    if (open != null) {
      open.close();
    }
  }

  @Override
  public void close() {
    resumption.close();
    NodeCalls.Source open = connection;
    if (open != null) {
      open.close();
    }
  }
}
