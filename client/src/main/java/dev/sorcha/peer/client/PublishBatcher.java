package dev.sorcha.peer.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Messages on their way to the node. A request takes what has gathered in all topics that are ready
 * and have the same wait. After a failure, each topic repeats its own batch with the same keys.
 */
final class PublishBatcher {

  /** Further messages wait in {@link #publish}. */
  private static final long MAX_BYTES = 64 << 20;

  /** Beyond that limit, each topic may still hold its share of a reserve. Both are guesses. */
  private static final long RESERVE_BYTES = 16 << 20;

  private static final int TOPIC_SHARE_BYTES = 16 << 10;

  /** The node remembers a key for ten minutes, and a later retry could make a second message. */
  private static final Duration MAX_RETRY_TIME = Duration.ofMinutes(9);

  /** A larger message goes by itself, to the route of its topic. */
  private static final int MAX_BULK_BYTES = 512 << 10;

  private static final int MAX_BULK_TOPICS = 256;

  /** Limits for bulk requests with the same wait: before the node's fsync, and in total. */
  private static final int MAX_UNSTORED_REQUESTS = 2;

  private static final int MAX_OPEN_REQUESTS = 16;

  /** While calls overlap, a request waits this long for further ones. A lone caller never waits. */
  private static final Duration BURST_DELAY = Duration.ofMillis(2);

  private static final int OVERHEAD_BYTES = 128;

  /** The topics and requests with the same wait, so that a long wait holds up no other. */
  private static final class Lane {
    final Set<TopicQueue> ready = new LinkedHashSet<>();
    int unstored;
    int open;

    /** Whether the last request had several messages. */
    boolean wasBatched;

    boolean canSend() {
      return !ready.isEmpty() && unstored < MAX_UNSTORED_REQUESTS && open < MAX_OPEN_REQUESTS;
    }

    TopicQueue next() {
      return ready.iterator().next();
    }
  }

  private record Request(
      Lane lane, List<TopicQueue.OpenBatch> batches, Wait copies, boolean isBulk, int bytes) {}

  private final NodeCalls calls;
  private final Retrier retrier;
  private final Completions completions;

  /** A topic has a queue while one of its messages is on its way. */
  private final Map<String, TopicQueue> queues = new HashMap<>();

  /** By the query of their wait, of which there are fewer than a hundred. */
  private final Map<String, Lane> lanes = new HashMap<>();

  private long heldBytes;
  private boolean mayLinger = true;
  private boolean closed;

  private boolean isSending;

  /** Lowered when the node finds a request too large. */
  private int maxRequestBytes = MAX_BULK_BYTES;

  PublishBatcher(NodeCalls calls, Retrier retrier) {
    this.calls = calls;
    this.retrier = retrier;
    this.completions = new Completions(retrier);
    retrier.unsent().beforeExit(this::onClosing);
  }

  CompletableFuture<PublishReceipt> publish(
      String topic, OutgoingMessage message, Wait copies, Duration linger) {
    int bytes =
        OVERHEAD_BYTES
            + topic.length()
            + message.key().length()
            + message.bytes().length
            + message.headerBytes();
    var waiting =
        new TopicQueue.Waiting(
            message, copies, bytes, retrier.unobserved().add(topic), new CompletableFuture<>());

    synchronized (this) {
      try {
        // A callback must not wait for the room that its own batch takes.
        while (!hasRoom(topic, bytes) && !completions.isInCallback() && !closed) {
          queues.values().forEach(this::stopLingering);
          wait();
        }
      } catch (InterruptedException interruption) {
        Thread.currentThread().interrupt();
        return waiting
            .receipt()
            .failing(new CancellationException("interrupted while " + MAX_BYTES + " bytes waited"));
      }
      if (closed) {
        return waiting.receipt().failing(Retrier.closedError());
      }
      heldBytes += bytes;
      retrier.unsent().add();
      TopicQueue queue = queues.computeIfAbsent(topic, TopicQueue::new);
      if (queue.add(waiting, mayLinger ? linger : Duration.ZERO, () -> stopLingering(queue))) {
        offer(queue);
      }
    }
    return waiting.receipt();
  }

  private synchronized boolean hasRoom(String topic, int bytes) {
    if (heldBytes < MAX_BYTES) {
      return true;
    }
    TopicQueue queue = queues.get(topic);
    return heldBytes < MAX_BYTES + RESERVE_BYTES
        && (queue == null ? 0 : queue.heldBytes()) + bytes <= TOPIC_SHARE_BYTES;
  }

