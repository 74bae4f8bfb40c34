package dev.sorcha.peer.core.history;

import dev.sorcha.peer.core.boundary.CatchUpState;
import dev.sorcha.peer.core.boundary.CatchUpState.Cursor;
import dev.sorcha.peer.core.boundary.LogPosition;
import dev.sorcha.peer.core.boundary.Loss;
import dev.sorcha.peer.core.boundary.OptionalInstant;
import dev.sorcha.peer.core.history.losses.GapRule;
import dev.sorcha.peer.core.history.losses.SkippedRange;
import dev.sorcha.peer.core.model.Check;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Times;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Function;
import java.util.stream.Stream;

/** How far this node has come in the logs of others, and what it can therefore not have missed. */
public final class Cursors {

  /** Limit for each table among outsiders. */
  private static final int MAX_OUTSIDER_ROWS = 1_000;

  /** Neighbours pass the same losses on, so this is far more than they usually have together. */
  private static final int MAX_HEARD_LOSSES = 4 * Loss.MAX;

  private final PeerId self;
  private final HistoryConfig config;
  private final HistoryState state;

  /** A log stays the same when its member changes its key, so the earlier cursors still count. */
  private final Function<PeerId, List<PeerId>> earlierKeys;

  /** The cursors at which reads begin. In each, {@code passedOver <= position}. */
  final LinkedHashMap<PeerId, Cursor> own = new LinkedHashMap<>();

  /**
   * See {@link CatchUpState#vouched}. In each, {@code passedOver <= position}. A row goes when the
   * own cursor has overtaken it.
   */
  final LinkedHashMap<PeerId, Cursor> vouched = new LinkedHashMap<>();

  final LinkedHashMap<PeerId, Long> copiedThrough = new LinkedHashMap<>();

  /**
   * A loss at the end of a log is on every page. The records that it stands for are older than its
   * first report, so a cursor that has covered it once does so again.
   */
  private final LinkedHashMap<Loss, Instant> firstHeardAt = new LinkedHashMap<>();

  /**
   * The cursors that {@link #readAgain} has given up, until a read reaches the end of their log.
   */
  private final LinkedHashMap<PeerId, Cursor> rewound = new LinkedHashMap<>();

  /** The limit for each table of cursors; at most {@link CatchUpState#MAX_ROWS}. */
  private int maxRows = MAX_OUTSIDER_ROWS;

  Cursors(
      PeerId self,
      HistoryConfig config,
      Function<PeerId, List<PeerId>> earlierKeys,
      HistoryState state) {
    this.self = self;
    this.config = config;
    this.earlierKeys = earlierKeys;
    this.state = state;
  }

  void onStarted(CatchUpState saved) {
    own.putAll(saved.cursors());
    vouched.putAll(saved.vouched());
    copiedThrough.putAll(saved.copiedThrough());
  }

  void limitTimesTo(OptionalInstant latest) {
    own.replaceAll((_, it) -> it.withAsOf(it.asOf().earlier(latest)));
    vouched.replaceAll((_, it) -> it.withAsOf(it.asOf().earlier(latest)));
  }

  public void onMemberLinked() {
    maxRows = CatchUpState.MAX_ROWS;
  }

  // Looking cursors up.

  public PeerId self() {
    return self;
  }

  public Optional<Cursor> of(PeerId peer) {
    return Optional.ofNullable(own.get(peer));
  }

  /** Whether this node remembers all that it has stored since it took its cursor in a log. */
  public boolean isRecent(PeerId log) {
    return of(log).map(Cursor::ownPosition).orElse(0L) >= state.memory().recentFrom();
  }

  /**
   * The next read from such a cursor reaches back to the end of this node's memory, and so lists
   * older transactions if the neighbour has stored them later than this node.
   */
  boolean hasStale() {
    return own.values().stream()
        .anyMatch(it -> it.isDirect() && it.ownPosition() < state.memory().recentFrom());
  }

  /** The logs that this node or a neighbour has read. One may occur twice. */
  public Stream<PeerId> logs() {
    return Stream.concat(own.keySet().stream(), vouched.keySet().stream());
  }

