package dev.sorcha.peer.core.history;

import dev.sorcha.peer.core.boundary.CatchUpState;
import dev.sorcha.peer.core.boundary.CatchUpState.Cursor;
import dev.sorcha.peer.core.boundary.CatchUpState.HistoryRead;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.IdHolds;
import dev.sorcha.peer.core.boundary.LogMemory;
import dev.sorcha.peer.core.boundary.LogPosition;
import dev.sorcha.peer.core.boundary.Loss;
import dev.sorcha.peer.core.boundary.OptionalInstant;
import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.history.losses.LossSearches;
import dev.sorcha.peer.core.history.losses.RecordedLosses;
import dev.sorcha.peer.core.history.losses.UnservedBodies;
import dev.sorcha.peer.core.model.Check;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Holds the parts of the {@link CatchUpState}, and saves them together. Peers hear only of the
 * saved state, so that no cursor that they rely on is ahead of this node's flushed log. After a
 * crash, a leaf may still read a little again.
 */
public final class HistoryState {

  private static final int MAX_OWN_ENDS = 1_000;

  private final HistoryConfig config;
  private final Cursors cursors;
  private final Completeness times = new Completeness(this::onChanged);
  private final ReaderHolds holds = new ReaderHolds(this);
  private final HubPositions hubs = new HubPositions(this::onChanged);
  private final Backlogs backlogs = new Backlogs(this::onChanged);
  private final LossSearches searches = new LossSearches(this::onChanged);
  private final UnservedBodies unserved =
      new UnservedBodies(this::onChanged, id -> losses().onArrived(id));
  private final RecordedLosses losses =
      new RecordedLosses(this::onChanged, searches, unserved, () -> memory().end());

  /** See {@link IdHolds#releasedThrough}. */
  private long releasedThrough;

  /** What the store has measured at the last save. */
  private LogMemory memory = LogMemory.EMPTY;

  private HistoryRead historyRead = HistoryRead.NONE;

  private CatchUpState saved = CatchUpState.NONE;
  private Optional<CatchUpState> saving = Optional.empty();
  private OptionalInstant nextSave = OptionalInstant.NONE;
  private boolean isDirty;

  /** Whether a change must not wait for the next regular save. Implies {@code isDirty}. */
  private boolean isUrgent;

  // These two go to the store with the next save.
  private boolean hasFetchedOld;
  private boolean holdsIds;

  /**
   * Where this node's log ended at recent saves. It is empty while {@code hasFetchedOld}, because a
   * backlog puts older transactions behind those positions.
   */
  private final TreeMap<Instant, Long> ownEnds = new TreeMap<>();

  public HistoryState(
      PeerId self, HistoryConfig config, Function<PeerId, List<PeerId>> earlierKeys) {
    this.config = config;
    this.cursors = new Cursors(self, config, earlierKeys, this);
  }

  /** Restores the state after a start. */
  public void onStarted(StoredState.History stored, Instant now) {
    saved = stored.catchUp().orElseGet(() -> CatchUpState.initial(now));
    memory = stored.memory();
    historyRead = config.wantsFullHistory() ? saved.historyRead() : HistoryRead.NONE;
    cursors.onStarted(saved);
    holds.onStarted(saved);
    hubs.onStarted(saved.hubs());
    backlogs.onStarted(saved.idHolds().backlogs());
    searches.onStarted(saved.idHolds().searches(), now);
    releasedThrough = saved.idHolds().releasedThrough();
    saved.unserved().forEach(unserved::add);
    losses.onStarted(saved.losses());
    times.onStarted(saved, now);
    if (times.completeUntil().isAfter(now)) {
      OptionalInstant latest = times.onClockSetBack(now);
      hubs.limitTimesTo(latest);
      cursors.limitTimesTo(latest);
      isDirty = true;
    }
  }

  public Cursors cursors() {
    return cursors;
  }

  public Completeness times() {
    return times;
  }

  public ReaderHolds holds() {
    return holds;
  }

  public HubPositions hubs() {
    return hubs;
  }

  public Backlogs backlogs() {
    return backlogs;
  }

  public LossSearches searches() {
    return searches;
  }

  public UnservedBodies unserved() {
    return unserved;
  }

  public RecordedLosses losses() {
    return losses;
  }

  public LogMemory memory() {
    return memory;
  }

  public IdHolds idHolds() {
    return new IdHolds(searches.state(), backlogs.state(), releasedThrough);
  }

  public CatchUpState saved() {
    return saved;
  }

  public HistoryRead historyRead() {
    return historyRead;
  }

  /** Whether this node wants every transaction that the network has ever had, and has got it. */
  public boolean hasFullHistory() {
    return hasHadFullHistory()
        && memory.pruned() != LogMemory.Pruned.BODIES
        && losses.all().isEmpty()
        && unserved.outstanding().isEmpty();
  }

  /** The same apart from what it knows to be missing. */
  public boolean hasHadFullHistory() {
    return switch (historyRead) {
      case NONE, RESTORED -> false;
      case CAUGHT_UP ->
          memory.pruned() != LogMemory.Pruned.IDS
              // What a leaf has passed over is usually in the topics of others.
              && (hubs.isLeaf()
                  || !(times.completeSince().isPresent() || cursors.hasPassedOverAny()));
      case WHOLE_LOG -> true;
    };
  }

