package dev.sorcha.peer.client;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The transactions of a client. Each has an outcome of its own, and fails no later one. */
final class SubmissionQueue implements SendQueue<SubmissionQueue.OpenBatch> {

  private static final int MAX_OPEN_BATCHES = 32;

  private static final long GATHER_MILLIS = 8;

  /** A transaction with less time left gets no further attempt after a batch has timed out. */
  private static final Duration MIN_RETRY_TIME = Duration.ofSeconds(1);

  /** A submission of the thread that creates it. */
  static final class Waiting implements Ended {
    private final byte[] transaction;
    private final Wait copies;
    private final long deadlineNanos;
    private final CompletableFuture<Receipt> answer;
    private final Thread submitter = Thread.currentThread();
    private @Nullable Receipt receipt;
    private @Nullable Throwable failure;

    Waiting(
        byte[] transaction, Wait copies, long deadlineNanos, CompletableFuture<Receipt> answer) {
      this.transaction = transaction;
      this.copies = copies;
      this.deadlineNanos = deadlineNanos;
      this.answer = answer;
    }

    private boolean hasOutcome() {
      return receipt != null || failure != null;
    }

    @Override
    public int bytes() {
      return transaction.length + Batcher.OVERHEAD_BYTES;
    }

    @Override
    public void complete() {
      if (receipt == null) {
        answer.completeExceptionally(Objects.requireNonNull(failure));
      } else {
        answer.complete(receipt);
      }
    }
  }

  /** A batch that was sent. */
  final class OpenBatch implements Batch {
    private final List<Waiting> submissions = new ArrayList<>();
    private int bytes;
    private boolean isStored;
    private boolean isEnded;

    SubmissionQueue queue() {
      return SubmissionQueue.this;
    }

    List<byte[]> content() {
      return submissions.stream().map(each -> each.transaction).toList();
    }

    @Override
    public int size() {
      return submissions.size();
    }

    @Override
    public int bytes() {
      return bytes;
    }

    /** Returns the time that its first transaction has left. */
    Duration retryTime() {
      return Duration.ofNanos(submissions.get(0).deadlineNanos - System.nanoTime());
    }

    @Override
    public boolean awaitsCopies() {
      return isStored;
    }

    void onStored() {
      isStored = true;
    }

    /**
     * Notes receipts and final refusals.
     *
     * @param outcomes completed futures
     * @return a temporary refusal, if all have one
     */
    Optional<PeerException> onOutcomes(List<CompletableFuture<Receipt>> outcomes) {
      PeerException temporary = null;
      boolean hasAny = false;
      for (int i = 0; i < size() && !isEnded; i++) {
        Waiting submission = submissions.get(i);
        if (outcomes.get(i).isCompletedExceptionally()) {
          PeerException refusal =
              outcomes.get(i).handle((none, failure) -> Api.refusal(failure)).join();
          if (refusal.isTemporary()) {
            temporary = refusal;
          } else {
            submission.failure = refusal;
          }
        } else {
          submission.receipt = outcomes.get(i).join();
        }
        hasAny |= submission.hasOutcome();
      }
      return hasAny ? Optional.empty() : Optional.ofNullable(temporary);
    }

    @Override
    public void end(@Nullable Throwable failure, boolean wasRetried) {
      isEnded = true;
      open.remove(this);
      boolean isRefused = failure instanceof PeerException refusal && !refusal.isTemporary();
      List<Waiting> repeated = new ArrayList<>();
      for (Waiting submission : submissions) {
        if (isRefused && !submission.hasOutcome()) {
          submission.failure = failure;
        }
        (submission.hasOutcome() ? ended : repeated).add(submission);
      }
      putBack(repeated);
      if (failure != null && !isRefused) {
        failOverdue(failure, Math.max(0, retryTime().toNanos()));
      }
    }
  }

  private final String name;
  private final Deque<Waiting> unsent = new ArrayDeque<>();
  private final List<OpenBatch> open = new ArrayList<>();
  private List<Waiting> ended = new ArrayList<>();
  private long heldBytes;

  SubmissionQueue(String name) {
    this.name = name;
  }

  /** Adds a transaction, and returns whether the queue may have become ready. */
  boolean add(Waiting submission) {
    heldBytes += submission.bytes();
    unsent.add(submission);
    return unsent.size() == 1;
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public long heldBytes() {
    return heldBytes;
  }

  @Override
  public boolean isEmpty() {
    return unsent.isEmpty() && open.isEmpty();
  }

  @Override
  public boolean isReady() {
    return !unsent.isEmpty()
        && open.size() < MAX_OPEN_BATCHES
        && open.stream().allMatch(batch -> batch.isStored);
  }

  /**
   * Returns how long the next batch should gather. Many small ones would cost every node more than
   * a few large ones, and would reach {@link #MAX_OPEN_BATCHES} while a node is down.
   */
  long gatherMillis() {
    long earlier = Math.max(0, open.size() - 1);
    long unsentBytes = heldBytes - open.stream().mapToLong(OpenBatch::bytes).sum();
    boolean isFull = unsent.size() >= MAX_BATCH_ITEMS || unsentBytes >= Batcher.MAX_BULK_BYTES;
    return isFull ? 0 : GATHER_MILLIS * earlier * earlier;
  }

  @Override
  public Wait nextWait() {
    return unsent.element().copies;
  }

  @Override
  public int nextBytes() {
    return unsent.element().bytes();
  }

  /**
   * A batch has one wait. It passes the transactions of threads that have another, because threads
   * with different waits would otherwise cut each other's batches short.
   */
  @Override
  public OpenBatch take(int maxBytes) {
    OpenBatch batch = new OpenBatch();
    String wait = nextWait().query();
    List<Waiting> passed = new ArrayList<>();
    Set<Thread> passedThreads = new HashSet<>();
    do {
      Waiting next = unsent.remove();
      if (next.copies.query().equals(wait) && !passedThreads.contains(next.submitter)) {
        batch.submissions.add(next);
        batch.bytes += next.bytes();
      } else {
        passed.add(next);
        passedThreads.add(next.submitter);
      }
    } while (!unsent.isEmpty()
        && batch.size() + passed.size() < MAX_BATCH_ITEMS
        && nextBytes() <= maxBytes - batch.bytes);
    putBack(passed);
    open.add(batch);
    return batch;
  }

  private void putBack(List<Waiting> submissions) {
    for (int i = submissions.size() - 1; i >= 0; i--) {
      unsent.addFirst(submissions.get(i));
    }
  }

  /** Fails the transactions whose time is over, or all of them if the client has closed. */
  private void failOverdue(Throwable failure, long unusedNanos) {
    long limitNanos = System.nanoTime() + unusedNanos + MIN_RETRY_TIME.toNanos();
    while (!unsent.isEmpty()
        && (!(failure instanceof PeerException)
            || unsent.element().deadlineNanos - limitNanos < 0)) {
      Waiting overdue = unsent.remove();
      overdue.failure = failure;
      ended.add(overdue);
    }
  }

  @Override
  public List<Waiting> removeEnded() {
    List<Waiting> removed = ended;
    ended = new ArrayList<>();
    removed.forEach(each -> heldBytes -= each.bytes());
    return removed;
  }
}
