package dev.sorcha.peer.client;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Batches transactions. Repeating one is safe, because the node keeps one copy of the same bytes. A
 * request has only one trace context, so each of those has a queue of its own.
 */
final class SubmissionBatcher extends Batcher<SubmissionQueue, SubmissionQueue.OpenBatch> {

  private static final Limits LIMITS = new Limits(1, 64, 64);

  /** The largest transaction that fits into the body of a batch. */
  private static final int MAX_BATCHED_BYTES = (1 << 20) - Integer.BYTES;

  private final NodeCalls calls;
  private final Retrier retrier;

  SubmissionBatcher(NodeCalls calls, Retrier retrier) {
    super(retrier, LIMITS);
    this.calls = calls;
    this.retrier = retrier;
  }

  /**
   * @param traceparent empty for none
   */
  CompletableFuture<Receipt> submit(byte[] transaction, Wait copies, String traceparent) {
    Unobserved.Stage<Receipt> receipt = retrier.unobserved().add("");
    var waiting =
        new SubmissionQueue.Waiting(
            transaction.clone(), copies, System.nanoTime() + retrier.timeout().toNanos(), receipt);
    add(traceparent, waiting.bytes(), receipt, queue -> queue.add(waiting));
    return receipt;
  }

  @Override
  CompletableFuture<Void> retried(
      SubmissionQueue.OpenBatch batch, Supplier<CompletableFuture<Void>> attempt) {
    return retrier.retriedFor(batch.retryTime(), attempt);
  }

  @Override
  SubmissionQueue newQueue(String traceparent) {
    return new SubmissionQueue(traceparent);
  }

  @Override
  CompletableFuture<List<Optional<PeerException>>> attempt(
      List<SubmissionQueue.OpenBatch> batches, Wait copies, boolean isBulk, Runnable onStored) {
    SubmissionQueue.OpenBatch batch = batches.get(0);
    Runnable admitting =
        () -> {
          onStored(batch);
          onStored.run();
        };
    return send(batch.content(), copies, batch.queue().name(), admitting)
        .thenApply(outcomes -> List.of(onOutcomes(batch, outcomes)));
  }

  /**
   * Only the route for batches says when the next one may follow. A transaction that is too large
   * for it is therefore stored first, and then submitted again for its wait.
   */
  private CompletableFuture<List<CompletableFuture<Receipt>>> send(
      List<byte[]> content, Wait copies, String traceparent, Runnable onStored) {
    byte[] first = content.get(0);
    if (content.size() > 1 || (copies.nodes() > 1 && first.length <= MAX_BATCHED_BYTES)) {
      return calls.submitAll(content, copies, traceparent, onStored);
    }
    CompletableFuture<Receipt> receipt = calls.submit(first, Wait.none(), traceparent);
    if (copies.nodes() > 1) {
      receipt =
          receipt.thenCompose(stored -> {
            onStored.run();
            return calls
                .submit(first, copies, "")
                .thenApply(copied ->
                    new Receipt(
                        stored.hash(),
                        stored.sequence(),
                        stored.already(),
                        copied.reached(),
                        copied.nodes()));
          });
    }
    return receipt.thenApply(it -> List.of(CompletableFuture.completedFuture(it)));
  }

  private synchronized void onStored(SubmissionQueue.OpenBatch batch) {
    long millis = batch.queue().gatherMillis();
    if (millis == 0) {
      admitNext(batch);
    } else {
      retrier.later(millis, () -> admitNext(batch));
    }
  }

  private synchronized void admitNext(SubmissionQueue.OpenBatch batch) {
    batch.onStored();
    offer(batch.queue());
  }

  private synchronized Optional<PeerException> onOutcomes(
      SubmissionQueue.OpenBatch batch, List<CompletableFuture<Receipt>> outcomes) {
    return batch.onOutcomes(outcomes);
  }
}
