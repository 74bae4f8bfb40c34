package dev.sorcha.peer.core.history;

import dev.sorcha.peer.core.boundary.CatchUpState;
import dev.sorcha.peer.core.boundary.CatchUpState.Cursor;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.LogMemory;
import dev.sorcha.peer.core.boundary.LogPosition;
import dev.sorcha.peer.core.boundary.Loss;
import dev.sorcha.peer.core.boundary.OptionalInstant;
import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.model.Check;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Owns the {@link CatchUpState} and saves it. Peers hear only of the saved state, so that no cursor
 * that they rely on is ahead of this node's flushed log. After a crash, a leaf may still read a
 * little again.
 *
 * <p>Invariants: the tables stay within their limits, and at most one save is in progress.
 */
public final class Cursors {

  /** Limit for each table among strangers; the row that changed least recently is dropped. */
  private static final int MAX_STRANGER_ROWS = 1_000;

  /** The same in a private network, which admits no more members. */
  static final int MAX_ROWS = 10_000;

  /** How stale the saved time of the last complete state may be. */
  private static final Duration TIME_RESOLUTION = Duration.ofMinutes(1);

  private static final int MAX_OWN_ENDS = 1_000;

  /** No log or index reaches this position. */
  private static final long BEYOND_ALL = 1L << 53;

  private final PeerId self;
  private final HistoryConfig config;

  /** A log stays the same when its member changes its key, so the earlier cursors still count. */
  private final Function<PeerId, List<PeerId>> earlierKeys;

  private final LinkedHashMap<PeerId, Cursor> cursors = new LinkedHashMap<>();
  private final LinkedHashMap<PeerId, Long> copiedThrough = new LinkedHashMap<>();
  private final ReaderHolds holds = new ReaderHolds(() -> isDirty = true);

  /** See {@link CatchUpState#vouched}. A row goes when the own cursor has overtaken it. */
  private final LinkedHashMap<PeerId, Cursor> vouched = new LinkedHashMap<>();

  /**
   * Where this node's log ended at recent times. A backlog empties it, because it puts older
   * transactions behind those positions.
   */
  private final TreeMap<Instant, Long> ownEnds = new TreeMap<>();

  private final List<CatchUpState.RecordedLoss> losses = new ArrayList<>();
  private final KeptIds kept = new KeptIds(() -> isDirty = true);
  private final UnservedBodies unserved =
      new UnservedBodies(() -> isDirty = true, this::onUnservedArrived);
  private final HubPositions hubs = new HubPositions(() -> isDirty = true);
  private OptionalInstant firstStartTime = OptionalInstant.NONE;
  private OptionalInstant completeSince = OptionalInstant.NONE;
  private OptionalInstant completeUntil = OptionalInstant.NONE;
  private OptionalInstant untrackedUntil = OptionalInstant.NONE;
  private OptionalInstant rolledBackAt = OptionalInstant.NONE;
  private LogMemory memory = LogMemory.EMPTY;

  private CatchUpState saved = CatchUpState.NONE;
  private Optional<CatchUpState> saving = Optional.empty();

  /** No reader has a cursor after this position, or after the end of the log at the last save. */
  private long servedThrough;

  private int maxRows = MAX_STRANGER_ROWS;
  private boolean isDirty;
  private boolean hasFetchedOld;
  private boolean holdsIds;

  /** Whether a search has begun for which the store does not yet keep the IDs. */
  private boolean hasNewSearch;

  private OptionalInstant nextSave = OptionalInstant.NONE;

  public Cursors(PeerId self, HistoryConfig config, Function<PeerId, List<PeerId>> earlierKeys) {
    this.earlierKeys = earlierKeys;
    this.self = self;
    this.config = config;
  }

  /** Restores the state after a start. */
  public void onStarted(StoredState.History stored, Instant now) {
    saved = stored.catchUp().orElseGet(() -> CatchUpState.initial(now));
    cursors.putAll(saved.cursors());
    vouched.putAll(saved.vouched());
    copiedThrough.putAll(saved.copiedThrough());
    holds.onStarted(saved);
    losses.addAll(saved.losses());
    firstStartTime = saved.firstStartTime();
    completeSince = saved.completeSince();
    completeUntil = saved.completeUntil();
    untrackedUntil = saved.untrackedUntil();
    rolledBackAt = saved.rolledBackAt().atMost(now);
    memory = stored.memory();
    saved.unserved().forEach(unserved::add);
    hubs.onStarted(saved.hubs());
    kept.onStarted(saved.idHolds(), now);
    if (completeUntil.isAfter(now.plus(TIME_RESOLUTION))) {
      onClockSetBack(now);
    } else if (completeUntil.isAfter(now)) {
      // The step is small, but the downtime has hidden a part of it.
      limitTimesTo(OptionalInstant.of(now.minus(TIME_RESOLUTION)));
    }
  }