  /** See {@link Topic#flush}. */
  synchronized CompletableFuture<Void> flush(String topic) {
    TopicQueue queue = queues.get(topic);
    if (queue == null) {
      return CompletableFuture.allOf();
    }
    stopLingering(queue);
    return CompletableFuture.allOf(queue.lastOutcome())
        .exceptionallyCompose(failure ->
            CompletableFuture.failedFuture(
                failure.getCause() instanceof PeerException last && last.isNotSent()
                    ? Objects.requireNonNull(last.getCause())
                    : failure));
  }

  /** Sends all messages at once from now on, because handlers may wait for their receipts. */
  synchronized void onClosing() {
    mayLinger = false;
    queues.values().forEach(this::stopLingering);
  }

  private synchronized void stopLingering(TopicQueue queue) {
    queue.stopLingering();
    offer(queue);
  }

  private synchronized void offer(TopicQueue queue) {
    if (queue.isReady()) {
      Lane lane = lanes.computeIfAbsent(queue.first().copies().query(), query -> new Lane());
      lane.ready.add(queue);
      wake(lane);
    }
  }

  /** Sends on another thread, so that a burst of calls can share a request. */
  private synchronized void wake(Lane lane) {
    if (!isSending && lane.canSend()) {
      Executor sender =
          lane.wasBatched || lane.open > 0
              ? CompletableFuture.delayedExecutor(
                  BURST_DELAY.toNanos(), TimeUnit.NANOSECONDS, retrier.threads())
              : retrier.threads();
      sender.execute(this::sendNext);
      isSending = true;
    }
  }

  private void sendNext() {
    List<Request> requests = new ArrayList<>();
    synchronized (this) {
      isSending = false;
      for (Lane lane : lanes.values()) {
        while (lane.canSend()) {
          requests.add(take(lane));
        }
      }
    }
    requests.forEach(this::send);
  }

  private synchronized Request take(Lane lane) {
    TopicQueue.Waiting first = lane.next().first();
    boolean isBulk = first.bytes() <= maxRequestBytes;

    List<TopicQueue.OpenBatch> batches = new ArrayList<>();
    int bytes = 0;
    do {
      TopicQueue.OpenBatch batch = lane.next().take(maxRequestBytes - bytes);
      lane.ready.remove(batch.queue());
      batches.add(batch);
      bytes += batch.bytes;
    } while (isBulk
        && batches.size() < MAX_BULK_TOPICS
        && !lane.ready.isEmpty()
        && lane.next().first().bytes() <= maxRequestBytes - bytes);
    lane.wasBatched = batches.size() > 1 || batches.get(0).size() > 1;
    if (isBulk) {
      lane.unstored++;
      lane.open++;
    }
    return new Request(lane, batches, first.copies(), isBulk, bytes);
  }

  private void send(Request request) {
    // Following comes first, so that this thread does not run the application's callbacks.
    CompletableFuture<List<NodeCalls.Outcome>> shared = new CompletableFuture<>();
    for (int i = 0; i < request.batches().size(); i++) {
      int index = i;
      follow(request, request.batches().get(i), shared.thenApply(all -> all.get(index)));
    }
    AtomicBoolean isUnstored = new AtomicBoolean(request.isBulk());
    Runnable onStored =
        () -> {
          if (isUnstored.getAndSet(false)) {
            onRequestStored(request.lane());
          }
        };
    CompletableFuture<List<NodeCalls.Outcome>> response =
        retrier.once(() -> attempt(request, request.batches(), onStored));
    var unused =
        response.whenComplete((outcomes, failure) -> {
          if (request.isBulk()) {
            onStored.run();
            onRequestEnded(request.lane());
          }
          if (failure == null) {
            shared.complete(outcomes);
          } else {
            shared.completeExceptionally(failure);
          }
        });
  }

  private synchronized void onRequestStored(Lane lane) {
    lane.unstored--;
    wake(lane);
  }

  private synchronized void onRequestEnded(Lane lane) {
    lane.open--;
    wake(lane);
  }