  /** The saved position in a peer's log, or none. */
  public LogPosition savedAt(PeerId peer) {
    Cursor cursor = saved.cursors().get(peer);
    return cursor != null && hubs.isCoveredBy(saved.hubs(), peer)
        ? cursor.position()
        : LogPosition.NONE;
  }

  long ownEndAt(Instant time) {
    Map.Entry<Instant, Long> end = ownEnds.ceilingEntry(time);
    return end == null ? memory.end() : end.getValue();
  }

  // Changes.

  private void onChanged() {
    isDirty = true;
  }

  void saveIf(boolean hasChanged) {
    isDirty |= hasChanged;
  }

  /** A member is removed. Its cursor stays as evidence, for this node and those that return. */
  public void remove(PeerId peer) {
    cursors.onRemoved(peer);
    holds.release(peer);
    // Other neighbours may still list the IDs that its backlog has displaced.
    backlogs.onPassed(peer, memory);
  }

  public void onHistoryRead(HistoryRead reached) {
    if (reached.compareTo(historyRead) > 0) {
      historyRead = reached;
      isDirty = true;
    }
  }

  /** This node has everything that a neighbour had at a time. */
  public void onComplete(Instant time) {
    times.onComplete(time, saved.completeUntil());
  }

  /**
   * Counts stored transactions.
   *
   * @param recent those that were new to the network
   */
  public void onStored(long recent, long old) {
    searches.onStored(recent + old, memory.capacity());
    backlogs.onOvertaken(recent, memory.capacity());
  }

  public void releaseIdsThrough(long position) {
    releasedThrough = position;
    isDirty = true;
  }

  /** The log has grown so much that {@link #memory} must be measured again at once. */
  public void onLogGrown() {
    isDirty = true;
    nextSave = OptionalInstant.NONE;
  }

  /**
   * A log has shown that this node may have missed transactions. A new search asks as far back as
   * this node remembers now, and what it fetches would displace those IDs before the next save.
   */
  public void onShortfall(Instant now) {
    isUrgent |= searches.isEmpty();
    searches.onShortfall(memory, times.completeUntil(), now);
  }

  /** A loss was recorded and reported, and a restart must not take its warning away. */
  public void onLossReported() {
    isUrgent = true;
  }

  /** Saves at once after a new search or loss. */
  public void saveIfUrgent(Instant now, Effects out) {
    if (isUrgent) {
      nextSave = OptionalInstant.NONE;
      save(now, out);
    }
  }

  /** An old transaction was stored, which reconciliation must not offer after a restart. */
  public void onFetchedOld() {
    hasFetchedOld = true;
    ownEnds.clear();
  }

  /**
   * Makes the store keep more IDs than this node asks for. Logs differ in order and in length, so a
   * read may yet list what a backlog would displace. And in a large open network, no cursor passes
   * over what a neighbour has stored much later than this node.
   */
  public void holdIds() {
    holdsIds = true;
  }

  /** Saves the changes, if there are any and it is time. */
  public void save(Instant now, Effects out) {
    // Only a save shows whether an archive has got its pruned bodies back.
    isDirty |= memory.pruned() == LogMemory.Pruned.BODIES;
    if (isDirty && saving.isEmpty() && !nextSave.isAfter(now)) {
      CatchUpState state =
          new CatchUpState(
              cursors.own,
              cursors.vouched,
              cursors.copiedThrough,
              holds.readers(),
              holds.leaves(),
              losses.all(),
              times.firstStartTime(),
              times.completeSince(),
              times.completeUntil(),
              times.untrackedUntil(),
              times.rolledBackAt(),
              times.hasCaughtUp(),
              idHolds(),
              unserved.outstanding(),
              hubs.state(),
              historyRead);
      ownEnds.put(now, memory.end());
      if (ownEnds.size() > MAX_OWN_ENDS) {
        ownEnds.pollFirstEntry();
      }
      saving = Optional.of(state);
      nextSave = OptionalInstant.of(now.plus(config.saveInterval()));
      holdsIds |= state.idHolds().keepsSince().isPresent();
      out.history(new Effect.SaveCatchUp(state, hasFetchedOld, holdsIds || cursors.hasStale()));
      holdsIds = false;
      isUrgent = false;
      isDirty = false;
      hasFetchedOld = false;
    }
  }

  /** A save has ended. After a failure, the next one has the same changes. */
  public void onSaved(Optional<LogMemory> measured) {
    isDirty |= measured.isEmpty();
    if (measured.isPresent()) {
      memory = measured.get();
      saved = saving.orElseThrow();
    }
    saving = Optional.empty();
  }

  /** Throws if an invariant of this class or one of its parts is broken. */
  public void checkInvariants() {
    cursors.checkInvariants();
    times.checkInvariants();
    Check.invariant(isDirty || !isUrgent, "an urgent change is due to be saved");
    Check.invariant(!hasFetchedOld || ownEnds.isEmpty(), "no noted end precedes an old record");
    Check.invariant(
        holds.readers().size() <= CatchUpState.MAX_ROWS && losses.all().size() <= Loss.MAX,
        "the holds and losses are within their limits");
  }
}