  /** Times that now lie in the future would excuse every transaction that a log cannot show. */
  private void onClockSetBack(Instant now) {
    Duration setback = Duration.between(now, completeUntil.atLeast(now));
    completeSince =
        completeSince
            .time()
            .map(it -> OptionalInstant.ifAfterEpoch(it.minus(setback)))
            .orElse(OptionalInstant.NONE);
    firstStartTime = OptionalInstant.NONE;
    limitTimesTo(OptionalInstant.NONE);
  }

  private void limitTimesTo(OptionalInstant latest) {
    completeUntil = completeUntil.earlier(latest);
    untrackedUntil = untrackedUntil.earlier(latest);
    hubs.limitTimesTo(latest);
    cursors.replaceAll((_, it) -> it.withAsOf(it.asOf().earlier(latest)));
    vouched.replaceAll((_, it) -> it.withAsOf(it.asOf().earlier(latest)));
    isDirty = true;
  }

  // The logs of others.

  Optional<Cursor> of(PeerId peer) {
    return Optional.ofNullable(cursors.get(peer));
  }

  /** Whether this node remembers all that it has stored since it took its cursor in a log. */
  boolean isRecent(PeerId log) {
    return of(log).map(Cursor::ownPosition).orElse(0L) >= memory.recentFrom();
  }

  /** The logs that this node or a neighbour has read. One may occur twice. */
  Stream<PeerId> logs() {
    return Stream.concat(cursors.keySet().stream(), vouched.keySet().stream());
  }

  public UnservedBodies unserved() {
    return unserved;
  }

  /** The pages that this node may ask a log for again. Those that have expired are dropped. */
  List<CatchUpState.Unserved> unservedBy(PeerId log, Instant now) {
    unserved.expire(
        config.wantsFullHistory()
            ? OptionalInstant.NONE
            : OptionalInstant.of(now.minus(config.recent())),
        memory,
        kept.searches().keptAfter());
    return unserved.all().stream().filter(it -> keysOf(log).anyMatch(it.log()::equals)).toList();
  }

  KeptIds kept() {
    return kept;
  }

  public HubPositions hubs() {
    return hubs;
  }

  /** A leaf's rights have grown, so its cursor at a hub no longer shows that nothing is missing. */
  void rewind(PeerId hub) {
    earlierKeys.apply(hub).forEach(cursors::remove);
    keysOf(hub).forEach(vouched::remove);
    cursors.computeIfPresent(
        hub,
        (_, it) ->
            new Cursor(LogPosition.NONE, 0, 0, it.ownPosition(), OptionalInstant.NONE, true));
  }

  /** Continues the log of a member that has changed its key where this node had left it. */
  void inherit(PeerId peer) {
    earlierKeys.apply(peer).forEach(earlier -> kept.backlogs().onKeyChanged(earlier, peer));
    if (of(peer).isEmpty()) {
      // The patterns of a leaf belong to one cursor, which need not be the furthest.
      hubs.inherit(earlierKeys.apply(peer), peer)
          .map(Stream::of)
          .orElseGet(() -> keysOf(peer))
          .flatMap(key -> of(key).stream())
          .reduce((one, other) -> other.supersedes(one) ? other : one)
          .ifPresent(cursor -> put(peer, cursor));
    }
  }

  /** The same in place of a cursor under the new key. Returns false if there is no earlier one. */
  boolean inheritLate(PeerId peer) {
    if (earlierKeys.apply(peer).stream().noneMatch(cursors::containsKey)) {
      return false;
    }
    cursors.remove(peer);
    inherit(peer);
    return true;
  }

  void onMemberLinked() {
    maxRows = MAX_ROWS;
  }

