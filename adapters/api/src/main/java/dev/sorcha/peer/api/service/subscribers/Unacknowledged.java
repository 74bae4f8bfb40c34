package dev.sorcha.peer.api.service.subscribers;

import dev.sorcha.peer.api.service.reading.Window;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/** The rows that a stream has sent within its {@link Window}. Not thread-safe. */
final class Unacknowledged {

  private static final long RECENT_NANOS = Duration.ofSeconds(1).toNanos();

  private record Acknowledgement(long atNanos, int rows) {}

  private final Window window;

  /** Ascending. */
  private final Deque<Long> sequences = new ArrayDeque<>();

  private final Deque<Acknowledgement> recent = new ArrayDeque<>();
  private int recentRows;

  Unacknowledged(Window window) {
    this.window = window;
  }

  int size() {
    return sequences.size();
  }

  /** Returns the number of rows that may be sent, which is negative after the window has shrunk. */
  int room(long nowNanos) {
    forgetOld(nowNanos);
    return Math.min(Window.MAX, window.size() + recentRows) - sequences.size();
  }

  void onSent(long sequence) {
    sequences.addLast(sequence);
  }

  void onAcknowledged(long through, long nowNanos) {
    int before = sequences.size();
    while (!sequences.isEmpty() && sequences.getFirst() <= through) {
      sequences.removeFirst();
    }
    forgetOld(nowNanos);
    if (window.grows() && sequences.size() < before) {
      recent.addLast(new Acknowledgement(nowNanos, before - sequences.size()));
      recentRows += before - sequences.size();
    }
  }

  private void forgetOld(long nowNanos) {
    while (!recent.isEmpty() && nowNanos - recent.getFirst().atNanos() > RECENT_NANOS) {
      recentRows -= recent.removeFirst().rows();
    }
  }
}
