package dev.sorcha.peer.api.service.publishing;

import dev.sorcha.peer.api.service.ApiCallObserver;
import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.Backend;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.ReplyTo;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.topics.publishing.PublishResult;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Submits transactions, waits for their copies on other nodes, and reports their status. */
public final class Submitter {

  /**
   * Unlike {@link CompletableFuture#orTimeout}, this wakes its thread only for the earliest
   * timeout.
   */
  private static final ScheduledThreadPoolExecutor TIMEOUTS =
      new ScheduledThreadPoolExecutor(
          1, Thread.ofPlatform().daemon().name("api-timeouts").factory());

  static {
    TIMEOUTS.setRemoveOnCancelPolicy(true);
  }

  static final String DISK_LOW_DETAIL = "the disk is nearly full; free disk space";

  private final PeerId self;
  private final Backend backend;
  private final ApiCallObserver observer;
  private final Runnable onOversized;

  /**
   * Creates the submitter of a node.
   *
   * @param onOversized counts a submission that was too large to be passed to the core
   */
  public Submitter(PeerId self, Backend backend, ApiCallObserver observer, Runnable onOversized) {
    this.self = self;
    this.backend = backend;
    this.observer = observer;
    this.onOversized = onOversized;
  }

  /**
   * Submits a transaction of any size. Completes after the fsync or with a refusal, and fails with
   * an {@link IllegalStateException} if the node is overloaded or has stopped.
   */
  public CompletableFuture<Report.OfSubmission> submit(
      Transaction transaction, String application) {
    if (transaction.size() <= Frame.MAX_WHOLE) {
      return backend.ask(replyTo -> new Input.Submitted(transaction, application, replyTo));
    }
    long stage = backend.store().staging().newStage();
    CompletableFuture<Boolean> staged =
        Backend.write(backend.store().staging().stage(stage, 0, Chunk.allOf(transaction)));
    return staged
        .thenCompose(_ -> submitStaged(transaction.id(), transaction.size(), stage, application))
        .exceptionallyCompose(failure ->
            staged.isCompletedExceptionally() && isDiskLow()
                ? CompletableFuture.completedFuture(
                    new Report.Refused(transaction.id(), Report.Refusal.DISK_LOW, DISK_LOW_DETAIL))
                : CompletableFuture.failedFuture(failure))
        .whenComplete((_, _) -> backend.store().staging().dropStage(stage));
  }

  /** Submits up to 1 MiB like {@link #submit}, and asks peers to flush their copies at once. */
  public CompletableFuture<Report.OfSubmission> submitUrgently(
      Transaction transaction, String application) {
    return backend.ask(replyTo -> new Input.Submitted(transaction, application, true, replyTo));
  }

  /** Submits an envelope of any size, as {@code EnvelopeOutbox} requires it. */
  public CompletableFuture<Report.OfSubmission> submitEnvelope(
      Transaction envelope, String application, boolean isUrgent, boolean hasPriority) {
    if (hasPriority) {
      // A topic submits one envelope at a time, so these cannot flood a busy core.
      return backend.askInternally(
          replyTo -> new Input.Submitted(envelope, application, isUrgent, true, replyTo, true));
    }
    return envelope.size() > Frame.MAX_WHOLE
        ? submit(envelope, application)
        : backend.ask(
            replyTo -> new Input.Submitted(envelope, application, isUrgent, true, replyTo));
  }

  CompletableFuture<Report.OfSubmission> submitStaged(
      TxId id, int sizeBytes, long stage, String application) {
    return backend.ask(
        replyTo -> new Input.SubmittedStaged(id, sizeBytes, stage, application, replyTo));
  }

  /**
   * Completes when enough nodes have a submission on disk, when the time is over, or when no peer
   * takes it. It may be called before the submission is accepted.
   */
  public CompletableFuture<Report.Copies> copies(TxId id, CopyWait wait, String application) {
    return backend.ask(replyTo ->
        new Input.CopiesAsked(
            id, wait.copies(), wait.strict(), wait.atMost(), replyTo, application));
  }

