package dev.sorcha.peer.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Messages or transactions on their way to the node. A request takes what has gathered in all
 * queues that are ready and have the same wait. After a failure, each queue repeats its own batch.
 */
abstract class Batcher<Q extends SendQueue<B>, B extends SendQueue.Batch> {

  /** The memory of an item beside its content, which also covers its framing in a request. */
  static final int OVERHEAD_BYTES = 128;

  /** Further items wait in {@link #add}. */
  private static final long MAX_BYTES = 64 << 20;

  /** Beyond that limit, each queue may still hold its share of a reserve. Both are guesses. */
  private static final long RESERVE_BYTES = 16 << 20;

  private static final int QUEUE_SHARE_BYTES = 16 << 10;

  /** A larger item goes by itself, to a route for single ones. */
  static final int MAX_BULK_BYTES = 512 << 10;

  /** While calls overlap, a request waits this long for further ones. A lone caller never waits. */
  private static final Duration BURST_DELAY = Duration.ofMillis(2);

  /**
   * Limits for bulk requests.
   *
   * @param queues how many queues share a request
   * @param unstored how many requests with the same wait may precede the node's fsync
   * @param open how many of them may be open in total
   */
  record Limits(int queues, int unstored, int open) {}

  /** The queues and requests with the same wait, so that a long wait holds up no other. */
  private final class Lane {
    final Set<Q> ready = new LinkedHashSet<>();
    int unstored;
    int open;

    /** Whether the last request had several items. */
    boolean wasBatched;

    boolean canSend() {
      return !ready.isEmpty() && unstored < limits.unstored() && open < limits.open();
    }

    Q next() {
      return ready.iterator().next();
    }
  }

  /** A request has one batch of each of its queues. */
  private final class Request {
    final Lane lane;
    final Wait copies;
    final boolean isBulk;
    final List<Q> queues = new ArrayList<>();
    final List<B> batches = new ArrayList<>();
    int bytes;

    Request(Lane lane, Wait copies, boolean isBulk) {
      this.lane = lane;
      this.copies = copies;
      this.isBulk = isBulk;
    }

    boolean hasSeveralItems() {
      return batches.size() > 1 || batches.get(0).size() > 1;
    }
  }

  private final Retrier retrier;
  private final Limits limits;
  private final Completions completions;

  /** A queue exists while one of its items is on its way. */
  private final Map<String, Q> queues = new HashMap<>();

  /** By the query of their wait, of which there are fewer than a hundred. */
  private final Map<String, Lane> lanes = new HashMap<>();

  private long heldBytes;
  private boolean closed;
  private boolean isSending;

  /** Lowered when the node finds a request too large. */
  private int maxRequestBytes = MAX_BULK_BYTES;

  Batcher(Retrier retrier, Limits limits) {
    this.retrier = retrier;
    this.limits = limits;
    this.completions = new Completions(retrier);
  }

  abstract Q newQueue(String name);

  /** Repeats the attempts at a batch for as long as its kind allows. */
  abstract CompletableFuture<Void> retried(B batch, Supplier<CompletableFuture<Void>> attempt);

  /**
   * Sends batches once, notes their results in them, and {@linkplain #offer offers} their queues.
   *
   * @param isBulk false for a single large item
   * @param onStored may run before a wait for copies
   * @return for each batch, the refusal that has kept it from its results
   */
  abstract CompletableFuture<List<Optional<PeerException>>> attempt(
      List<B> batches, Wait copies, boolean isBulk, Runnable onStored);

  /**
   * Waits for room, and adds an item to a queue. Fails its receipt if that is impossible.
   *
   * @param adder adds the item, and returns whether the queue may have become ready
   */
  final void add(String name, int bytes, Unobserved.Stage<?> receipt, Predicate<Q> adder) {
    try {
      if (!addWhenPossible(name, bytes, adder)) {
        receipt.completeExceptionally(Retrier.closedError());
      }
    } catch (InterruptedException interruption) {
      Thread.currentThread().interrupt();
      receipt.completeExceptionally(
          new CancellationException("interrupted while " + MAX_BYTES + " bytes waited"));
    }
  }

  private synchronized boolean addWhenPossible(String name, int bytes, Predicate<Q> adder)
      throws InterruptedException {
    // A callback must not wait for the room that its own batch takes.
    while (!hasRoom(name, bytes) && !completions.isInCallback() && !closed) {
      stopLingering();
      wait();
    }
    if (closed) {
      return false;
    }
    heldBytes += bytes;
    retrier.unsent().add();
    Q queue = queues.computeIfAbsent(name, this::newQueue);
    if (adder.test(queue)) {
      offer(queue);
    }
    return true;
  }

  private synchronized boolean hasRoom(String name, int bytes) {
    return heldBytes < MAX_BYTES
        || (heldBytes < MAX_BYTES + RESERVE_BYTES
            && find(name).map(SendQueue::heldBytes).orElse(0L) + bytes <= QUEUE_SHARE_BYTES);
  }