  /**
   * Applies the {@link GapRule}, and notes a range from before the join as passed over.
   *
   * @return whether the range is no gap
   */
  boolean settle(SkippedRange range, long joinPosition, OptionalInstant presumedUntil) {
    if (isSelf(range.log())) {
      return !rolledBackAt.isAfter(completeUntil);
    }
    if (range
        .copy()
        .filter(it -> isSelf(it.source()) && hasOwnRecords(it.firstSeen()))
        .isPresent()) {
      return true;
    }
    GapRule.Verdict verdict =
        GapRule.judge(
            range,
            log -> keysOf(log).flatMap(this::known).toList(),
            new GapRule.Start(firstStartTime, joinPosition, presumedUntil));
    if (verdict == GapRule.Verdict.BEFORE_JOIN) {
      onPassedOver(range.copy().map(SkippedRange.Copy::firstSeen).orElse(range.storedBy()));
      if (range.through().position() <= joinPosition) {
        passOver(range.log(), range.through());
      }
    }
    return verdict != GapRule.Verdict.POSSIBLE_GAP;
  }

  /** Whether this node has dealt with the part of a log in which a neighbour has a loss. */
  boolean covers(Loss loss, Instant reportedAt) {
    return isRecorded(loss)
        || hubs.refutes(loss)
        || settle(
            new SkippedRange(loss.source(), loss.through(), reportedAt), -1, OptionalInstant.NONE);
  }

  /** Whether what is missing in a range belongs to a loss that this node is searching for. */
  boolean isSearchedFor(SkippedRange range) {
    return kept.searches().hasLoss()
        && known(range.log()).anyMatch(it -> GapRule.covers(it, range));
  }

  /** Whether this node still has what it stored itself at a time, which a rollback may undo. */
  boolean hasOwnRecords(Instant time) {
    return rolledBackAt.isBefore(time) || !completeUntil.isBefore(time);
  }

  private boolean isSelf(PeerId key) {
    return keysOf(self).anyMatch(key::equals);
  }

  private Stream<PeerId> keysOf(PeerId log) {
    return Stream.concat(Stream.of(log), earlierKeys.apply(log).stream());
  }

  private Stream<Cursor> known(PeerId peer) {
    return Stream.concat(of(peer).stream(), Stream.ofNullable(vouched.get(peer)));
  }

  /** Whether a neighbour's cursor would carry this node further in another node's log. */
  boolean isAdvancedBy(PeerId log, Cursor offered) {
    return !log.equals(self) && known(log).allMatch(offered::supersedes);
  }

  /** This node may lack records up to a position, which is no gap because they predate it. */
  void passOver(PeerId log, LogPosition through) {
    long last = through.position();
    if (known(log).noneMatch(it -> it.position().position() >= last)) {
      putVouched(log, Cursor.indirect(through, last, OptionalInstant.NONE));
    }
    cursors.computeIfPresent(log, (_, it) -> it.passingOver(last));
    vouched.computeIfPresent(log, (_, it) -> it.passingOver(last));
    isDirty = true;
  }

  private long passedOver(PeerId log) {
    return known(log).mapToLong(Cursor::passedOver).max().orElse(0);
  }

  /** Notes the cursor of a peer whose log this node has read, without taking it over. */
  void vouch(PeerId log, Cursor offered) {
    if (isAdvancedBy(log, offered)) {
      isDirty |= known(log).noneMatch(it -> it.position().equals(offered.position()));
      putVouched(log, Cursor.indirect(offered.position(), 0, offered.asOf()));
    }
  }

  /** Until when a neighbour has read a log, if it is ahead of a position; otherwise none. */
  OptionalInstant vouchedUntil(PeerId log, LogPosition position) {
    return Optional.ofNullable(vouched.get(log))
        .filter(it -> it.position().position() > position.position())
        .map(Cursor::asOf)
        .orElse(OptionalInstant.NONE);
  }

  private void putVouched(PeerId log, Cursor cursor) {
    vouched.putLast(log, cursor.passingOver(passedOver(log)));
    if (vouched.size() > maxRows) {
      vouched.pollFirstEntry();
    }
  }

  /** A member of version 0.1.0 is linked. Nobody can keep a cursor for it until its upgrade. */
  void onUntracked(PeerId member, Instant now) {
    putVouched(member, Cursor.indirect(LogPosition.NONE, 0, OptionalInstant.of(now)));
  }