  /**
   * Starts a submission of up to 1 MiB without blocking.
   *
   * @param bytes an array to which no other code has a reference
   * @param onReleased runs when the bytes are on disk or refused, and no longer needed in memory
   * @return blocks until the submission is accepted and the wait for its copies is over
   */
  Supplier<SubmitResult> start(
      byte[] bytes, SubmissionSource source, CopyWait wait, Runnable onReleased) {
    Transaction transaction = Transaction.owning(bytes);
    trace(transaction.id(), source);
    CompletableFuture<Report.OfSubmission> outcome =
        wait.isWanted()
            ? submitUrgently(transaction, source.application())
            : submit(transaction, source.application());
    var _ = outcome.whenComplete((_, _) -> onReleased.run());
    if (!wait.isWanted()) {
      return () -> new SubmitResult(awaitAccepted(outcome), Optional.empty());
    }
    // Asking before the fsync lets the caller's thread wake only once.
    CompletableFuture<Report.Copies> copies = copies(transaction.id(), wait, source.application());
    return () -> {
      SubmitResult.Copies reached = await(copies, wait);
      return new SubmitResult(awaitAccepted(outcome), Optional.of(reached));
    };
  }

  /**
   * Submits bodies of up to 1 MiB as one batch, without blocking. Fails like {@link #submit}.
   *
   * @param bodies at most {@link Input.SubmittedBatch#MAX} arrays to which no other code has a
   *     reference
   * @param waitsForRoom whether a backlog in the outbox delays the batch while peers are emptying
   *     it
   */
  public CompletableFuture<Report.Batch> submitBatch(
      List<byte[]> bodies, SubmissionSource source, CopyWait wait, boolean waitsForRoom) {
    List<Transaction> transactions = traced(bodies, source);
    return backend.ask(
        replyTo -> batch(transactions, source, wait, waitsForRoom, Optional.empty(), replyTo));
  }

  private List<Transaction> traced(List<byte[]> bodies, SubmissionSource source) {
    List<Transaction> transactions = new ArrayList<>(bodies.size());
    for (byte[] bytes : bodies) {
      Transaction transaction = Transaction.owning(bytes);
      trace(transaction.id(), source);
      transactions.add(transaction);
    }
    return transactions;
  }

  private static Input batch(
      List<Transaction> transactions,
      SubmissionSource source,
      CopyWait wait,
      boolean waitsForRoom,
      Optional<ReplyTo<Report.BatchStored>> storedReplyTo,
      ReplyTo<Report.Batch> replyTo) {
    return new Input.SubmittedBatch(
        transactions,
        source.application(),
        wait.copies(),
        wait.strict(),
        wait.atMost(),
        waitsForRoom,
        storedReplyTo,
        replyTo);
  }

  /** Waits for the response to a batch. */
  public Report.Batch awaitBatch(CompletableFuture<Report.Batch> pending, CopyWait wait) {
    return backend.await(pending, Backend.TIMEOUT.toNanos() + wait.atMost().toNanos());
  }

  /** Runs an action when {@link #awaitBatch} would no longer block. It must return quickly. */
  public void whenDone(CompletableFuture<Report.Batch> pending, CopyWait wait, Runnable action) {
    Future<?> timeout =
        TIMEOUTS.schedule(
            () -> pending.completeExceptionally(new TimeoutException()),
            Backend.TIMEOUT.plus(wait.atMost()).toNanos(),
            TimeUnit.NANOSECONDS);
    var _ =
        pending.whenComplete((_, _) -> {
          timeout.cancel(false);
          action.run();
        });
  }

  /**
   * Returns the result for one transaction of a batch.
   *
   * @throws ApiException if it was refused
   */
  public SubmitResult resultOf(Report.Batch batch, int index) {
    return new SubmitResult(
        requireAccepted(batch.outcomes().get(index)),
        batch.copies().isEmpty()
            ? Optional.empty()
            : Optional.of(nodesOf(batch.copies().get(index))));
  }

  /**
   * Submits bodies of up to 1 MiB together, and passes on their outcomes in the same order.
   *
   * @param onStored runs on this thread before a wait for copies, unless a body may be accepted
   *     later. Further submissions then cannot overtake these
   */
  public void submitAll(
      List<byte[]> bodies,
      SubmissionSource source,
      CopyWait wait,
      Runnable onStored,
      Consumer<SubmitResult> onAccepted,
      Consumer<ApiException> onError) {
    int count = bodies.size();
    List<Transaction> transactions = traced(bodies, source);
    CompletableFuture<Boolean> isSettled = new CompletableFuture<>();
    CompletableFuture<Report.Batch> pending =
        backend.<Report.BatchStored, Report.Batch>ask(
            (early, last) -> batch(transactions, source, wait, false, Optional.of(early), last),
            stored ->
                isSettled.complete(stored.refusals().stream().noneMatch(Submitter::isTemporary)));
    var _ = pending.whenComplete((_, _) -> isSettled.complete(false));
    Report.Batch batch;
    try {
      if (backend.await(isSettled) && !pending.isDone()) {
        onStored.run();
      }
      batch = awaitBatch(pending, wait);
    } catch (ApiException error) {
      Collections.nCopies(count, error).forEach(onError);
      return;
    }
    for (int i = 0; i < batch.outcomes().size(); i++) {
      switch (batch.outcomes().get(i)) {
        case Report.Accepted _ -> onAccepted.accept(resultOf(batch, i));
        case Report.Refused refused -> onError.accept(errorOf(refused));
      }
    }
  }