  /** The peers whose logs this node has read itself. */
  public Stream<PeerId> neighbours() {
    return own.entrySet().stream().filter(it -> it.getValue().isDirect()).map(Map.Entry::getKey);
  }

  public Stream<PeerId> keysOf(PeerId log) {
    return Stream.concat(Stream.of(log), earlierKeys.apply(log).stream());
  }

  private Stream<Cursor> known(PeerId peer) {
    return Stream.concat(of(peer).stream(), Stream.ofNullable(vouched.get(peer)));
  }

  /** Whether a neighbour's cursor would carry this node further in another node's log. */
  public boolean isAdvancedBy(PeerId log, Cursor offered) {
    return !log.equals(self) && known(log).allMatch(offered::supersedes);
  }

  /** Until when a neighbour has read a log, if it is ahead of a position; otherwise none. */
  public OptionalInstant vouchedUntil(PeerId log, LogPosition position) {
    return Optional.ofNullable(vouched.get(log))
        .filter(it -> it.position().position() > position.position())
        .map(Cursor::asOf)
        .orElse(OptionalInstant.NONE);
  }

  /** Until when this node kept no cursor in a log, by its migrated state. */
  public OptionalInstant untrackedUntil(PeerId log) {
    return known(log)
        .filter(it -> it.position().equals(LogPosition.NONE))
        .map(Cursor::asOf)
        .reduce(state.times().untrackedUntil(), OptionalInstant::later);
  }

  /** The furthest position in a log that this node has reached or a neighbour has vouched for. */
  public long furthestIn(PeerId log) {
    return underAnyKey(log).mapToLong(it -> it.position().position()).max().orElse(0);
  }

  private long passedOver(PeerId log) {
    return known(log).mapToLong(Cursor::passedOver).max().orElse(0);
  }

  public boolean hasPassedOverAny() {
    return logs().anyMatch(log -> passedOver(log) > 0);
  }

  public long copiedThrough(PeerId source) {
    return copiedThrough.getOrDefault(source, 0L);
  }

  // Judging skipped records.

  /**
   * Applies the {@link GapRule}, and notes a range from before the join as passed over.
   *
   * @param trustsDates whether the date of a late copy can show that it is no gap
   * @return whether the range is no gap
   */
  public boolean settle(
      SkippedRange range, long joinPosition, OptionalInstant presumedUntil, boolean trustsDates) {
    Completeness times = state.times();
    if (isSelf(range.log())) {
      return covers(range);
    }
    if (range.hasCopy(it -> isSelf(it.source()) && times.hasOwnRecords(it.firstSeen()))) {
      return true;
    }
    GapRule.Verdict verdict =
        GapRule.judge(
            trustsDates || range.hasCopy(it -> it.through() > 0) ? range : range.withoutCopy(),
            this::underAnyKey,
            trustsDates ? times.firstStartTime() : OptionalInstant.NONE,
            joinPosition,
            presumedUntil);
    if (verdict == GapRule.Verdict.BEFORE_JOIN) {
      times.onPassedOver(range.spreadBy());
      if (range.through().position() <= joinPosition) {
        passOver(range.log(), range.through());
      }
    }
    return verdict != GapRule.Verdict.POSSIBLE_GAP;
  }

  /** Whether this node has dealt with the part of a log in which a neighbour has a loss. */
  public boolean covers(Loss loss, Instant reportedAt) {
    Instant heardAt = firstHeardAt.merge(loss.at(0), reportedAt, Times::earlier);
    if (firstHeardAt.size() > MAX_HEARD_LOSSES) {
      firstHeardAt.pollFirstEntry();
    }
    return state.losses().contains(loss)
        || state.hubs().refutes(loss)
        || covers(new SkippedRange(loss.source(), loss.through(), heardAt));
  }

  private boolean covers(SkippedRange range) {
    return isSelf(range.log())
        ? !state.times().rolledBackAt().isAfter(state.times().completeUntil())
        : underAnyKey(range.log()).anyMatch(it -> GapRule.covers(it, range));
  }

  /** Whether what is missing in a range belongs to a loss that this node is searching for. */
  public boolean isSearchedFor(SkippedRange range) {
    return state.searches().hasLoss()
        && known(range.log()).anyMatch(it -> GapRule.covers(it, range));
  }