  /** Until when this node could keep no cursor in a log, because either ran an earlier version. */
  OptionalInstant untrackedUntil(PeerId log) {
    return known(log)
        .filter(it -> it.position().equals(LogPosition.NONE))
        .map(Cursor::asOf)
        .reduce(untrackedUntil, OptionalInstant::later);
  }

  /**
   * A log does not know a position. If it is of the log's present run, the machine was rolled back
   * with its memory, and the cursor must count as one of another run.
   */
  void onRefused(PeerId log, LogPosition refused) {
    if (of(log).filter(it -> it.position().equals(refused)).isPresent() && refused.position() > 0) {
      Cursor own = Objects.requireNonNull(cursors.remove(log));
      putVouched(
          log,
          Cursor.indirect(new LogPosition(0, refused.position()), own.passedOver(), own.asOf()));
    }
  }

  /** Moves a cursor. What was passed over in that log stays noted. */
  void put(PeerId peer, Cursor cursor) {
    Optional<Cursor> before = of(peer);
    isDirty |= before.filter(it -> it.position().equals(cursor.position())).isEmpty();
    // A restored log is compared again, and the earlier cursor still covers its older records.
    before
        .filter(it -> it.position().run() != cursor.position().run() && it.supersedes(cursor))
        .filter(_ -> !vouched.containsKey(peer))
        .ifPresent(it -> putVouched(peer, it));
    cursors.putLast(peer, cursor.passingOver(passedOver(peer)));
    Cursor other = vouched.get(peer);
    if (other != null
        && !other.supersedes(cursor)
        && other.passedOver() <= cursor.position().position()) {
      vouched.remove(peer);
    }
    if (cursors.size() > maxRows) {
      cursors.pollFirstEntry();
    }
  }

  /** A member is removed. Its cursor stays as evidence, for this node and those that return. */
  public void remove(PeerId peer) {
    cursors.computeIfPresent(
        peer,
        (_, it) ->
            new Cursor(
                it.position(),
                it.joinPosition(),
                it.passedOver(),
                it.ownPosition(),
                it.asOf(),
                false));
    holds.release(peer);
    // Other neighbours may still list the IDs that its backlog has displaced.
    kept.backlogs().onPassed(peer, memory);
  }

  /** The peers whose logs this node has read itself. */
  Stream<PeerId> neighbours() {
    return cursors.entrySet().stream()
        .filter(it -> it.getValue().isDirect())
        .map(Map.Entry::getKey);
  }

  /**
   * Takes over the cursor of a member whose log this node has read: this node has by now everything
   * that the member had. After a loss it has not, and must read that log itself.
   *
   * @return whether the cursor has moved
   */
  boolean adopt(PeerId log, Cursor offered, Instant now) {
    Optional<Cursor> own = of(log);
    if (log.equals(self) || !own.map(offered::supersedes).orElse(true)) {
      return false;
    }
    long joinPosition = own.map(Cursor::joinPosition).orElse(0L);
    // The neighbour may have begun after the history that this node wants. And only a read without
    // a cursor learns the join position, which matters if the cursor may lie before it.
    boolean mustRead =
        (config.wantsFullHistory() || lacksWantedHistory())
            ? own.filter(it -> it.position().position() >= joinPosition).isEmpty()
            : own.isEmpty() && firstStartTime.isAfter(offered.asOf());
    if (mustRead || kept.searches().hasLoss()) {
      vouch(log, offered);
      return false;
    }
    kept.searches().onIncomplete(log);
    boolean isRecent =
        offered.asOf().isAfter(now.minus(config.cursorExchangeInterval().multipliedBy(2)));
    put(
        log,
        new Cursor(
            offered.position(),
            joinPosition,
            0,
            Math.max(
                isRecent ? ownEndAt(offered.asOf().time().orElseThrow()) : 0,
                own.map(Cursor::ownPosition).orElse(0L)),
            offered.asOf(),
            own.filter(Cursor::isDirect).isPresent()));
    if (isRecent) {
      kept.backlogs().onPassed(log, memory);
    }
    return true;
  }

  /** Whether this node has passed over earlier transactions that it would still take from a log. */
  private boolean lacksWantedHistory() {
    return memory.horizon().isEmpty() && completeSince.isAfter(wantedSince());
  }

  /** How far back this node wants transactions, unless it wants the whole history. */
  Instant wantedSince() {
    return firstStartTime.orEpoch().minus(config.recent());
  }

