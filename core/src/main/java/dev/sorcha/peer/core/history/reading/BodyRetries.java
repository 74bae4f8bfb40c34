package dev.sorcha.peer.core.history.reading;

import dev.sorcha.peer.core.boundary.CatchUpState.Unserved;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.OptionalInstant;
import dev.sorcha.peer.core.history.HistoryConfig;
import dev.sorcha.peer.core.history.HistoryState;
import dev.sorcha.peer.core.history.losses.UnservedBodies;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;

/**
 * Asks one neighbour again for its {@link UnservedBodies}, at the end of a read of its log. A
 * neighbour calls for a read when it has repaired a record, so a quiet link needs no polling.
 */
final class BodyRetries {

  /** This keeps the requests for bodies that never return near 300 bytes a second. */
  private static final Duration PAUSE_PER_BODY = Duration.ofMillis(100);

  private final PeerId log;
  private final HistoryConfig config;
  private final HistoryState state;

  /** The pages that the present read has yet to ask for. */
  private final ArrayDeque<Unserved> queue = new ArrayDeque<>();

  private OptionalInstant pausedUntil = OptionalInstant.NONE;

  /** Whether a read has begun during the pause, perhaps because of a repair. */
  private boolean isPostponed;

  BodyRetries(PeerId log, HistoryConfig config, HistoryState state) {
    this.log = log;
    this.config = config;
    this.state = state;
  }

  /** Notes the bodies of a complete page that the neighbour has not served. */
  void onPage(ReadPage page) {
    if (!page.unserved().isEmpty()) {
      state
          .unserved()
          .add(
              new Unserved(
                  log,
                  page.after(),
                  page.unserved(),
                  page.unservedFirstSeen(),
                  page.arrivedAt(),
                  state.memory().end()));
    }
  }

  void onReadBegun(Instant now) {
    List<Unserved> pages = askable(now);
    queue.clear();
    isPostponed = !pages.isEmpty() && pausedUntil.isAfter(now);
    if (!pages.isEmpty() && !isPostponed) {
      queue.addAll(pages);
      // If a retry makes this read fail, the next one must be able to end without it.
      pausedUntil =
          OptionalInstant.of(
              now.plus(config.retryDelay().multipliedBy(2))
                  .plus(PAUSE_PER_BODY.multipliedBy(UnservedBodies.countBodies(pages))));
    }
  }

  /** The pages that this node may ask the log for again. Those that have expired are dropped. */
  List<Unserved> askable(Instant now) {
    OptionalInstant listedBefore =
        config.wantsFullHistory()
            ? OptionalInstant.NONE
            : OptionalInstant.of(now.minus(config.recent()));
    state.unserved().expire(listedBefore, state.memory(), state.searches().keptAfter());
    List<PeerId> keys = state.cursors().keysOf(log).toList();
    return state.unserved().all().stream().filter(it -> keys.contains(it.log())).toList();
  }

  boolean needsRead(Instant now) {
    return isPostponed && !pausedUntil.isAfter(now);
  }

  /** Gives a read that has reached the end of the log the next page, if one is left. */
  void extend(LogRead read, Instant now, Effects out) {
    while (read.isFinished() && !queue.isEmpty()) {
      Unserved page = queue.remove();
      if (askable(now).contains(page)) {
        read.retry(page, now, out);
      }
    }
  }
}
