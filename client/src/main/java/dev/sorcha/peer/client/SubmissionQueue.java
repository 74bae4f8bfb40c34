package dev.sorcha.peer.client;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * The submissions that wait for a request. It is not thread-safe.
 *
 * <p>Requests can overtake each other, so a thread has transactions in only one of them at a time.
 * Each thread has a queue of its own, and threads take turns, so a busy one holds up no other.
 */
final class SubmissionQueue {

  /** Memory for an empty transaction, a guess. */
  private static final int OVERHEAD_BYTES = 256;

  /** In the order of their turns. None is empty. */
  private final Map<Thread, Deque<Waiting>> queues = new LinkedHashMap<>();

  /** The threads that have transactions in an unanswered request. */
  private final Set<Thread> sending = new HashSet<>();

  /** A submission of the thread that creates it. */
  static final class Waiting {
    final byte[] bytes;
    final long deadlineNanos;
    final CompletableFuture<Receipt> answer;
    private final Thread submitter = Thread.currentThread();

    Waiting(byte[] bytes, long deadlineNanos, CompletableFuture<Receipt> answer) {
      this.bytes = bytes;
      this.deadlineNanos = deadlineNanos;
      this.answer = answer;
    }

    int heldBytes() {
      return bytes.length + OVERHEAD_BYTES;
    }

    private int batchBytes() {
      return bytes.length + Integer.BYTES;
    }
  }

  void addLast(Waiting submission) {
    queueOf(submission).addLast(submission);
  }

  /** Puts a submission back in front of its thread's others. */
  void addFirst(Waiting submission) {
    queueOf(submission).addFirst(submission);
  }

  private Deque<Waiting> queueOf(Waiting submission) {
    return queues.computeIfAbsent(submission.submitter, thread -> new ArrayDeque<>(1));
  }

  boolean isEmpty() {
    return queues.isEmpty();
  }

  /**
   * Takes the submissions for one request. A first one above {@code maxBytes} is taken alone. Their
   * threads get no further turn before {@link #answered}.
   */
  List<Waiting> take(int maxCount, int maxBytes) {
    List<Waiting> taken = new ArrayList<>();
    long bytes = 0;
    for (Iterator<Deque<Waiting>> turns = queues.values().iterator(); turns.hasNext(); ) {
      Deque<Waiting> queue = turns.next();
      Thread thread = queue.getFirst().submitter;
      if (sending.contains(thread)) {
        continue;
      }
      while (!queue.isEmpty()
          && taken.size() < maxCount
          && (taken.isEmpty() || bytes + queue.getFirst().batchBytes() <= maxBytes)) {
        bytes += queue.getFirst().batchBytes();
        taken.add(queue.removeFirst());
        sending.add(thread);
      }
      if (queue.isEmpty()) {
        turns.remove();
      } else {
        if (sending.contains(thread)) {
          turns.remove();
          queues.put(thread, queue);
        }
        break;
      }
    }
    return taken;
  }

  /** Lets the threads of a request that has ended send again. */
  void answered(List<Waiting> request) {
    request.forEach(each -> sending.remove(each.submitter));
  }

  /** Removes each thread's oldest submissions for as long as they match, and returns them. */
  List<Waiting> removeWhile(Predicate<Waiting> matches) {
    List<Waiting> removed = new ArrayList<>();
    for (Deque<Waiting> queue : queues.values()) {
      while (!queue.isEmpty() && matches.test(queue.getFirst())) {
        removed.add(queue.removeFirst());
      }
    }
    queues.values().removeIf(Deque::isEmpty);
    return removed;
  }
}
