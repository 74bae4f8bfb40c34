package dev.sorcha.peer.core.history;

import dev.sorcha.peer.core.boundary.CatchUpState;
import dev.sorcha.peer.core.boundary.IdHolds;
import dev.sorcha.peer.core.boundary.LogMemory;
import dev.sorcha.peer.core.boundary.OptionalInstant;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The logs from which this node has begun to fetch old transactions. Each lists, after its backlog,
 * the new transactions that have overtaken it. The store therefore keeps their IDs, even if the
 * backlog displaces them from this node's log.
 */
public final class Backlogs {

  /** A backlog expires when this many times the capacity have overtaken it. */
  private static final int MAX_CAPACITIES = 2;

  /**
   * Logs differ in order, so the time of a backlog trails its read by one to two windows of this
   * fraction of the capacity. During the first one, every ID is kept.
   */
  private static final int WINDOW_PART = 4;

  private static final class Backlog {
    final long after;
    OptionalInstant since;
    OptionalInstant keptSince;
    long overtakers;
    Optional<OptionalInstant> oldestInWindow = Optional.empty();
    long recordsInWindow;

    /**
     * Whether hints have overtaken it. Every ID is then kept, because a hub does not date its
     * pages.
     */
    boolean isHinted;

    Backlog(IdHolds.Backlog state) {
      after = state.after();
      since = state.since();
      keptSince = state.keptSince();
      overtakers = state.overtakers();
    }
  }

  private final LinkedHashMap<PeerId, Backlog> backlogs = new LinkedHashMap<>();
  private final Runnable onChanged;
  private OptionalInstant fetchedAheadAt = OptionalInstant.NONE;

  Backlogs(Runnable onChanged) {
    this.onChanged = onChanged;
  }

  void onStarted(Map<PeerId, IdHolds.Backlog> saved) {
    saved.forEach((log, state) -> backlogs.put(log, new Backlog(state)));
  }

  public Map<PeerId, IdHolds.Backlog> state() {
    Map<PeerId, IdHolds.Backlog> state = new LinkedHashMap<>();
    backlogs.forEach((log, it) ->
        state.put(log, new IdHolds.Backlog(it.after, it.since, it.keptSince, it.overtakers)));
    return state;
  }

  /** A hint has brought a transaction that a log may list after a backlog of any length. */
  public void onFetchedAhead(Instant now) {
    fetchedAheadAt = OptionalInstant.of(now);
  }

  /**
   * A log that was last read to its end at this time has further pages. If a hint has brought a
   * transaction since, they are a backlog that it has overtaken, however young they are.
   */
  public void onBehind(
      PeerId log, OptionalInstant readUntil, OptionalInstant oldAt, LogMemory memory) {
    if (fetchedAheadAt.isPresent() && !readUntil.isAfter(fetchedAheadAt)) {
      begin(log, oldAt, memory);
      Optional.ofNullable(backlogs.get(log)).ifPresent(it -> it.isHinted = true);
    }
  }

  /** A log has listed old transactions of this date that this node lacks. */
  public void begin(PeerId log, OptionalInstant oldAt, LogMemory memory) {
    if (!backlogs.containsKey(log) && backlogs.size() < CatchUpState.MAX_ROWS) {
      var begun = new IdHolds.Backlog(memory.forgottenThrough(), oldAt, OptionalInstant.NONE, 0);
      backlogs.put(log, new Backlog(begun));
      onChanged.run();
    }
  }

  /** A page of a log is complete. */
  public void onPage(
      PeerId log, OptionalInstant oldAt, int records, boolean lackedOld, LogMemory memory) {
    if (lackedOld) {
      begin(log, oldAt, memory);
    }
    Backlog backlog = backlogs.get(log);
    if (backlog == null || records == 0) {
      return;
    }
    backlog.since = backlog.since.earlier(oldAt);
    backlog.keptSince = backlog.keptSince.earlier(oldAt);
    OptionalInstant oldest = oldAt.earlier(backlog.oldestInWindow.orElse(oldAt));
    backlog.oldestInWindow = Optional.of(oldest);
    backlog.recordsInWindow += records;
    if (backlog.recordsInWindow > memory.capacity() / WINDOW_PART) {
      backlog.since = oldest;
      backlog.keptSince = backlog.isHinted ? backlog.keptSince : backlog.since;
      backlog.oldestInWindow = Optional.empty();
      backlog.recordsInWindow = 0;
    }
  }

  /** Moves the limit of a request back, so that an interrupted backlog continues where it was. */
  public OptionalInstant widen(PeerId log, OptionalInstant limit) {
    Backlog backlog = backlogs.get(log);
    return backlog == null ? limit : limit.earlier(backlog.since);
  }

  /** New transactions were stored. */
  public void onOvertaken(long count, long capacity) {
    backlogs.values().forEach(backlog -> backlog.overtakers += count);
    if (backlogs.values().removeIf(it -> it.overtakers / MAX_CAPACITIES >= capacity)) {
      onChanged.run();
    }
  }

  /**
   * The cursor in a log has passed its backlog. If that fills this node's memory, the hold lasts
   * until the overtakers are no longer recent: any new neighbour could list them until then.
   */
  public void onPassed(PeerId log, LogMemory memory) {
    Backlog backlog = backlogs.get(log);
    if (backlog == null) {
      return;
    }
    // The recent end of the backlog counts too, and makes up two fifths of the capacity.
    if (backlog.overtakers >= memory.capacity()
        || memory.horizon().filter(it -> fills(backlog, it)).isEmpty()) {
      end(log);
    }
  }

  private static boolean fills(Backlog backlog, LogMemory.Horizon horizon) {
    return horizon.firstSeen().isBefore(horizon.stored())
        && backlog.since.isBefore(horizon.stored());
  }

  void onKeyChanged(PeerId earlier, PeerId present) {
    if (backlogs.containsKey(earlier) && !backlogs.containsKey(present)) {
      backlogs.put(present, backlogs.remove(earlier));
      onChanged.run();
    }
  }

  public void end(PeerId log) {
    if (backlogs.remove(log) != null) {
      onChanged.run();
    }
  }
}
