package dev.sorcha.peer.topics.publishing;

import dev.sorcha.peer.base.lifecycle.Errors;
import dev.sorcha.peer.base.worker.Turns;
import dev.sorcha.peer.base.worker.Worker;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.model.PriorityTopics;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.topics.context.MessageCounter;
import dev.sorcha.peer.topics.context.TopicContext;
import dev.sorcha.peer.topics.envelope.Envelope;
import dev.sorcha.peer.topics.envelope.MessageBatch;
import dev.sorcha.peer.topics.retry.RequestKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes requests from any thread, and hands them to the writers of their topics. */
public final class Publisher implements Worker {

  private static final Logger log = LoggerFactory.getLogger(Publisher.class);

  /** The limit for requests without a response. The APIs slow their callers down before. */
  public static final long MAX_WAITING_BYTES = 48 << 20;

  /** Small requests in priority topics may hold this much, whatever the others hold. A guess. */
  private static final long PRIORITY_RESERVE_BYTES = MAX_WAITING_BYTES / 16;

  /** What a request takes beside its messages. */
  private static final int REQUEST_BYTES = 512;

  /** Beyond this number, the place of an idle topic is only in the database. */
  static final int MAX_WRITERS = 4_096;

  private static final Duration BUSY_INTERVAL = Duration.ofSeconds(1);

  /** Keys are deleted, and their clock is saved, at least this often. */
  private static final Duration IDLE_INTERVAL = Duration.ofMinutes(1);

  private static final PublishResult STOPPING =
      new PublishResult.Refused(Report.Refusal.SHUTTING_DOWN, "the node is stopping");

  private final TopicContext context;
  private final EnvelopeOutbox outbox;
  private final CompletableFuture<Void> indexed;
  private final Turns turns;
  private final MessageCounter counter;
  private final Queue<TopicWriter.Request> inbox = new ConcurrentLinkedQueue<>();
  private final AtomicLong waitingBytes = new AtomicLong();
  private final AtomicLong priorityBytes = new AtomicLong();
  private final PublicationHistory history;

  /** The least recently used first. */
  private final LinkedHashMap<String, TopicWriter> writers = new LinkedHashMap<>();

  private final Set<TopicWriter> busy = new LinkedHashSet<>();
  private boolean isFailing;
  private volatile long unresolvedBytes;
  private volatile int windowSize;
  private volatile boolean isStopping;

  /**
   * @param indexed completes when the index has all that the log had at the start
   */
  public Publisher(
      TopicContext context,
      EnvelopeOutbox outbox,
      CompletableFuture<Void> indexed,
      OwnHeads.Index index,
      Turns turns,
      MessageCounter counter) {
    this.context = context;
    this.outbox = outbox;
    this.indexed = indexed;
    this.history = new PublicationHistory(context, index);
    this.turns = turns;
    this.counter = counter;
    var _ = indexed.thenRun(turns::wake);
  }

  public CompletableFuture<PublishResult> publish(
      String topic, MessageBatch batch, boolean isUrgent, RequestChain chain) {
    TopicWriter.Request request = requestOf(topic, batch, isUrgent, chain);
    reserve(request).ifPresentOrElse(request::end, () -> enqueue(List.of(request)));
    return request.result();
  }

  /** See {@code Topics.publishAll}. */
  public List<CompletableFuture<PublishResult>> publishAll(
      String topic, List<MessageBatch> batches, boolean isUrgent) {
    RequestChain chain = new RequestChain();
    List<TopicWriter.Request> admitted = new ArrayList<>();
    List<CompletableFuture<PublishResult>> results = new ArrayList<>();
    for (MessageBatch batch : batches) {
      TopicWriter.Request request = requestOf(topic, batch, isUrgent, chain);
      results.add(request.result());
      Optional<PublishResult> refusal = reserve(request);
      if (refusal.isPresent()) {
        // Breaking the chain would also stop the requests before this one.
        request.result().complete(refusal.get());
        break;
      }
      admitted.add(request);
    }
    enqueue(admitted);
    return results;
  }

  private static TopicWriter.Request requestOf(
      String topic, MessageBatch batch, boolean isUrgent, RequestChain chain) {
    return new TopicWriter.Request(
        topic,
        batch,
        batch.sizeBytes(),
        RequestKey.of(topic, batch),
        isUrgent,
        chain,
        new CompletableFuture<>());
  }

