package dev.sorcha.peer.client;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The messages of one topic. A failure takes all later ones with it. */
final class TopicQueue implements SendQueue<TopicQueue.OpenBatch> {

  private static final int MAX_OPEN_BATCHES = 2;

  /** The node cannot split a group, and one of this size fits into a priority envelope. */
  private static final int MAX_GROUP_BYTES = 13 << 10;

  /** Messages stop lingering at this size, because more may not share an envelope. */
  private static final int MAX_LINGERING_BYTES = 256 << 10;

  /**
   * A message, with an upper bound for its bytes in a request. The application may cancel the
   * receipt or let it time out, so a flush waits for the outcome.
   */
  record Waiting(
      OutgoingMessage message,
      Wait copies,
      int bytes,
      Unobserved.Stage<PublishReceipt> receipt,
      CompletableFuture<Boolean> outcome) {}

  private record Result(
      Waiting waiting, @Nullable PublishReceipt receipt, @Nullable Throwable failure)
      implements Ended {
    @Override
    public int bytes() {
      return waiting.bytes();
    }

    @Override
    public void complete() {
      // The newest dependent runs first, so a flush ends after the receipt, but before its
      // callbacks.
      waiting.receipt().whenDone(this::completeOutcome);
      if (receipt == null) {
        waiting.receipt().completeExceptionally(Objects.requireNonNull(failure));
      } else {
        waiting.receipt().complete(receipt);
      }
    }

    private void completeOutcome() {
      if (receipt == null) {
        waiting.outcome().completeExceptionally(failure);
      } else {
        waiting.outcome().complete(true);
      }
    }
  }

  /** A batch that was sent. Every attempt has the same groups and keys. */
  final class OpenBatch implements Batch {
    final NodeCalls.Batch content = new NodeCalls.Batch(topic, new ArrayList<>());
    private final List<Waiting> messages = new ArrayList<>();
    private final List<PublishReceipt> receipts = new ArrayList<>();

    /** How many receipts have the result of their wait. The others only say "stored". */
    private int finalReceipts;

    private int bytes;
    private boolean isEnded;
    private @Nullable Throwable failure;

    /** From this message on, the node has certainly neither stored nor refused any. */
    private int firstNotSent;

    TopicQueue queue() {
      return TopicQueue.this;
    }

    @Override
    public int size() {
      return messages.size();
    }

    @Override
    public int bytes() {
      return bytes;
    }

    /**
     * Notes the receipts of its first messages. Asking for copies again does not set {@code
     * already}.
     */
    void onReceipts(List<PublishReceipt> latest, boolean areFinal) {
      if (isEnded) {
        return;
      }
      for (int i = finalReceipts; i < latest.size(); i++) {
        if (i < receipts.size()) {
          receipts.set(i, latest.get(i).withAlready(receipts.get(i).already()));
        } else {
          receipts.add(latest.get(i));
        }
      }
      if (areFinal) {
        finalReceipts = Math.max(finalReceipts, latest.size());
      }
    }

    @Override
    public boolean awaitsCopies() {
      return finalReceipts < receipts.size();
    }

    @Override
    public void end(@Nullable Throwable reason, boolean wasRetried) {
      isEnded = true;
      failure = finalReceipts < size() ? reason : null;
      // An earlier attempt may have got further, except past a reused key.
      boolean isCertain =
          failure instanceof PeerException refusal
              && !refusal.isTemporary()
              && (!wasRetried || refusal instanceof PeerException.KeyReused);
      firstNotSent = failure == null ? receipts.size() : isCertain ? endOfRefusedGroup() : size();
    }

    private int endOfRefusedGroup() {
      int end = 0;
      for (NodeCalls.Group group : content.groups()) {
        end += group.messages().size();
        if (end > receipts.size()) {
          break;
        }
      }
      return end;
    }

    /** Fails its messages from an index on, after its own failure or that of an earlier batch. */
    private void fail(int from, Throwable reason, Throwable notSent, List<Ended> ended) {
      for (int i = from; i < size(); i++) {
        Throwable own = failure == null || i < receipts.size() ? reason : failure;
        ended.add(new Result(messages.get(i), null, i < firstNotSent ? own : notSent));
      }
    }

    private boolean isStored() {
      return receipts.size() == size();
    }
  }

  private final String topic;
  private final Deque<Waiting> unsent = new ArrayDeque<>();
  private final Deque<OpenBatch> open = new ArrayDeque<>();

  /** The messages behind {@link #unsent} that wait for company. */
  private final List<Waiting> lingering = new ArrayList<>();

  private long lingeringBytes;
  private long lingerEndNanos;
  private @Nullable CompletableFuture<Boolean> lingerTimer;
  private CompletableFuture<?> lastOutcome = CompletableFuture.completedFuture(true);
  private long heldBytes;

  TopicQueue(String topic) {
    this.topic = topic;
  }

