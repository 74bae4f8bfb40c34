package dev.sorcha.peer.client;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Sends the acknowledgements of a subscriber in the background. Those that gather during one
 * request share the next one.
 */
final class Acknowledger {

  /** The node's limit for the sequences in one request. */
  private static final int MAX_SEQUENCES = 4_096;

  /** Each request costs the node several fsyncs, so deferred ones are at least this far apart. */
  private static final Duration MIN_INTERVAL = Duration.ofMillis(100);

  private static final Logger LOG = System.getLogger(PeerClient.class.getName());

  private final NodeCalls calls;
  private final Retrier retrier;
  private final String name;
  private final boolean shared;
  private final Duration minInterval;

  /** Only the first batch can be on its way. */
  private final List<Batch> batches = new ArrayList<>();

  private long nextSendNanos = System.nanoTime();

  /** The sequence of the newest retry. The node sends one at a time. */
  private volatile long retry = -1;

  private volatile int lastCount;

  private static final class Batch {
    private final TreeSet<Long> retries = new TreeSet<>();
    private final CompletableFuture<Void> written = new CompletableFuture<>();
    private final TreeSet<Long> sequences = new TreeSet<>();
    private final OptionalLong rewoundAt;
    private int count;
    private boolean isDue;
    private boolean isSent;

    Batch(OptionalLong rewoundAt) {
      this.rewoundAt = rewoundAt;
    }
  }

  Acknowledger(NodeCalls calls, Retrier retrier, String name, boolean shared) {
    this(calls, retrier, name, shared, MIN_INTERVAL);
  }

  Acknowledger(
      NodeCalls calls, Retrier retrier, String name, boolean shared, Duration minInterval) {
    this.minInterval = minInterval;
    this.calls = calls;
    this.retrier = retrier;
    this.name = name;
    this.shared = shared;
  }

  /** Notes a retry, which the acknowledgement of a higher sequence does not cover. */
  void onRetry(long sequence) {
    retry = sequence;
  }

  /** Returns a future that completes when the node has the acknowledgement on its disk. */
  CompletableFuture<Void> acknowledge(long sequence, OptionalLong rewoundAt) {
    return acknowledge(sequence, rewoundAt, 0);
  }

  /** Does the same, but lets up to this many acknowledgements gather after a recent request. */
  CompletableFuture<Void> acknowledge(long sequence, OptionalLong rewoundAt, int maxDeferred) {
    Batch batch;
    synchronized (this) {
      if (batches.isEmpty()
          || newest().isSent
          || newest().sequences.size() == MAX_SEQUENCES
          || !newest().rewoundAt.equals(rewoundAt)) {
        batches.add(new Batch(rewoundAt));
      }
      batch = newest();
      (!shared && sequence == retry ? batch.retries : batch.sequences).add(sequence);
      if (!shared && batch.sequences.size() > 1) {
        // The highest sequence covers the others.
        batch.sequences.pollFirst();
      }
      batch.isDue |= ++batch.count > maxDeferred || sequence == retry;
      if (!batch.isDue && batch.count == 1) {
        defer(batch);
      }
    }
    sendIfDue();
    return batch.written;
  }

  private void defer(Batch batch) {
    long delay = nextSendNanos - System.nanoTime();
    if (delay <= 0) {
      batch.isDue = true;
    } else {
      CompletableFuture.delayedExecutor(delay, TimeUnit.NANOSECONDS, retrier.threads())
          .execute(() -> makeDue(batch));
    }
  }

  /** Returns how many acknowledgements have shared the last request. */
  int lastCount() {
    return lastCount;
  }

  /** Ends the wait of the acknowledgements made so far. */
  void sendDeferred() {
    synchronized (this) {
      batches.forEach(batch -> batch.isDue = true);
    }
    sendIfDue();
  }

  private void makeDue(Batch batch) {
    synchronized (this) {
      batch.isDue = true;
    }
    sendIfDue();
  }

  private void sendIfDue() {
    Batch first;
    synchronized (this) {
      if (batches.isEmpty() || batches.get(0).isSent || (batches.size() == 1 && !newest().isDue)) {
        return;
      }
      first = batches.get(0);
      first.isSent = true;
      lastCount = first.count;
      nextSendNanos = System.nanoTime() + minInterval.toNanos();
    }
    send(first);
  }

  private Batch newest() {
    return batches.getLast();
  }

  private CompletableFuture<?> request(Batch batch) {
    if (shared) {
      return calls.acknowledgeEach(name, List.copyOf(batch.sequences), batch.rewoundAt);
    }
    return CompletableFuture.allOf(
        Stream.concat(batch.retries.stream(), batch.sequences.stream())
            .map(sequence -> calls.acknowledge(name, sequence, batch.rewoundAt))
            .toArray(CompletableFuture<?>[]::new));
  }

  private void send(Batch batch) {
    CompletableFuture<Object> response = retrier.retried(() -> request(batch));
    var _ =
        response.whenComplete((value, failure) -> {
          synchronized (this) {
            batches.remove(0);
          }
          sendIfDue();
          if (failure == null) {
            batch.written.complete(null);
          } else {
            batch.written.completeExceptionally(failure);
          }
        });
  }

  /** Waits until the node has answered every acknowledgement made so far. */
  void flush(long deadlineNanos) throws InterruptedException {
    Batch last;
    synchronized (this) {
      if (batches.isEmpty()) {
        return;
      }
      last = newest();
    }
    makeDue(last);
    if (!Retrier.await(last.written, deadlineNanos)) {
      LOG.log(
          Level.WARNING,
          "the node did not confirm the last acknowledgements of {0} and may deliver them again",
          name);
    }
  }
}