  /** Waits for the first attempt of a batch, and repeats it after temporary failures. */
  private void follow(
      Request request, TopicQueue.OpenBatch batch, CompletableFuture<NodeCalls.Outcome> first) {
    AtomicInteger attempts = new AtomicInteger();
    Supplier<CompletableFuture<NodeCalls.Outcome>> next =
        () ->
            attempts.incrementAndGet() == 1
                ? first
                : attempt(request, List.of(batch), () -> {}).thenApply(all -> all.get(0));
    CompletableFuture<NodeCalls.Outcome> last =
        retrier.retried(
            () -> next.get().thenApply(PublishBatcher::requireAccepted), MAX_RETRY_TIME);
    var unused =
        last.whenComplete(
            (outcome, failure) -> complete(end(request, batch, attempts.get() > 1, failure)));
  }

  private static NodeCalls.Outcome requireAccepted(NodeCalls.Outcome outcome) {
    if (outcome.refusal().isPresent()) {
      throw outcome.refusal().get();
    }
    return outcome;
  }

  private CompletableFuture<List<NodeCalls.Outcome>> attempt(
      Request request, List<TopicQueue.OpenBatch> batches, Runnable onStored) {
    List<NodeCalls.Batch> contents = batches.stream().map(batch -> batch.content).toList();
    // An exception of the transport must reach the callers, who are on other threads.
    CompletableFuture<List<NodeCalls.Outcome>> response =
        CompletableFuture.completedFuture(request.isBulk())
            .thenCompose(isBulk ->
                isBulk
                    ? calls.publishAll(
                        contents,
                        request.copies(),
                        outcomes -> {
                          onOutcomes(batches, outcomes, false);
                          onStored.run();
                        })
                    : publishGroup(contents.get(0), request.copies()));
    return response.thenApply(outcomes -> {
      onOutcomes(batches, outcomes, true);
      return outcomes;
    });
  }

  private CompletableFuture<List<NodeCalls.Outcome>> publishGroup(
      NodeCalls.Batch batch, Wait copies) {
    NodeCalls.Group group = batch.groups().get(0);
    return calls
        .publish(batch.topic(), group.messages(), group.key(), copies)
        .thenApply(first ->
            List.of(new NodeCalls.Outcome(first.run(group.messages().size()), Optional.empty())));
  }

  private synchronized void onOutcomes(
      List<TopicQueue.OpenBatch> batches, List<NodeCalls.Outcome> outcomes, boolean areFinal) {
    for (int i = 0; i < batches.size(); i++) {
      batches.get(i).onReceipts(outcomes.get(i).receipts(), areFinal);
      offer(batches.get(i).queue());
    }
  }

  private synchronized List<TopicQueue.Ended> end(
      Request request,
      TopicQueue.OpenBatch batch,
      boolean wasRetried,
      @Nullable Throwable failure) {
    boolean isResent =
        failure instanceof PeerException refusal
            && adaptTo(refusal, request)
            && !batch.awaitsCopies();
    batch.end(isResent ? null : failure, wasRetried);
    TopicQueue queue = batch.queue();
    List<TopicQueue.Ended> ended = queue.removeEnded();
    if (!queue.isReady()) {
      lanes.values().forEach(lane -> lane.ready.remove(queue));
    }
    if (queue.isEmpty()) {
      queues.remove(batch.content.topic());
    }
    offer(queue);
    return ended;
  }

  /** Returns whether only the size of a request was refused, and lowers that for the next ones. */
  private synchronized boolean adaptTo(PeerException refusal, Request request) {
    if (refusal.status() == 413
        && (request.batches().size() > 1 || request.batches().get(0).size() > 1)) {
      maxRequestBytes = Math.min(maxRequestBytes, request.bytes() / 2);
      return true;
    }
    return false;
  }

  private void complete(List<TopicQueue.Ended> ended) {
    completions.complete(ended, TopicQueue.Ended::complete, () -> release(ended));
  }

  private synchronized void release(List<TopicQueue.Ended> ended) {
    retrier.unsent().remove(ended.size());
    heldBytes -= ended.stream().mapToLong(each -> each.waiting().bytes()).sum();
    notifyAll();
  }

  /** Refuses further messages, and waits for those on their way and for their callbacks. */
  void close(long deadlineNanos) throws InterruptedException {
    synchronized (this) {
      closed = true;
      notifyAll();
      for (long left = deadlineNanos - System.nanoTime();
          heldBytes > 0 && left > 0;
          left = deadlineNanos - System.nanoTime()) {
        TimeUnit.NANOSECONDS.timedWait(this, left);
      }
    }
    completions.awaitOthers(deadlineNanos);
  }
}
