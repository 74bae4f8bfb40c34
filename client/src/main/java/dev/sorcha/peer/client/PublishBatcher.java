package dev.sorcha.peer.client;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Messages on their way to the node. Each topic has one request at a time, which takes all that
 * have gathered. A retry repeats that request with the same key, so it neither reorders nor
 * duplicates.
 */
final class PublishBatcher {

  /** Further messages wait in {@link #publish}. */
  private static final long MAX_BYTES = 64 << 20;

  /** The node remembers a key for ten minutes, and a later retry could make a second message. */
  private static final Duration MAX_RETRY_TIME = Duration.ofMinutes(9);

  private static final int BATCH_MESSAGES = 1_024;

  /** A larger message goes by itself. */
  private static final int BATCH_BYTES = 256 << 10;

  private static final int OVERHEAD_BYTES = 128;

  private record Waiting(
      OutgoingMessage message, Wait copies, int bytes, CompletableFuture<PublishReceipt> receipt) {}

  private final Transport transport;
  private final Retrier retrier;

  /** A topic has a queue while one of its requests is on its way. */
  private final Map<String, Deque<Waiting>> queues = new HashMap<>();

  /** Set while an application's callback runs: it may publish, and must not wait for itself. */
  private final ThreadLocal<Boolean> isCalledBack = ThreadLocal.withInitial(() -> false);

  private long heldBytes;
  private boolean closed;

  /** Halved when the node finds a batch too large. */
  private int batchBytes = BATCH_BYTES;

  PublishBatcher(Transport transport, Retrier retrier) {
    this.transport = transport;
    this.retrier = retrier;
  }

  CompletableFuture<PublishReceipt> publish(String topic, OutgoingMessage message, Wait copies) {
    int bytes = OVERHEAD_BYTES + message.bytes().length + message.headerBytes();
    Waiting waiting = new Waiting(message, copies, bytes, new CompletableFuture<>());
    boolean isFirst;
    synchronized (this) {
      try {
        while (heldBytes >= MAX_BYTES && !isCalledBack.get() && !closed) {
          wait();
        }
      } catch (InterruptedException interruption) {
        Thread.currentThread().interrupt();
        return CompletableFuture.failedFuture(
            new CancellationException("interrupted while " + MAX_BYTES + " bytes waited"));
      }
      if (closed) {
        return CompletableFuture.failedFuture(Retrier.closedError());
      }
      heldBytes += bytes;
      isFirst = !queues.containsKey(topic);
      queues.computeIfAbsent(topic, name -> new ArrayDeque<>()).add(waiting);
    }
    if (isFirst) {
      send(topic);
    }
    return waiting.receipt();
  }

  private void send(String topic) {
    List<Waiting> batch = take(topic);
    if (batch.isEmpty()) {
      return;
    }
    List<OutgoingMessage> messages = batch.stream().map(Waiting::message).toList();
    String key =
        messages.get(0).key().isEmpty() ? UUID.randomUUID().toString() : messages.get(0).key();
    CompletableFuture<PublishReceipt> response =
        retrier.retried(
            () -> transport.publish(topic, messages, key, batch.get(0).copies()), MAX_RETRY_TIME);
    var unused = response.whenComplete((first, failure) -> settle(topic, batch, first, failure));
  }

  private synchronized List<Waiting> take(String topic) {
    Deque<Waiting> queue = Objects.requireNonNull(queues.get(topic));
    List<Waiting> batch = new ArrayList<>();
    for (long bytes = 0; !queue.isEmpty() && batch.size() < BATCH_MESSAGES; ) {
      bytes += queue.element().bytes();
      if (!batch.isEmpty() && (bytes > batchBytes || !mayShare(batch.get(0), queue.element()))) {
        break;
      }
      batch.add(queue.remove());
    }
    if (batch.isEmpty()) {
      queues.remove(topic);
    }
    return batch;
  }

  private static boolean mayShare(Waiting first, Waiting next) {
    return first.message().key().isEmpty()
        && next.message().key().isEmpty()
        && first.copies().query().equals(next.copies().query());
  }

  private void settle(
      String topic,
      List<Waiting> batch,
      @Nullable PublishReceipt first,
      @Nullable Throwable failure) {
    List<Waiting> ended = new ArrayList<>(batch);
    synchronized (this) {
      Deque<Waiting> queue = Objects.requireNonNull(queues.get(topic));
      if (failure instanceof PeerException.TooLarge && batch.size() > 1) {
        batchBytes /= 2;
        Collections.reverse(ended);
        ended.forEach(queue::addFirst);
        ended.clear();
      } else if (failure != null) {
        // They would overtake the application's retry.
        ended.addAll(queue);
        queue.clear();
      }
    }
    send(topic);
    isCalledBack.set(true);
    try {
      for (int i = 0; i < ended.size(); i++) {
        if (first == null) {
          ended.get(i).receipt().completeExceptionally(failure);
        } else {
          ended.get(i).receipt().complete(first.plus(i));
        }
      }
    } finally {
      isCalledBack.remove();
      synchronized (this) {
        heldBytes -= ended.stream().mapToLong(Waiting::bytes).sum();
        notifyAll();
      }
    }
  }

  /** Refuses further messages, and waits for those on their way. */
  synchronized void close(long deadlineNanos) throws InterruptedException {
    closed = true;
    notifyAll();
    for (long left = deadlineNanos - System.nanoTime();
        heldBytes > 0 && left > 0;
        left = deadlineNanos - System.nanoTime()) {
      TimeUnit.NANOSECONDS.timedWait(this, left);
    }
  }
}
