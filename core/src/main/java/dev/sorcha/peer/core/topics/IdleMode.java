package dev.sorcha.peer.core.topics;

import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.Timer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Notices that a leaf has nothing to do. Its timers that repeat every second then wait for the next
 * check of its links, or for an input that is not routine. A full member is never idle, because it
 * compares transactions and summaries with its peers all the time.
 *
 * <p>Invariant: timers are deferred only while the leaf is idle, and none is dropped.
 */
public final class IdleMode {

  /** The time in which the consequences of an input have normally played out. A guess. */
  private static final Duration DELAY = Duration.ofSeconds(20);

  private final boolean isLeaf;

  /** At most one of each kind, because each is set again only when it has run. */
  private final List<Timer> deferred = new ArrayList<>();

  private Optional<Instant> activeAt = Optional.empty();
  private boolean isIdle;

  public IdleMode(boolean isLeaf) {
    this.isLeaf = isLeaf;
  }

  public boolean isIdle() {
    return isIdle;
  }

  /** Must follow every step. */
  public void onStepped(Input input, Instant now, Effects out) {
    if (isLeaf && !isRoutine(input)) {
      activeAt = Optional.of(now);
      isIdle = false;
      deferred.forEach(timer -> out.schedule(Duration.ZERO, timer));
      deferred.clear();
    } else if (isIdle && input instanceof Input.TimerFired) {
      deferred.addAll(out.unschedule(IdleMode::isDeferrable));
    }
  }

  /** Returns the timers that run together with this check of the links. */
  public List<Timer> onLinksDue(Instant now) {
    isIdle = activeAt.filter(now.minus(DELAY)::isAfter).isPresent();
    List<Timer> due = List.copyOf(deferred);
    deferred.clear();
    return due;
  }

  private static boolean isDeferrable(Timer timer) {
    return timer instanceof Timer.HistoryDue || timer instanceof Timer.SummariesDue;
  }

  /** Any input that is not listed here counts as work. */
  private static boolean isRoutine(Input input) {
    return input instanceof Input.BatchEnded
        || input instanceof Input.TimerFired
        || input instanceof Input.BytesRead
        || input instanceof Input.NodeAsked
        || input instanceof Input.AddressAsked
        || input instanceof Input.LookedUp
        || input instanceof Input.SummariesAsked
        || input instanceof Input.SummaryMade
        || input instanceof Input.CatchUpSaved
        || (input instanceof Input.FrameArrived arrived && isRoutine(arrived.frame()));
  }

  private static boolean isRoutine(Frame frame) {
    return frame instanceof Frame.Ping
        || frame instanceof Frame.Pong
        || frame instanceof Frame.Peers
        || frame instanceof Frame.Members.Digest
        || (frame instanceof Frame.History.Page page
            && page.old().isEmpty()
            && page.recent().isEmpty());
  }
}