  private long ownEndAt(Instant time) {
    Map.Entry<Instant, Long> end = ownEnds.ceilingEntry(time);
    return end == null ? memory.end() : end.getValue();
  }

  /** See {@link CursorFrames#forReader}. */
  List<Frame.History.Cursors> shared(boolean isMember, boolean areAdoptable, Instant now) {
    return new CursorFrames(saved, memory.end(), completeSince)
        .forReader(isMember, areAdoptable, now);
  }

  /** This node fetches records late, up to a position of a member's log. */
  void onCopied(PeerId source, long through) {
    isDirty |= !Objects.equals(copiedThrough.putLast(source, through), through);
    if (copiedThrough.size() > maxRows) {
      copiedThrough.pollFirstEntry();
    }
  }

  long copiedThrough(PeerId source) {
    return copiedThrough.getOrDefault(source, 0L);
  }

  /** The saved position in a peer's log. */
  public Optional<LogPosition> savedAt(PeerId peer) {
    return Optional.ofNullable(saved.cursors().get(peer))
        .filter(_ -> hubs.isCoveredBy(saved.hubs(), peer))
        .map(CatchUpState.Cursor::position);
  }

  // The readers of this log.

  /** A page of this log was served. */
  void onServed(long through) {
    servedThrough = Math.max(servedThrough, through);
  }

  /** A peer has read a part of this node's log that no longer exists. */
  void onRollbackShown(Instant now) {
    rolledBackAt = OptionalInstant.of(now);
    isDirty = true;
  }

  public ReaderHolds holds() {
    return holds;
  }

  // Losses.

  /**
   * What this node has passed over because it began later is a possible loss to an older leaf. It
   * has no position, so no cursor covers it, and its constant ID lets the leaf report it only once.
   */
  Optional<Loss> passedOverSince(Instant leafJoinedAt) {
    OptionalInstant until = passedOverUntil();
    boolean mayLack =
        until.isAfter(leafJoinedAt)
            && (completeSince.isAfter(leafJoinedAt)
                || Stream.concat(cursors.values().stream(), vouched.values().stream())
                    .anyMatch(it -> it.passedOver() > 0));
    return mayLack
        ? Optional.of(
            new Loss(
                until.orEpoch().toEpochMilli(),
                self,
                new LogPosition(0, BEYOND_ALL),
                0,
                BEYOND_ALL))
        : Optional.empty();
  }

  OptionalInstant passedOverUntil() {
    return completeSince.later(firstStartTime);
  }

  void record(Loss loss, Instant now) {
    record(loss, now, false);
  }

  void record(Loss loss, Instant now, boolean isTooLarge) {
    long position = Math.max(memory.end(), servedThrough) + 1;
    losses.add(
        new CatchUpState.RecordedLoss(
            new Loss(loss.id(), loss.source(), loss.through(), loss.count(), position),
            now,
            isTooLarge));
    isDirty = true;
    if (losses.size() > Loss.MAX) {
      losses.removeFirst();
    }
  }

  /** A recorded loss consists of these transactions. If all are unserved, a repair can end it. */
  void awaitRepair(Loss loss, List<TxId> ids) {
    losses.replaceAll(it -> {
      List<TxId> awaited = it.loss().id() == loss.id() ? ids : it.awaited();
      return it.withAwaited(unserved.awaitsAll(awaited) ? awaited : List.of());
    });
  }

  private void onUnservedArrived(TxId id) {
    for (CatchUpState.RecordedLoss recorded : losses()) {
      if (recorded.awaited().equals(List.of(id))) {
        losses.remove(recorded);
        kept.searches().onRepaired(recorded.loss());
      }
    }
    losses.replaceAll(
        it -> it.withAwaited(it.awaited().stream().filter(other -> !other.equals(id)).toList()));
  }

  /** This node has read a member's log, and that member has this cursor in the log of a source. */
  void recoverLosses(PeerId member, PeerId source, Cursor cursor) {
    for (CatchUpState.RecordedLoss recorded : losses()) {
      Loss loss = recorded.loss();
      if (loss.source().equals(source)
          && cursor.passedOver() == 0
          && GapRule.covers(cursor, new SkippedRange(source, loss.through(), recorded.at()))
          && kept.searches().recover(loss, member)) {
        isDirty |= losses.remove(recorded);
      }
    }
  }

