package dev.sorcha.peer.node.lifetime;

import dev.sorcha.peer.base.worker.SteppedWorker;
import dev.sorcha.peer.base.worker.Worker;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Virtual time. It runs the events and the workers of all nodes in the test's thread. */
final class Simulation {
  /** In the past, because a restore takes its first sequence from the real clock. */
  static final Instant EPOCH = Instant.parse("2025-06-01T00:00:00Z");

  /** Every time slice takes this long, so that time passes even while a worker is busy. */
  private static final long SLICE_NANOS = 50_000;

  private final PriorityQueue<Event> events =
      new PriorityQueue<>(Comparator.comparingLong(Event::due).thenComparingLong(Event::number));
  private final List<Scheduled> workers = new ArrayList<>();
  private final RandomGenerator random;
  private long now;
  private long numbers;

  private record Event(long due, long number, Runnable action) {}

  private static final class Scheduled {
    final SteppedWorker worker;
    final long maxDelayNanos;
    final Runnable afterSlice;
    long due = Long.MAX_VALUE;

    /** A worker that waits lets the simulation run on, but like a thread gets no second slice. */
    boolean isInSlice;

    boolean isWoken;

    Scheduled(SteppedWorker worker, long maxDelayNanos, Runnable afterSlice) {
      this.afterSlice = afterSlice;
      this.worker = worker;
      this.maxDelayNanos = maxDelayNanos;
    }
  }

  Simulation(RandomGenerator random) {
    this.random = random;
  }

  long nanos() {
    return now;
  }

  /** The time that has passed since a moment of this simulation. */
  Duration since(long nanos) {
    return Duration.ofNanos(now - nanos);
  }

  void after(Duration delay, Runnable action) {
    at(now + delay.toNanos(), action);
  }

  void at(long nanos, Runnable action) {
    events.add(new Event(nanos, numbers++, action));
  }

  /** Adds a worker, which gets each requested time slice after a random delay up to a limit. */
  void add(SteppedWorker worker, Duration maxDelay) {
    add(worker, maxDelay, () -> {});
  }

  void add(SteppedWorker worker, Duration maxDelay, Runnable afterSlice) {
    workers.add(new Scheduled(worker, maxDelay.toNanos(), afterSlice));
  }

  void remove(SteppedWorker worker) {
    workers.removeIf(it -> it.worker == worker);
  }

  /** Gives a worker a time slice out of turn. */
  void stepNow(SteppedWorker worker) {
    workers.stream().filter(it -> it.worker == worker).findFirst().ifPresent(this::step);
  }

  /** Moves the clock while all machines are suspended. */
  void skip(Duration time) {
    now += time.toNanos();
  }

  void run(Duration time) {
    runUntil(() -> false, time);
  }

  /** Runs until a condition holds, or for the given time at most. */
  void runUntil(BooleanSupplier condition, Duration time) {
    long end = now + time.toNanos();
    while (!condition.getAsBoolean()) {
      Scheduled worker = nextWorker();
      long workerDue = worker == null ? Long.MAX_VALUE : worker.due;
      long eventDue = events.isEmpty() ? Long.MAX_VALUE : events.element().due();
      now = Math.max(now, Math.min(end, Math.min(workerDue, eventDue)));
      if (eventDue <= now) {
        events.remove().action().run();
      } else if (worker != null && workerDue <= now) {
        step(worker);
      } else {
        return;
      }
    }
  }

  private @Nullable Scheduled nextWorker() {
    Scheduled next = null;
    for (Scheduled each : workers) {
      if (each.isInSlice) {
        continue;
      }
      if (!each.isWoken && each.worker.isWanted()) {
        each.isWoken = true;
        each.due = Math.min(each.due, now + SLICE_NANOS + random.nextLong(each.maxDelayNanos));
      }
      next = next == null || each.due < next.due ? each : next;
    }
    return next;
  }

  private void step(Scheduled scheduled) {
    scheduled.isWoken = false;
    scheduled.isInSlice = true;
    long pause;
    try {
      pause = scheduled.worker.step();
    } finally {
      scheduled.isInSlice = false;
    }
    scheduled.afterSlice.run();
    if (pause == Worker.OVER) {
      workers.remove(scheduled);
    } else {
      scheduled.due = now + Math.max(SLICE_NANOS, pause);
    }
  }
}
