package dev.sorcha.peer.base.worker;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;

/**
 * A thread that gives its workers time slices in turn.
 *
 * <p>A node has one thread for its core and one for its store, so neither waits for another node.
 * Nodes that share a process share threads, too: if every node had its own, waking them for each
 * transaction would cost more than their work.
 */
public final class WorkerThread implements WorkerRunner {

  /** Longest sleep. The value is arbitrary: a worker that needs a time slice wakes the thread. */
  private static final long MAX_NANOS = Duration.ofMinutes(1).toNanos();

  private final List<Turns> workers = new CopyOnWriteArrayList<>();
  private final boolean isShared;
  private final Thread thread;
  private volatile boolean asleep;

  /** Index of the next worker to check, and the pause that all workers before it allow. */
  private int at;

  private long pause = MAX_NANOS;

  private WorkerThread(String name, boolean isDaemon, boolean isShared) {
    this.isShared = isShared;
    this.thread = Thread.ofPlatform().name(name).daemon(isDaemon).unstarted(this::run);
  }

  /**
   * A thread for one worker; it ends with that worker.
   *
   * @param isDaemon whether the process may end without it
   */
  public static WorkerThread own(String name, boolean isDaemon) {
    return new WorkerThread(name, isDaemon, false);
  }

  /** A thread for any number of workers; it runs until the process ends. */
  static WorkerThread shared(String name) {
    WorkerThread made = new WorkerThread(name, true, true);
    made.thread.start();
    return made;
  }

  @Override
  public void begin(Turns turns, Worker worker) {
    turns.begin(worker, this);
    workers.add(turns);
    if (isShared) {
      wake();
    } else {
      thread.start();
    }
  }

  void wake() {
    if (asleep) {
      asleep = false;
      LockSupport.unpark(thread);
    }
  }

  private void run() {
    try {
      while (isShared || !workers.isEmpty()) {
        next();
      }
    } finally {
      // Workers are left here only if one has thrown.
      workers.forEach(Turns::end);
    }
  }

  /**
   * Checks one worker and runs its time slice if that is due. Sleeps after the last worker if none
   * is due.
   *
   * <p>Rationale for a method without a loop: with a profile from an AOT cache, HotSpot 25 compiled
   * a loop around the slices, with all that they call, twice a second for minutes.
   */
  private void next() {
    if (at >= workers.size()) {
      sleep(pause);
      pause = MAX_NANOS;
      at = 0;
      return;
    }
    Turns turns = workers.get(at++);
    long wait = turns.untilNext();
    if (wait > 0) {
      pause = Math.min(pause, wait);
    } else {
      // The slice took time, and another worker may have been woken: check all again.
      pause = 0;
      if (turns.runSlice()) {
        workers.remove(turns);
        at--;
      }
    }
  }

  private void sleep(long nanos) {
    if (nanos == 0) {
      return;
    }
    asleep = true;
    // Checked again: a thread that requested a slice a moment ago saw this one awake.
    if (!isWanted()) {
      LockSupport.parkNanos(this, nanos);
      // Clears the interrupt flag, which would end every further sleep at once. Interrupts do not
      // stop workers.
      Thread.interrupted();
    }
    asleep = false;
  }

  private boolean isWanted() {
    for (Turns turns : workers) {
      if (turns.isWanted()) {
        return true;
      }
    }
    return false;
  }
}
