package dev.sorcha.peer.core.outbox;

import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.ReplyTo;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.boundary.Timer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * Callers that wait until the outbox is empty. After the first of them the node accepts no
 * submissions.
 */
final class Drain {

  /** Largest number of remaining entries in an answer: a page of the local API. */
  static final int ROWS = 200;

  /** Callers that can wait at a time; further ones are answered at once. A guess. */
  private static final int MAX_CALLERS = 16;

  private record Caller(ReplyTo<Report.Waiting> replyTo, Instant until) {}

  private final List<Caller> callers = new ArrayList<>();
  private boolean begun;

  boolean isBegun() {
    return begun;
  }

  boolean isAwaited() {
    return !callers.isEmpty();
  }

  void ask(ReplyTo<Report.Waiting> replyTo, Duration timeout, Instant now, Effects out) {
    begun = true;
    boolean full = callers.size() == MAX_CALLERS;
    callers.add(new Caller(replyTo, full ? now : now.plus(timeout)));
    out.schedule(full ? Duration.ZERO : timeout, new Timer.DrainExpired());
  }

  /** Answers the callers whose time is over. Returns whether there were any. */
  boolean expire(Report.Waiting left, Instant now, Effects out) {
    return callers.removeIf(caller -> {
      boolean over = !caller.until().isAfter(now);
      if (over) {
        out.tell(caller.replyTo(), left);
      }
      return over;
    });
  }

  /** Answers all callers. */
  void end(Report.Waiting nothing, Effects out) {
    callers.forEach(caller -> out.tell(caller.replyTo(), nothing));
    callers.clear();
  }
}
