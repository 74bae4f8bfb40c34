package dev.sorcha.peer.client;

import dev.sorcha.peer.client.SubmissionQueue.Waiting;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Transactions on their way to the node, as many in a request as have gathered. While a temporary
 * refusal or silence lasts, all of them wait, and are sent again: the node keeps one copy of the
 * same bytes.
 */
@SuppressWarnings("CollectionUndefinedEquality") // Futures are compared by identity.
final class SubmissionBatcher {

  /** Further transactions wait in {@link #submit}. */
  private static final long MAX_BYTES = 64 << 20;

  /** Transactions that come while these are under way share the next one. */
  private static final int MAX_REQUESTS = 4;

  /** Limits of a batch. A larger transaction goes by itself. */
  private static final int BATCH_TRANSACTIONS = 1_024;

  private static final int BATCH_BYTES = 1 << 20;

  /** The limit of pending submissions that need a request of their own. */
  private static final int MAX_SINGLE = 64;

  /** A submission with its {@link Receipt} or its failure. */
  private record Answer(Waiting submission, Object outcome) {
    void complete() {
      if (outcome instanceof Receipt receipt) {
        submission.answer.complete(receipt);
      } else {
        submission.answer.completeExceptionally((Throwable) outcome);
      }
    }
  }

  private final NodeCalls calls;
  private final Retrier retrier;
  private final Semaphore singleSlots = new Semaphore(MAX_SINGLE);
  private final Set<CompletableFuture<Receipt>> singles = ConcurrentHashMap.newKeySet();

  private final Completions completions;
  private final SubmissionQueue queue = new SubmissionQueue();

  private long heldBytes;
  private int requests;
  private int failures;

  private int maxRequestBytes = BATCH_BYTES;
  private boolean paused;
  private boolean closed;
  private boolean abandoned;

  SubmissionBatcher(NodeCalls calls, Retrier retrier) {
    this.calls = calls;
    this.retrier = retrier;
    this.completions = new Completions(retrier);
  }

  /** Submits a transaction in a request of its own, because a batch has no options. */
  CompletableFuture<Receipt> submitAlone(byte[] transaction, Wait wait, String traceparent) {
    byte[] bytes = transaction.clone();
    Unobserved.Stage<Receipt> answer = retrier.unobserved().add("");
    try {
      singleSlots.acquire();
    } catch (InterruptedException interruption) {
      Thread.currentThread().interrupt();
      return answer.failing(
          new CancellationException("interrupted while " + MAX_SINGLE + " submissions waited"));
    }
    CompletableFuture<Receipt> sent = retrier.retried(() -> calls.submit(bytes, wait, traceparent));
    retrier.unsent().add();
    CompletableFuture<Receipt> ended =
        sent.whenComplete((receipt, failure) -> {
          if (failure == null) {
            answer.forget();
          }
          retrier.unsent().remove(1);
          singleSlots.release();
        });
    // The caller gets another stage, because cancelling that one would skip its action.
    Unobserved.relay(ended, answer);
    singles.add(ended);
    var unused = ended.whenComplete((receipt, failure) -> singles.remove(ended));
    return answer;
  }

  CompletableFuture<Receipt> submit(byte[] transaction) {
    Unobserved.Stage<Receipt> answer = retrier.unobserved().add("");
    Waiting submission =
        new Waiting(transaction.clone(), System.nanoTime() + retrier.timeout().toNanos(), answer);
    synchronized (this) {
      try {
        // A callback must not wait for the room that its own batch takes.
        while (heldBytes >= MAX_BYTES && !completions.isInCallback() && !closed) {
          wait();
        }
      } catch (InterruptedException interruption) {
        Thread.currentThread().interrupt();
        return answer.failing(
            new CancellationException("interrupted while " + MAX_BYTES + " bytes waited"));
      }
      if (closed) {
        return answer.failing(Retrier.closedError());
      }
      heldBytes += submission.heldBytes();
      retrier.unsent().add();
      queue.addLast(submission);
    }
    send();
    return submission.answer;
  }

  private void send() {
    for (List<Waiting> next = next(); !next.isEmpty(); next = next()) {
      List<Waiting> sent = next;
      CompletableFuture<List<CompletableFuture<Receipt>>> response =
          retrier.once(() -> request(sent));
      // On this thread, its callbacks could hold up the answers to the previous request.
      var unused =
          response.whenCompleteAsync(
              (receipts, failure) ->
                  settle(
                      sent,
                      failure == null
                          ? receipts.stream().map(SubmissionBatcher::outcome).toList()
                          : Collections.nCopies(sent.size(), failure),
                      failure != null),
              retrier.threads());
    }
  }

