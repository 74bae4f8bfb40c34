package dev.sorcha.peer.core.outbox;

import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.boundary.Usage;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Callers that wait until enough nodes have their submissions on disk. Each gets one answer: with
 * the copy that completes them, when there will be no further one, or when its time is over.
 */
public final class CopyCallers {

  /** Callers at a time; further ones are answered at once. As many as questions may wait. */
  static final int MAX = 16_384;

  /** The callers that an application can have although others have reached {@link #MAX}. */
  static final int SHARE = 512;

  private static final int MAX_WITH_SHARES = MAX + 4 * SHARE;

  /** A caller that waits for the copies of one or more submissions. */
  interface Caller {

    /**
     * Returns a submission that lacks copies and may still get them, or null if there is none.
     *
     * @param skipCurrent whether the one that was returned last gets no further copies
     */
    @Nullable TxId awaited(boolean skipCurrent);

    /** Tells the caller the copies that are known. */
    void answer(Effects out);
  }

  private record Waiting(Caller caller, String application, Instant until) {}

  /** Each caller is listed under the one submission that it waits for at present. */
  private final LinkedHashMap<TxId, List<Waiting>> callers = new LinkedHashMap<>();

  /** The number of callers of each application that has any. */
  private final TreeMap<String, Integer> counts = new TreeMap<>();

  private int size;
  private Instant dueAt = Instant.MAX;

  /** Used and maximum entries for callers. */
  public Usage usage() {
    return new Usage(Usage.Resource.COPY_CALLERS, size, MAX);
  }

  void add(Caller caller, String application, Duration timeout, Instant now, Effects out) {
    TxId awaited = caller.awaited(false);
    if (awaited == null || !hasRoom(application) || !timeout.isPositive()) {
      caller.answer(out);
      return;
    }
    Instant until = now.plus(timeout);
    list(awaited, new Waiting(caller, application, until));
    size++;
    counts.merge(application, 1, Integer::sum);
    arm(until, now, out);
  }

  private boolean hasRoom(String application) {
    return size < MAX || (size < MAX_WITH_SHARES && counts.getOrDefault(application, 0) < SHARE);
  }

  private void list(TxId id, Waiting waiting) {
    callers.computeIfAbsent(id, _ -> new ArrayList<>(1)).add(waiting);
  }

  private void arm(Instant until, Instant now, Effects out) {
    if (until.isBefore(dueAt)) {
      dueAt = until;
      out.schedule(Duration.between(now, until), new Timer.CopiesExpired());
    }
  }

  /** Whether a caller waits for this submission at present. */
  boolean isAwaited(TxId id) {
    return callers.containsKey(id);
  }

  /** There is a further copy, or fewer are needed: answers the callers for which it is enough. */
  void onCopied(TxId id, Effects out) {
    review(id, false, out);
  }

  /** A submission gets no further copies. */
  void onEnded(TxId id, Effects out) {
    review(id, true, out);
  }

  private void review(TxId id, boolean hasEnded, Effects out) {
    List<Waiting> listed = callers.remove(id);
    if (listed == null) {
      return;
    }
    for (Waiting waiting : listed) {
      TxId next = waiting.caller().awaited(hasEnded);
      if (next == null) {
        answer(waiting, out);
      } else {
        list(next, waiting);
      }
    }
  }

  /** Answers the callers whose time is over. */
  public void expire(Instant now, Effects out) {
    if (now.isBefore(dueAt)) {
      return;
    }
    dueAt = Instant.MAX;
    callers
        .values()
        .removeIf(waiting -> {
          waiting.removeIf(it -> !it.until().isAfter(now) && answer(it, out));
          return waiting.isEmpty();
        });
    callers.values().stream()
        .flatMap(List::stream)
        .map(Waiting::until)
        .min(Instant::compareTo)
        .ifPresent(next -> arm(next, now, out));
  }

  private boolean answer(Waiting waiting, Effects out) {
    size--;
    counts.computeIfPresent(waiting.application(), (_, count) -> count == 1 ? null : count - 1);
    waiting.caller().answer(out);
    return true;
  }
}