  private static boolean isTemporary(Report.Refusal refusal) {
    return ErrorCode.of(refusal).retryAfterSeconds() > 0;
  }

  Report.Accepted awaitAccepted(CompletableFuture<Report.OfSubmission> outcome) {
    return requireAccepted(backend.await(outcome));
  }

  private static Report.Accepted requireAccepted(Report.OfSubmission outcome) {
    return switch (outcome) {
      case Report.Accepted accepted -> accepted;
      case Report.Refused refused -> throw errorOf(refused);
    };
  }

  private static ApiException errorOf(Report.Refused refused) {
    return new ApiException(ErrorCode.of(refused.code()), refused.detail());
  }

  /** Waits until enough nodes have an accepted submission on disk, or the time is over. */
  public SubmitResult.Copies awaitCopies(TxId id, CopyWait wait, String application) {
    return await(copies(id, wait, application), wait);
  }

  /**
   * Submits the envelope of a repeated request again if the outbox has forgotten its copies, as
   * after a restart. Peers then acknowledge it anew. Blocks, and returns whether it was submitted.
   */
  boolean resubmitIfForgotten(PublishResult.Published published) {
    if (!published.already()) {
      return false;
    }
    Report.TransactionStatus status =
        backend.call(replyTo -> new Input.StatusAsked(published.envelope(), replyTo));
    return status.stage() == Report.Stage.NOT_OURS
        && Backend.read(() -> backend.store().find(published.envelope()))
            .map(envelope -> backend.await(submitEnvelope(envelope, "", true, false)))
            .filter(Report.Accepted.class::isInstance)
            .isPresent();
  }

  SubmitResult.Copies await(CompletableFuture<Report.Copies> pending, CopyWait wait) {
    return nodesOf(backend.await(pending, Backend.TIMEOUT.toNanos() + wait.atMost().toNanos()));
  }

  private SubmitResult.Copies nodesOf(Report.Copies copies) {
    List<PeerId> nodes = new ArrayList<>(copies.peers().size() + 1);
    nodes.add(self);
    nodes.addAll(copies.peers());
    return new SubmitResult.Copies(copies.reached(), nodes);
  }

  /** Asks the core how far a transaction has come. */
  public CompletableFuture<Report.TransactionStatus> requestStatus(TxId id) {
    return backend.ask(replyTo -> new Input.StatusAsked(id, replyTo));
  }

  /**
   * Returns how far a transaction has come, even if its bytes were pruned.
   *
   * @throws ApiException with NOT_FOUND if the node does not know it
   */
  public Report.TransactionStatus status(TxId id) {
    Report.TransactionStatus status = backend.await(requestStatus(id));
    if (!status.held()
        && status.stage() == Report.Stage.NOT_OURS
        && status.transfer().isEmpty()
        && !Backend.read(() -> backend.store().isKnown(id))) {
      throw ApiException.notFound(id);
    }
    // The outbox knows every dead letter, but forgets the discarded ones.
    return status.stage() == Report.Stage.NOT_OURS
            && Backend.read(() -> backend.store().publications().isDeadOrDiscarded(id))
        ? status.at(Report.Stage.DISCARDED)
        : status;
  }

  /** Counts a submission above the size limit, and returns its error. */
  public ApiException tooLarge(int maxBytes) {
    onOversized.run();
    return new ApiException(ErrorCode.TOO_LARGE, "body (expected: <= " + maxBytes + " bytes)");
  }

  /** Passes the caller's trace context on. It must arrive before the core gets the transaction. */
  void trace(TxId id, SubmissionSource source) {
    source
        .traceparent()
        .filter(value -> !value.isEmpty() && value.length() <= ApiCallObserver.MAX_TRACEPARENT)
        .ifPresent(value -> observer.called(id, value));
  }

  boolean isDiskLow() {
    return backend.store().status().diskLow();
  }

  Backend backend() {
    return backend;
  }

  /** Waits for a write to a staging file. */
  void awaitStaged(CompletableFuture<Boolean> write) {
    try {
      backend.await(write);
    } catch (ApiException failure) {
      throw isDiskLow() ? new ApiException(ErrorCode.DISK_LOW, DISK_LOW_DETAIL) : failure;
    }
  }
}