  private boolean isRecorded(Loss loss) {
    return losses.stream().anyMatch(it -> it.loss().id() == loss.id());
  }

  /**
   * The losses after one position of this node's log, up to another. A loss lies between two
   * records, and so may a reader's join: it then counts with the earlier record if it came first.
   */
  List<Loss> lossesBetween(long after, long through, OptionalInstant readerJoinedAt) {
    List<Loss> found = new ArrayList<>();
    for (CatchUpState.RecordedLoss recorded : losses) {
      Loss loss = recorded.loss();
      if (after < loss.position() && loss.position() <= through) {
        long position = loss.position() - (readerJoinedAt.isAfter(recorded.at()) ? 1 : 0);
        found.add(new Loss(loss.id(), loss.source(), loss.through(), loss.count(), position));
      }
    }
    return found;
  }

  /** The latest losses, oldest first. */
  public List<CatchUpState.RecordedLoss> losses() {
    return List.copyOf(losses);
  }

  // Times.

  OptionalInstant firstStartTime() {
    return firstStartTime;
  }

  OptionalInstant completeSince() {
    return completeSince;
  }

  OptionalInstant completeUntil() {
    return completeUntil;
  }

  /** This node has passed over transactions up to a time, or up to its first start. */
  void onPassedOver(Instant time) {
    OptionalInstant until = firstStartTime.earlier(OptionalInstant.ifAfterEpoch(time));
    if (until.isAfter(completeSince)) {
      completeSince = until;
      isDirty = true;
    }
  }

  /** This node has everything that a neighbour had at a time. */
  public void onComplete(Instant time) {
    completeUntil = OptionalInstant.of(time);
    isDirty |=
        saved
            .completeUntil()
            .time()
            .map(it -> Duration.between(it, time).abs().compareTo(TIME_RESOLUTION) >= 0)
            .orElse(true);
  }

  public LogMemory memory() {
    return memory;
  }

  // Saving.

  /** The log has grown so much that {@link #memory} must be measured again at once. */
  public void onLogGrown() {
    isDirty = true;
    nextSave = OptionalInstant.NONE;
  }

  /** A log has shown that this node may have missed transactions. */
  void onShortfall(Instant now) {
    hasNewSearch |= kept.searches().keptAfter() == Long.MAX_VALUE;
    kept.searches().onShortfall(memory, completeUntil, now);
  }

  /**
   * Saves at once if a search has begun. It asks as far back as this node remembers now, and what
   * it fetches would displace those IDs before the next regular save.
   */
  public void saveNewSearch(Instant now, Effects out) {
    if (hasNewSearch) {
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
  void holdIds() {
    holdsIds = true;
  }

  /**
   * The next read from such a cursor reaches back to the end of this node's memory, and so lists
   * older transactions if the neighbour has stored them later than this node.
   */
  private boolean hasStaleCursor() {
    return cursors.values().stream()
        .anyMatch(it -> it.isDirect() && it.ownPosition() < memory.recentFrom());
  }

  /** Saves the changes, if there are any and it is time. */
  public void save(Instant now, Effects out) {
    if (isDirty && saving.isEmpty() && !nextSave.isAfter(now)) {
      CatchUpState state =
          new CatchUpState(
              cursors,
              vouched,
              copiedThrough,
              holds.readers(),
              holds.leaves(),
              losses(),
              firstStartTime,
              completeSince,
              completeUntil,
              untrackedUntil,
              rolledBackAt,
              kept.state(),
              unserved.outstanding(),
              hubs.state());
      ownEnds.put(now, memory.end());
      if (ownEnds.size() > MAX_OWN_ENDS) {
        ownEnds.pollFirstEntry();
      }
      saving = Optional.of(state);
      nextSave = OptionalInstant.of(now.plus(config.saveInterval()));
      holdsIds |= state.idHolds().keepsSince().isPresent();
      out.history(new Effect.SaveCatchUp(state, hasFetchedOld, holdsIds || hasStaleCursor()));
      holdsIds = false;
      hasNewSearch = false;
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

  /** Throws if an invariant of this class is broken. */
  public void checkInvariants() {
    Check.invariant(
        cursors.size() <= MAX_ROWS
            && vouched.size() <= MAX_ROWS
            && holds.readers().size() <= MAX_ROWS
            && losses.size() <= Loss.MAX,
        "the tables of catching up are within their limits");
  }
}