  final synchronized Optional<Q> find(String name) {
    return Optional.ofNullable(queues.get(name));
  }

  final synchronized void stopLingering() {
    queues.values().forEach(this::stopLingering);
  }

  final synchronized void stopLingering(Q queue) {
    queue.stopLingering();
    offer(queue);
  }

  /** Lets a queue send its next batch, if it is ready. */
  final synchronized void offer(Q queue) {
    if (queue.isReady()) {
      Lane lane = lanes.computeIfAbsent(queue.nextWait().query(), query -> new Lane());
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
    Request request =
        new Request(lane, lane.next().nextWait(), lane.next().nextBytes() <= maxRequestBytes);
    do {
      Q queue = lane.next();
      B batch = queue.take(maxRequestBytes - request.bytes);
      lane.ready.remove(queue);
      request.queues.add(queue);
      request.batches.add(batch);
      request.bytes += batch.bytes();
    } while (request.isBulk
        && request.batches.size() < limits.queues()
        && !lane.ready.isEmpty()
        && lane.next().nextBytes() <= maxRequestBytes - request.bytes);
    lane.wasBatched = request.hasSeveralItems();
    if (request.isBulk) {
      lane.unstored++;
      lane.open++;
    }
    return request;
  }

  private void send(Request request) {
    // Following comes first, so that this thread does not run the application's callbacks.
    CompletableFuture<List<Optional<PeerException>>> shared = new CompletableFuture<>();
    for (int i = 0; i < request.batches.size(); i++) {
      int index = i;
      follow(request, index, shared.thenApply(all -> all.get(index)));
    }
    AtomicBoolean isUnstored = new AtomicBoolean(request.isBulk);
    Runnable onStored =
        () -> {
          if (isUnstored.getAndSet(false)) {
            onRequestStored(request.lane);
          }
        };
    CompletableFuture<List<Optional<PeerException>>> response =
        retrier.once(() -> attempt(request, request.batches, onStored));
    var _ =
        response.whenComplete((refusals, failure) -> {
          if (request.isBulk) {
            onStored.run();
            onRequestEnded(request.lane);
          }
          if (failure == null) {
            shared.complete(refusals);
          } else {
            shared.completeExceptionally(failure);
          }
        });
  }

  /** An exception of the transport must reach the callers, who are on other threads. */
  private CompletableFuture<List<Optional<PeerException>>> attempt(
      Request request, List<B> batches, Runnable onStored) {
    return CompletableFuture.completedFuture(batches)
        .thenCompose(all -> attempt(all, request.copies, request.isBulk, onStored));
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
      Request request, int index, CompletableFuture<Optional<PeerException>> first) {
    B batch = request.batches.get(index);
    AtomicInteger attempts = new AtomicInteger();
    Supplier<CompletableFuture<Optional<PeerException>>> next =
        () ->
            attempts.incrementAndGet() == 1
                ? first
                : attempt(request, List.of(batch), () -> {}).thenApply(all -> all.get(0));
    CompletableFuture<Void> last =
        retried(batch, () -> next.get().thenAccept(Batcher::requireNone));
    var _ =
        last.whenComplete(
            (none, failure) -> complete(end(request, index, attempts.get() > 1, failure)));
  }

  private static void requireNone(Optional<PeerException> refusal) {
    if (refusal.isPresent()) {
      throw refusal.get();
    }
  }

  private synchronized List<? extends SendQueue.Ended> end(
      Request request, int index, boolean wasRetried, @Nullable Throwable failure) {
    B batch = request.batches.get(index);
    Q queue = request.queues.get(index);
    boolean isResent =
        failure instanceof PeerException refusal
            && adaptTo(refusal, request)
            && !batch.awaitsCopies();
    batch.end(isResent ? null : failure, wasRetried);
    List<? extends SendQueue.Ended> ended = queue.removeEnded();
    for (Lane lane : lanes.values()) {
      // Items that have returned to the queue may have another wait.
      if (!queue.isReady() || !lane.equals(lanes.get(queue.nextWait().query()))) {
        lane.ready.remove(queue);
      }
    }
    if (queue.isEmpty()) {
      queues.remove(queue.name(), queue);
    }
    offer(queue);
    return ended;
  }

  /** Returns whether only the size of a request was refused, and lowers that for the next ones. */
  private synchronized boolean adaptTo(PeerException refusal, Request request) {
    if (refusal.status() == 413 && request.hasSeveralItems()) {
      maxRequestBytes = Math.min(maxRequestBytes, request.bytes / 2);
      return true;
    }
    return false;
  }

  private void complete(List<? extends SendQueue.Ended> ended) {
    completions.complete(ended, SendQueue.Ended::complete, () -> release(ended));
  }

  private synchronized void release(List<? extends SendQueue.Ended> ended) {
    retrier.unsent().remove(ended.size());
    heldBytes -= ended.stream().mapToLong(SendQueue.Ended::bytes).sum();
    notifyAll();
  }

  /** Refuses further items, and waits for those on their way and for their callbacks. */
  final void close(long deadlineNanos) throws InterruptedException {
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
