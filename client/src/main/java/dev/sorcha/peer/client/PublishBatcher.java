package dev.sorcha.peer.client;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Batches messages, with a queue for each topic. A repeated batch has the same keys. */
final class PublishBatcher extends Batcher<TopicQueue, TopicQueue.OpenBatch> {

  private static final Limits LIMITS = new Limits(256, 2, 16);

  /** The node remembers a key for ten minutes, and a later retry could make a second message. */
  private static final Duration MAX_RETRY_TIME = Duration.ofMinutes(9);

  private final NodeCalls calls;
  private final Retrier retrier;
  private boolean mayLinger = true;

  PublishBatcher(NodeCalls calls, Retrier retrier) {
    super(retrier, LIMITS);
    this.calls = calls;
    this.retrier = retrier;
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
    add(
        topic,
        bytes,
        waiting.receipt(),
        queue ->
            queue.add(waiting, mayLinger ? linger : Duration.ZERO, () -> stopLingering(queue)));
    return waiting.receipt();
  }

  /** See {@link Topic#flush}. */
  synchronized CompletableFuture<Void> flush(String topic) {
    Optional<TopicQueue> queue = find(topic);
    if (queue.isEmpty()) {
      return CompletableFuture.allOf();
    }
    stopLingering(queue.get());
    return CompletableFuture.allOf(queue.get().lastOutcome())
        .exceptionallyCompose(failure ->
            CompletableFuture.failedFuture(
                failure.getCause() instanceof PeerException last && last.isNotSent()
                    ? Objects.requireNonNull(last.getCause())
                    : failure));
  }

  /** Sends all messages at once from now on, because handlers may wait for their receipts. */
  synchronized void onClosing() {
    mayLinger = false;
    stopLingering();
  }

  @Override
  CompletableFuture<Void> retried(
      TopicQueue.OpenBatch batch, Supplier<CompletableFuture<Void>> attempt) {
    return retrier.retried(attempt, MAX_RETRY_TIME);
  }

  @Override
  TopicQueue newQueue(String topic) {
    return new TopicQueue(topic);
  }

  @Override
  CompletableFuture<List<Optional<PeerException>>> attempt(
      List<TopicQueue.OpenBatch> batches, Wait copies, boolean isBulk, Runnable onStored) {
    List<NodeCalls.Batch> contents = batches.stream().map(batch -> batch.content).toList();
    CompletableFuture<List<NodeCalls.Outcome>> response =
        isBulk
            ? calls.publishAll(
                contents,
                copies,
                outcomes -> {
                  onOutcomes(batches, outcomes, false);
                  onStored.run();
                })
            : publishGroup(contents.get(0), copies);
    return response.thenApply(outcomes -> {
      onOutcomes(batches, outcomes, true);
      return outcomes.stream().map(NodeCalls.Outcome::refusal).toList();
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
}