  private boolean isSelf(PeerId key) {
    return keysOf(self).anyMatch(key::equals);
  }

  private Stream<Cursor> underAnyKey(PeerId log) {
    return keysOf(log).flatMap(this::known);
  }

  // Moving cursors.

  /** Moves a cursor. What was passed over in that log stays noted. */
  public void put(PeerId peer, Cursor cursor) {
    Optional<Cursor> before = of(peer);
    state.saveIf(before.filter(it -> it.position().equals(cursor.position())).isEmpty());
    // A restored log is compared again, and the earlier cursor still covers its older records.
    before
        .filter(it -> it.position().run() != cursor.position().run() && it.supersedes(cursor))
        .filter(_ -> !vouched.containsKey(peer))
        .ifPresent(it -> putVouched(peer, it));
    putRow(own, peer, cursor.passingOver(passedOver(peer)), maxRows);
    Cursor other = vouched.get(peer);
    if (other != null
        && !other.supersedes(cursor)
        && other.passedOver() <= cursor.position().position()) {
      vouched.remove(peer);
    }
  }

  /**
   * Takes over the cursor of a member whose log this node has read: this node has by now everything
   * that the member had. After a loss it has not, and must read that log itself.
   *
   * @return whether the cursor has moved
   */
  public boolean adopt(PeerId log, Cursor offered, Instant now) {
    Optional<Cursor> before = of(log);
    if (log.equals(self) || !before.map(offered::supersedes).orElse(true)) {
      return false;
    }
    long joinPosition = before.map(Cursor::joinPosition).orElse(0L);
    // The neighbour may have begun after the history that this node wants. And only a read without
    // a cursor learns the join position, which matters if the cursor may lie before it.
    boolean mustRead =
        (config.wantsFullHistory() || lacksWantedHistory())
            ? before.filter(this::hasPassedTheJoin).isEmpty()
            : before.isEmpty() && state.times().firstStartTime().isAfter(offered.asOf());
    if (mustRead || rewound.containsKey(log) || state.searches().hasLoss()) {
      vouch(log, offered);
      return false;
    }
    state.searches().onIncomplete(log);
    long ownPosition = before.map(Cursor::ownPosition).orElse(0L);
    if (offered.asOf().isAfter(now.minus(config.cursorExchangeInterval().multipliedBy(2)))) {
      ownPosition = Math.max(ownPosition, state.ownEndAt(offered.asOf().time().orElseThrow()));
      state.backlogs().onPassed(log, state.memory());
    }
    boolean isDirect = before.filter(Cursor::isDirect).isPresent();
    put(
        log,
        new Cursor(offered.position(), joinPosition, 0, ownPosition, offered.asOf(), isDirect));
    return true;
  }

  /**
   * A log whose clock was set back dates the join too early. So a node reads it to its end once,
   * unless it has begun to forget IDs, which that read might bring again.
   */
  private boolean hasPassedTheJoin(Cursor cursor) {
    return cursor.position().position() >= cursor.joinPosition()
        && (cursor.asOf().isPresent() || state.memory().horizon().isPresent());
  }

  /** Whether this node has passed over earlier transactions that it would still take from a log. */
  private boolean lacksWantedHistory() {
    OptionalInstant wantedSince = state.times().firstStartTime().minus(config.recent());
    return state.memory().horizon().isEmpty() && state.times().completeSince().isAfter(wantedSince);
  }

  /** Notes the cursor of a peer whose log this node has read, without taking it over. */
  public void vouch(PeerId log, Cursor offered) {
    if (isAdvancedBy(log, offered)) {
      state.saveIf(known(log).noneMatch(it -> it.position().equals(offered.position())));
      putVouched(log, Cursor.indirect(offered.position(), 0, offered.asOf()));
    }
  }

  /** This node may lack records up to a position, which is no gap because they predate it. */
  public void passOver(PeerId log, LogPosition through) {
    long last = through.position();
    if (known(log).noneMatch(it -> it.position().position() >= last)) {
      putVouched(log, Cursor.indirect(through, last, OptionalInstant.NONE));
    }
    own.computeIfPresent(log, (_, it) -> it.passingOver(last));
    vouched.computeIfPresent(log, (_, it) -> it.passingOver(last));
    state.saveIf(true);
  }

