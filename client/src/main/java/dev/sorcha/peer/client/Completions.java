package dev.sorcha.peer.client;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;

/**
 * Completes the futures of a batch, which runs the application's callbacks. One thread does that in
 * order. A callback may wait for a later future of its batch, so another thread takes over the rest
 * when one blocks.
 */
final class Completions {

  private static final long TICK_MILLIS = 10;

  /** A shorter wait, such as one for a busy lock, does not cost the order. */
  private static final int MAX_BLOCKED_TICKS = 10;

  /** A thread that polls or reads from a socket does not look blocked. */
  private static final int MAX_RUNNING_TICKS = 500;

  /** Each of these callbacks keeps a thread. The limit allows for a whole batch. */
  private static final int MAX_OVERTAKEN = 1_024;

  private record Batch(int size, IntConsumer completer, Runnable onLast, AtomicInteger next) {}

  /** A thread that works on a batch. The lock guards the fields that only the ticks use. */
  private static final class Worker {
    final Thread thread = Thread.currentThread();
    final Batch batch;
    volatile boolean isOvertaken;
    int seenNext = -1;
    int ticks;
    int blockedTicks;

    Worker(Batch batch) {
      this.batch = batch;
    }

    boolean holdsUpOthers() {
      return !isOvertaken && batch.next().get() < batch.size();
    }

    /** Counts a tick, and returns whether the current callback has had too many. */
    boolean tick(int maxBlockedTicks) {
      int next = batch.next().get();
      ticks = next == seenNext ? ticks + 1 : 0;
      blockedTicks = ticks > 0 && thread.getState() != Thread.State.RUNNABLE ? blockedTicks + 1 : 0;
      seenNext = next;
      return blockedTicks >= maxBlockedTicks || ticks >= MAX_RUNNING_TICKS;
    }
  }

  private final Retrier retrier;
  private final Set<Worker> workers = new HashSet<>();
  private boolean isTicking;

  Completions(Retrier retrier) {
    this.retrier = retrier;
  }

  /**
   * Completes the futures of some items, beginning on this thread. Call it without a lock.
   *
   * @param onLast runs just before the last one is completed, so no callback can hold it up
   */
  <T> void complete(List<T> items, java.util.function.Consumer<T> completer, Runnable onLast) {
    if (!items.isEmpty()) {
      work(
          new Batch(
              items.size(),
              index -> completer.accept(items.get(index)),
              onLast,
              new AtomicInteger()));
    }
  }

  private void work(Batch batch) {
    Worker worker = new Worker(batch);
    add(worker);
    try {
      while (!worker.isOvertaken) {
        int index = batch.next().getAndIncrement();
        if (index >= batch.size()) {
          return;
        }
        if (index == batch.size() - 1) {
          batch.onLast().run();
        }
        batch.completer().accept(index);
      }
    } finally {
      remove(worker);
    }
  }

  private synchronized void add(Worker worker) {
    workers.add(worker);
    if (!isTicking && worker.batch.size() > 1) {
      isTicking = true;
      retrier.later(TICK_MILLIS, this::tick);
    }
  }

  private synchronized void remove(Worker worker) {
    workers.remove(worker);
    notifyAll();
  }

  private synchronized void tick() {
    long overtaken = workers.stream().filter(worker -> worker.isOvertaken).count();
    for (Worker worker : workers) {
      // If every callback of a batch waits, the full delay for each would add up to minutes.
      if (worker.holdsUpOthers()
          && worker.tick(hasOvertaken(worker) ? 1 : MAX_BLOCKED_TICKS)
          && overtaken < MAX_OVERTAKEN) {
        overtaken++;
        worker.isOvertaken = true;
        retrier.threads().execute(() -> work(worker.batch));
      }
    }
    isTicking = workers.stream().anyMatch(Worker::holdsUpOthers);
    if (isTicking) {
      retrier.later(TICK_MILLIS, this::tick);
    }
  }

  /** Whether an earlier callback of this worker's batch is still blocked. */
  @SuppressWarnings("ReferenceEquality") // Batches are compared by identity.
  private synchronized boolean hasOvertaken(Worker worker) {
    return workers.stream().anyMatch(other -> other.isOvertaken && other.batch == worker.batch);
  }

  /** Whether the caller is one of the application's callbacks. */
  synchronized boolean isInCallback() {
    return workers.stream().anyMatch(Completions::isCaller);
  }

  /** Waits for the running callbacks, except for the one that calls this. */
  synchronized void awaitOthers(long deadlineNanos) throws InterruptedException {
    for (long left = deadlineNanos - System.nanoTime();
        left > 0 && !workers.stream().allMatch(Completions::isCaller);
        left = deadlineNanos - System.nanoTime()) {
      TimeUnit.NANOSECONDS.timedWait(this, left);
    }
  }

  private static boolean isCaller(Worker worker) {
    return worker.thread.equals(Thread.currentThread());
  }
}
