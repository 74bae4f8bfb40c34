package dev.sorcha.peer.net.faults;

import java.util.Comparator;
import java.util.PriorityQueue;

/** A clock that only tests advance. */
final class ManualTimer implements DelayLine.Timer {

  private final PriorityQueue<Due> waiting =
      new PriorityQueue<>(Comparator.comparingLong(Due::nanos));
  private long now = 1;

  private record Due(long nanos, Runnable task) {}

  @Override
  public long nanoTime() {
    return now;
  }

  @Override
  public void after(long nanos, Runnable task) {
    waiting.add(new Due(now + nanos, task));
  }

  /** Runs all timers that are due until then, in order. */
  void advanceMillis(double millis) {
    long until = now + (long) (millis * 1e6);
    while (!waiting.isEmpty() && waiting.peek().nanos() <= until) {
      Due next = waiting.remove();
      now = next.nanos();
      next.task().run();
    }
    now = until;
  }
}