  /**
   * Adds a message, and returns whether the queue may have become ready.
   *
   * @param onLingered runs when the shortest linger time is over, and must {@link #stopLingering}
   */
  boolean add(Waiting message, Duration linger, Runnable onLingered) {
    boolean wasEmpty = unsent.isEmpty();
    lastOutcome = message.outcome();
    heldBytes += message.bytes();
    lingering.add(message);
    lingeringBytes += message.bytes();
    if (linger.isZero()
        || lingering.size() >= MAX_BATCH_ITEMS
        || lingeringBytes >= MAX_LINGERING_BYTES) {
      stopLingering();
    } else {
      lingerAtMost(linger.toNanos(), onLingered);
    }
    return wasEmpty;
  }

  private void lingerAtMost(long nanos, Runnable onLingered) {
    long endNanos = System.nanoTime() + nanos;
    if (lingerTimer == null || endNanos - lingerEndNanos < 0) {
      cancelTimer();
      CompletableFuture<Boolean> timer = new CompletableFuture<>();
      var _ = timer.thenRun(onLingered);
      lingerEndNanos = endNanos;
      lingerTimer = timer.completeOnTimeout(true, nanos, TimeUnit.NANOSECONDS);
    }
  }

  @Override
  public void stopLingering() {
    cancelTimer();
    unsent.addAll(lingering);
    lingering.clear();
    lingeringBytes = 0;
  }

  private void cancelTimer() {
    if (lingerTimer != null) {
      lingerTimer.cancel(false);
      lingerTimer = null;
    }
  }

  /** The outcome of the newest message, which fails if an earlier one in this queue does. */
  CompletableFuture<?> lastOutcome() {
    return lastOutcome;
  }

  @Override
  public long heldBytes() {
    return heldBytes;
  }

  @Override
  public boolean isEmpty() {
    return lingering.isEmpty() && unsent.isEmpty() && open.isEmpty();
  }

  @Override
  public boolean isReady() {
    return !unsent.isEmpty()
        && open.size() < MAX_OPEN_BATCHES
        && open.stream().allMatch(batch -> batch.failure == null)
        && (open.isEmpty() || open.getLast().isStored());
  }

  @Override
  public String name() {
    return topic;
  }

  @Override
  public Wait nextWait() {
    return first().copies();
  }

  @Override
  public int nextBytes() {
    return first().bytes();
  }

  private Waiting first() {
    return unsent.element();
  }

  @Override
  public OpenBatch take(int maxBytes) {
    OpenBatch batch = new OpenBatch();
    Wait copies = first().copies();
    do {
      String key = first().message().key();
      int groupEnd = Math.min(maxBytes, batch.bytes + MAX_GROUP_BYTES);
      List<OutgoingMessage> group = new ArrayList<>();
      do {
        Waiting next = unsent.remove();
        group.add(next.message());
        batch.messages.add(next);
        batch.bytes += next.bytes();
      } while (key.isEmpty()
          && nextFits(batch, copies, groupEnd)
          && first().message().key().isEmpty());
      batch
          .content
          .groups()
          .add(new NodeCalls.Group(key.isEmpty() ? UUID.randomUUID().toString() : key, group));
    } while (nextFits(batch, copies, maxBytes));
    open.add(batch);
    return batch;
  }

  private boolean nextFits(OpenBatch batch, Wait copies, int maxBytes) {
    return !unsent.isEmpty()
        && batch.size() < MAX_BATCH_ITEMS
        && first().bytes() <= maxBytes - batch.bytes
        && first().copies().query().equals(copies.query());
  }

  @Override
  public List<Ended> removeEnded() {
    List<Ended> ended = new ArrayList<>();
    while (canRemoveOldest()) {
      OpenBatch batch = open.remove();
      for (int i = 0; i < batch.finalReceipts; i++) {
        ended.add(new Result(batch.messages.get(i), batch.receipts.get(i), null));
      }
      Throwable failure = batch.failure;
      if (failure == null) {
        for (int i = batch.size() - 1; i >= batch.finalReceipts; i--) {
          unsent.addFirst(batch.messages.get(i));
        }
      } else {
        // The application's retry must not end up behind a later message that succeeded.
        Throwable notSent =
            failure instanceof PeerException refusal ? refusal.forLaterMessages() : failure;
        batch.fail(batch.finalReceipts, failure, notSent, ended);
        open.forEach(later -> later.fail(0, failure, notSent, ended));
        stopLingering();
        unsent.forEach(each -> ended.add(new Result(each, null, notSent)));
        open.clear();
        unsent.clear();
      }
    }
    ended.forEach(each -> heldBytes -= each.bytes());
    return ended;
  }

  /** A failure waits for the later batches, whose attempts would race the application's retry. */
  private boolean canRemoveOldest() {
    OpenBatch oldest = open.peek();
    return oldest != null
        && oldest.isEnded
        && (oldest.failure == null || open.stream().allMatch(batch -> batch.isEnded));
  }
}