  /** Counts the memory of a request until it ends, and returns a refusal if it does not fit. */
  private Optional<PublishResult> reserve(TopicWriter.Request request) {
    long bytes = request.sizeBytes();
    long before = waitingBytes.getAndAdd(bytes + REQUEST_BYTES) + unresolvedBytes;
    var _ = request.result().whenComplete((_, _) -> waitingBytes.addAndGet(-bytes - REQUEST_BYTES));
    int maxBytes = context.maxTransactionBytes() - Envelope.MAX_OVERHEAD_BYTES;
    if (bytes > maxBytes) {
      return Optional.of(
          new PublishResult.Refused(
              Report.Refusal.TOO_LARGE,
              "messages: %d bytes with their headers (expected: at most %d)"
                  .formatted(bytes, Math.max(0, maxBytes))));
    }
    if (bytes <= PriorityTopics.MAX_ENVELOPE_BYTES && context.priority().matches(request.topic())) {
      long held = priorityBytes.addAndGet(bytes + REQUEST_BYTES);
      var _ =
          request.result().whenComplete((_, _) -> priorityBytes.addAndGet(-bytes - REQUEST_BYTES));
      if (held <= PRIORITY_RESERVE_BYTES) {
        return Optional.empty();
      }
    }
    return before > 0 && before + bytes > MAX_WAITING_BYTES
        ? Optional.of(new PublishResult.Busy("too many messages wait for the disk; try again"))
        : Optional.empty();
  }

  /** Adds them in one step, so that the first does not leave in an envelope of its own. */
  private void enqueue(List<TopicWriter.Request> requests) {
    inbox.addAll(requests);
    turns.wake();
    if (isStopping) {
      failInbox(STOPPING);
    }
  }

  @Override
  public long turn() {
    if (isStopping) {
      failAll(STOPPING);
      return OVER;
    }
    try {
      Duration pause = history.isLoaded() ? work() : load();
      isFailing = false;
      return pause.toNanos();
    } catch (StoreException | RuntimeException failure) {
      if (!isFailing) {
        log.error("cannot publish", failure);
      }
      isFailing = true;
      failAll(new PublishResult.Busy(Errors.messageOf(failure)));
      return BUSY_INTERVAL.toNanos();
    }
  }

  private Duration load() throws StoreException {
    dropAbandoned();
    if (history.isFull()) {
      return BUSY_INTERVAL;
    }
    return history.load();
  }

  /** Returns the time until more work is due. */
  private Duration work() throws StoreException {
    history.advanceClock();
    // Until then, the node may not know its last messages.
    if (indexed.isDone()) {
      distribute();
      advanceWriters(context.nanos().getAsLong());
    } else {
      dropAbandoned();
    }
    history.report(
        busy.stream().mapToLong(TopicWriter::recordedThrough).min().orElse(Long.MAX_VALUE));
    boolean hasMore = history.window().expire();
    windowSize = history.window().size();
    if (hasMore) {
      return Duration.ZERO;
    }
    return busy.isEmpty() && inbox.isEmpty() ? IDLE_INTERVAL : BUSY_INTERVAL;
  }

  /** Later requests of the same chain must not be published before the caller's retry. */
  private void dropAbandoned() {
    for (var requests = inbox.iterator(); requests.hasNext(); ) {
      TopicWriter.Request request = requests.next();
      if (request.result().isDone()) {
        request.chain().fail();
        requests.remove();
      }
    }
  }

  private void distribute() {
    for (var request = inbox.poll(); request != null; request = inbox.poll()) {
      try {
        TopicWriter writer = writerOf(request.topic());
        writer.add(request);
        busy.add(writer);
      } catch (StoreException unreadable) {
        request.end(new PublishResult.Busy(Errors.messageOf(unreadable)));
      }
    }
  }

  private void advanceWriters(long now) {
    // Signing takes longer than storing. Envelopes that leave together share their fsyncs and
    // frames.
    busy.forEach(writer -> writer.advance(now));
    long unresolved = 0;
    for (TopicWriter writer : busy) {
      writer.submitIfDue(now);
      unresolved += writer.unresolvedBytes();
    }
    history.journal().flush();
    busy.removeIf(TopicWriter::isIdle);
    unresolvedBytes = unresolved;
    for (var oldest = writers.values().iterator();
        oldest.hasNext() && writers.size() - busy.size() > MAX_WRITERS; ) {
      TopicWriter writer = oldest.next();
      if (writer.isIdle()) {
        writer.onEvicted();
        oldest.remove();
      }
    }
  }

  private TopicWriter writerOf(String topic) throws StoreException {
    TopicWriter writer = writers.get(topic);
    if (writer == null) {
      writer = new TopicWriter(topic, context, outbox, history, counter, turns::wake);
    }
    writers.putLast(topic, writer);
    return writer;
  }

  private void failAll(PublishResult outcome) {
    busy.forEach(writer -> writer.fail(outcome));
    failInbox(outcome);
  }

  private void failInbox(PublishResult outcome) {
    for (var request = inbox.poll(); request != null; request = inbox.poll()) {
      request.end(outcome);
    }
  }

  public void stop() {
    isStopping = true;
    turns.wake();
  }

  public long waitingBytes() {
    return waitingBytes.get() + unresolvedBytes;
  }

  public int windowSize() {
    return windowSize;
  }
}