  /**
   * A log does not know a position. If it is of the log's present run, the machine was rolled back
   * with its memory, and the cursor must count as one of another run.
   */
  public void onRefused(PeerId log, LogPosition refused) {
    if (of(log).filter(it -> it.position().equals(refused)).isPresent() && refused.position() > 0) {
      Cursor was = Objects.requireNonNull(own.remove(log));
      LogPosition withoutRun = new LogPosition(0, refused.position());
      putVouched(log, Cursor.indirect(withoutRun, was.passedOver(), was.asOf()));
    }
  }

  /** A leaf's rights have grown, so its cursor at a hub no longer shows that nothing is missing. */
  public void rewind(PeerId hub) {
    earlierKeys.apply(hub).forEach(own::remove);
    keysOf(hub).forEach(vouched::remove);
    own.computeIfPresent(
        hub,
        (_, it) ->
            new Cursor(LogPosition.NONE, 0, 0, it.ownPosition(), OptionalInstant.NONE, true));
  }

  /** The next read of a log starts at its beginning. The cursor still shows what is no gap. */
  public void readAgain(PeerId log) {
    for (PeerId key : keysOf(log).toList()) {
      of(key)
          .ifPresent(was -> {
            putVouched(
                key,
                Optional.ofNullable(vouched.get(key)).filter(it -> it.supersedes(was)).orElse(was));
            putRow(rewound, key, was, maxRows);
            own.remove(key);
            state.saveIf(true);
          });
    }
  }

  /** Whether a log is being read again, and an earlier read has accounted for this range. */
  public boolean isReadAgain(SkippedRange range) {
    Cursor was = rewound.get(range.log());
    return was != null && GapRule.covers(was, range);
  }

  public void onReadToEnd(PeerId log) {
    rewound.remove(log);
  }

  /** Continues the log of a member that has changed its key where this node had left it. */
  public void inherit(PeerId peer) {
    earlierKeys.apply(peer).forEach(earlier -> state.backlogs().onKeyChanged(earlier, peer));
    if (of(peer).isEmpty()) {
      // The patterns of a leaf belong to one cursor, which need not be the furthest.
      state
          .hubs()
          .inherit(earlierKeys.apply(peer), peer)
          .map(Stream::of)
          .orElseGet(() -> keysOf(peer))
          .flatMap(key -> of(key).stream())
          .reduce((one, other) -> other.supersedes(one) ? other : one)
          .ifPresent(cursor -> put(peer, cursor));
    }
  }

  /** The same in place of a cursor under the new key. Returns false if there is no earlier one. */
  public boolean inheritLate(PeerId peer) {
    if (earlierKeys.apply(peer).stream().noneMatch(own::containsKey)) {
      return false;
    }
    own.remove(peer);
    inherit(peer);
    return true;
  }

  void onRemoved(PeerId member) {
    own.computeIfPresent(member, (_, it) -> it.withIsDirect(false));
  }

  /** This node fetches records late, up to a position of a member's log. */
  public void onCopied(PeerId source, long through) {
    state.saveIf(putRow(copiedThrough, source, through, maxRows));
  }

  private void putVouched(PeerId log, Cursor cursor) {
    putRow(vouched, log, cursor.passingOver(passedOver(log)), maxRows);
  }

  /** Returns whether the value is new. A full table drops the row that was put least recently. */
  static <V> boolean putRow(SequencedMap<PeerId, V> table, PeerId key, V value, int maxRows) {
    V before = table.putLast(key, value);
    if (table.size() > maxRows) {
      table.pollFirstEntry();
    }
    return !value.equals(before);
  }

  void checkInvariants() {
    Check.invariant(
        Math.max(own.size(), vouched.size()) <= CatchUpState.MAX_ROWS,
        "the tables of cursors are within their limit");
    for (var table : List.of(own, vouched)) {
      for (Cursor it : table.values()) {
        Check.invariant(it.passedOver() <= it.position().position(), "passedOver <= position");
      }
    }
  }
}