  private CompletableFuture<List<CompletableFuture<Receipt>>> request(List<Waiting> sent) {
    return sent.size() == 1
        ? calls
            .submit(sent.get(0).bytes, Wait.none(), "")
            .thenApply(receipt -> List.of(CompletableFuture.completedFuture(receipt)))
        : calls.submitAll(sent.stream().map(each -> each.bytes).toList());
  }

  private synchronized List<Waiting> next() {
    if (paused || requests == MAX_REQUESTS) {
      return List.of();
    }
    List<Waiting> next = queue.take(BATCH_TRANSACTIONS, maxRequestBytes);
    if (!next.isEmpty()) {
      requests++;
    }
    return next;
  }

  /** Returns the {@link Receipt} or the {@link PeerException} of a completed future. */
  private static Object outcome(CompletableFuture<Receipt> completed) {
    return completed
        .<Object>handle((receipt, failure) -> failure == null ? receipt : Api.refusal(failure))
        .join();
  }

  private void settle(List<Waiting> sent, List<?> outcomes, boolean isRequestRefused) {
    List<Answer> known = new ArrayList<>();
    synchronized (this) {
      requests--;
      queue.answered(sent);
      PeerException reason = null;
      boolean isTooLarge = false;
      for (int i = sent.size() - 1; i >= 0; i--) {
        if (!(outcomes.get(i) instanceof PeerException refusal)) {
          known.add(new Answer(sent.get(i), outcomes.get(i)));
        } else if (abandoned) {
          known.add(new Answer(sent.get(i), refusal));
        } else if (refusal.isTemporary()) {
          reason = refusal;
          queue.addFirst(sent.get(i));

        } else if (sent.size() > 1 && isRequestRefused && refusal.status() == 413) {
          // Only the batch is too large, for example for a proxy.
          isTooLarge = true;
          queue.addFirst(sent.get(i));
        } else {
          known.add(new Answer(sent.get(i), refusal));
        }
      }
      Collections.reverse(known);
      if (isTooLarge) {
        maxRequestBytes =
            Math.min(maxRequestBytes, sent.stream().mapToInt(each -> each.bytes.length).sum() / 2);
      }
      if (reason == null) {
        failures = 0;
      } else {
        long pauseMillis = reason.attempt().pauseMillis(failures);
        long retryNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(pauseMillis);
        for (Waiting late : queue.removeWhile(each -> each.deadlineNanos - retryNanos < 0)) {
          known.add(new Answer(late, reason));
        }
        pause(pauseMillis);
      }
    }
    // The next request must not wait for the callbacks of this one.
    send();
    complete(known);
  }

  private void pause(long millis) {
    if (!paused && !queue.isEmpty()) {
      paused = true;
      failures++;
      retrier.later(millis, this::resume);
    }
  }

  private void resume() {
    synchronized (this) {
      paused = false;
    }
    send();
  }

  private void complete(List<Answer> answers) {
    completions.complete(answers, Answer::complete, () -> release(answers));
  }

  private synchronized void release(List<Answer> answers) {
    retrier.unsent().remove(answers.size());
    heldBytes -= answers.stream().mapToLong(each -> each.submission().heldBytes()).sum();
    notifyAll();
  }

  /** Refuses further submissions, and waits for those on their way. */
  void awaitAnswers(long deadline) throws InterruptedException {
    synchronized (this) {
      closed = true;
      notifyAll();
      for (long left = deadline - System.nanoTime();
          heldBytes > 0 && left > 0;
          left = deadline - System.nanoTime()) {
        TimeUnit.NANOSECONDS.timedWait(this, left);
      }
    }
    completions.awaitOthers(deadline);
    var unused =
        Retrier.await(
            CompletableFuture.allOf(singles.toArray(CompletableFuture<?>[]::new)), deadline);
  }

  /** Ends what still waits: its outcome stays unknown. */
  void abandon() {
    List<Waiting> left;
    synchronized (this) {
      closed = true;
      abandoned = true;
      left = queue.removeWhile(each -> true);
    }
    complete(
        left.stream()
            .map(each -> new Answer(each, new CancellationException("the client closed")))
            .toList());
  }
}
