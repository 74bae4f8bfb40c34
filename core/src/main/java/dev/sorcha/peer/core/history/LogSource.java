package dev.sorcha.peer.core.history;

import dev.sorcha.peer.core.boundary.CatchUpState;
import dev.sorcha.peer.core.boundary.CatchUpState.Unserved;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.LogPosition;
import dev.sorcha.peer.core.boundary.LogQuery;
import dev.sorcha.peer.core.boundary.Loss;
import dev.sorcha.peer.core.boundary.OptionalInstant;
import dev.sorcha.peer.core.boundary.PageDetails;
import dev.sorcha.peer.core.model.Check;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Times;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * The log of one neighbour, as this node follows it.
 *
 * <p>Invariant: everything in the log up to {@code reached} is stored, recorded as a loss, or in
 * the {@link Shortfall}. The cursor moves to {@code reached} only while there is no shortfall.
 */
final class LogSource {

  /** How a neighbour serves its log. */
  enum Kind {
    LOG,
    /** An archive node of version 0.1.0, whose pages have no details. */
    EARLIER_ARCHIVE,
    /** Any other node of that version. It lists only IDs in memory, and no cursor is kept. */
    EARLIER_RELEASE
  }

  /** What this node can know about the part of the log that it has not read itself. */
  enum Relation {
    /** Members pass their cursors on, so each has one in every log. */
    MEMBER,
    /** A peer in a small open network, whose own cursors vouch for the other logs. */
    STRANGER,
    /** A peer in a large open network, where too many come and go to exchange cursors. */
    TRANSIENT
  }

  private sealed interface Phase {}

  /** The source stays only until its shortfall is judged. */
  private record Unlinked() implements Phase {}

  private record Idle() implements Phase {}

  /** A read begins when the source gets the turn after this time. */
  private record Due(Instant at) implements Phase {}

  /**
   * @param then the phase after the read: idle, or due again
   */
  private record Reading(LogRead read, Phase then) implements Phase {}

  /** The longest pause between reads whose transactions the store fails to save. A guess. */
  private static final Duration MAX_SAVE_PAUSE = Duration.ofMinutes(10);

  private final PeerId peer;
  private final HistoryConfig config;
  private final HistoryState state;
  private final FurthestRead furthest;
  private final RandomGenerator random;
  private Kind kind = Kind.LOG;
  private Relation relation = Relation.STRANGER;
  private Phase phase = new Unlinked();
  private long agreedRound;
  private final FullRead fullRead = new FullRead();
  private final BodyRetries bodyRetries;

  /** When the last read began that reached the end of the log on this link. */
  private Optional<Instant> readAt = Optional.empty();

  /** The pause after the next failed save. Unlike other pauses, no news shortens it. */
  private Duration savePause = Duration.ZERO;

  private OptionalInstant notBefore = OptionalInstant.NONE;

  private LogPosition reached;
  private long joinPosition;
  private Optional<Shortfall> shortfall = Optional.empty();

  /** Whether the read in progress, or the one that found the shortfall, began without a cursor. */
  private boolean isFirstRead;

  /**
   * Whether the latest reads have found old missing transactions although this node was up to date.
   * No other neighbour has that backlog, so its rest is missing too.
   */
  private boolean hasBacklog;

  private boolean wasUpToDate;

  /** The neighbour's own cursors, until this node has read its log far enough to adopt them. */
  private Optional<CursorOffer> offer = Optional.empty();

  private OptionalInstant cursorsAskedAt = OptionalInstant.NONE;
  private LogPosition acknowledged = LogPosition.NONE;

  LogSource(
      PeerId peer,
      HistoryConfig config,
      HistoryState state,
      FurthestRead furthest,
      RandomGenerator random) {
    this.peer = peer;
    this.config = config;
    this.state = state;
    this.furthest = furthest;
    this.random = random;
    this.bodyRetries = new BodyRetries(peer, config, state);
    this.reached = cursor();
    this.joinPosition = state.cursors().of(peer).map(CatchUpState.Cursor::joinPosition).orElse(0L);
  }

  PeerId peer() {
    return peer;
  }

  Kind kind() {
    return kind;
  }

  boolean isMember() {
    return relation == Relation.MEMBER;
  }

  // The link.

  void onLinked(Kind how, Relation who) {
    kind = how;
    relation = who;
    phase = new Idle();
    offer = offer.filter(CursorOffer::isJudged);
    cursorsAskedAt = OptionalInstant.NONE;
    acknowledged = LogPosition.NONE;
    // A position of one protocol means nothing in another.
    if (how == Kind.EARLIER_RELEASE || (how == Kind.EARLIER_ARCHIVE && reached.run() != 0)) {
      reached = LogPosition.NONE;
    }
  }

  void onUnlinked() {
    fullRead.end(FullRead.Status.FAILED);
    phase = new Unlinked();
    readAt = Optional.empty();
    agreedRound = 0;
  }

  boolean isLinked() {
    return !(phase instanceof Unlinked);
  }

  /** Whether the peer is linked, serves its log, and reads that of this node. */
  boolean isLinkedLog() {
    return kind == Kind.LOG && isLinked();
  }

  // Reads.

  /**
   * Plans a read, also after one that is in progress.
   *
   * @param round a round whose transactions this node has; 0 for none
   */
  void plan(Instant at, long round) {
    phase = planned(phase, at, round);
  }

  /** Plans a read, unless one is planned, is in progress or has begun since a time. */
  void planUnlessReadSince(Instant time, Instant now) {
    if (phase instanceof Idle && kind == Kind.LOG && !isReadSince(time)) {
      plan(now, 0);
    }
  }

  void planPostponedRetries(Instant now) {
    if (phase instanceof Idle && bodyRetries.needsRead(now)) {
      plan(now, 0);
    }
  }

  private Phase planned(Phase from, Instant at, long round) {
    return switch (from) {
      case Unlinked() -> from;
      case Idle() -> {
        agreedRound = round;
        yield new Due(at);
      }
      case Due(var earlier) -> {
        agreedRound = agreedRound == 0 && readAt.isPresent() ? 0 : round;
        yield new Due(Times.earlier(earlier, at));
      }
      case Reading(var read, var then) -> new Reading(read, planned(then, at, round));
    };
  }

  /** Backs off, because a store that works otherwise may fail at the same transaction again. */
  void onSaveFailed(Instant now) {
    fullRead.end(FullRead.Status.NOT_SAVED);
    notBefore = OptionalInstant.of(now.plus(savePause));
    Duration longer = savePause.multipliedBy(2).plus(config.retryDelay());
    savePause = longer.compareTo(MAX_SAVE_PAUSE) < 0 ? longer : MAX_SAVE_PAUSE;
  }

  /** The store has failed or recovered, so earlier reads no longer show this node as current. */
  void startOver(Instant now) {
    fullRead.end(FullRead.Status.NOT_SAVED);
    readAt = Optional.empty();
    savePause = Duration.ZERO;
    notBefore = OptionalInstant.NONE;
    if (kind != Kind.EARLIER_RELEASE) {
      plan(now, 0);
    }
  }

  /** Whether a read that began without a cursor is unfinished, or has found a shortfall. */
  boolean isAtFirstContact() {
    return isFirstRead || state.cursors().of(peer).isEmpty();
  }

  /** Drops what that read has found, and goes on from a cursor that has turned up. */
  void resumeFromCursor(Instant now) {
    reached = cursor();
    joinPosition = state.cursors().of(peer).map(CatchUpState.Cursor::joinPosition).orElse(0L);
    shortfall = Optional.empty();
    readAt = Optional.empty();
    isFirstRead = false;
    plan(now, 0);
  }

  FullRead fullRead() {
    return fullRead;
  }

  /** Plans a read that brings the neighbour's cursors. */
  void planWithCursors(Instant now) {
    cursorsAskedAt = OptionalInstant.NONE;
    plan(now, 0);
  }

  /** A member's cursors must reach every other member before any log forgets what follows them. */
  void onOwnLogGrown() {
    if (relation == Relation.MEMBER && offer.isEmpty()) {
      cursorsAskedAt = OptionalInstant.NONE;
    }
  }

  boolean wantsTurn(Instant now) {
    return switch (phase) {
      case Unlinked(), Idle() -> false;
      case Due(var at) -> !at.isAfter(now) && !notBefore.isAfter(now);
      case Reading(var read, _) -> read.wantsTurn();
    };
  }

  Optional<LogRead> read() {
    return phase instanceof Reading(var read, _) ? Optional.of(read) : Optional.empty();
  }

  /** Begins or continues a read, as far as there is room. */
  void advance(LogReader.Local local, Relation who, boolean mayAsk, Instant now, Effects out) {
    relation = relation == Relation.MEMBER ? relation : who;
    Instant lastInterval = now.minus(config.cursorExchangeInterval());
    if (phase instanceof Due) {
      phase =
          new Reading(
              new LogRead(peer, kind, reached, joinPosition, config, local, now), new Idle());
      wasUpToDate = state.times().completeUntil().isAfter(lastInterval);
      state.hubs().onReadBegun(peer);
      fullRead.onReadBegun();
      bodyRetries.onReadBegun(now);
    }
    LogRead current = read().orElseThrow();
    current.fetch(now, out);
    if (mayAsk && current.mayAsk()) {
      boolean wantsCursors =
          relation != Relation.TRANSIENT && !cursorsAskedAt.isAfter(lastInterval);
      current.ask(query(wantsCursors, now), now, out);
    }
  }

  Frame.History.Ask position(Instant now) {
    return new Frame.History.Ask(
        reached.position(), Optional.of(query(false, now).of(reached.run(), 1)));
  }

  private LogQuery query(boolean wantsCursors, Instant now) {
    var limits = new ReadLimits(peer, reached, hasBacklog, config, state, furthest);
    return new LogQuery(
        0,
        1,
        fullRead.isPending() ? 0 : agreedRound,
        config.wantsFullHistory(),
        wantsCursors,
        limits.maxAge(now),
        limits.startAge(now),
        state.cursors().isRecent(peer),
        Ages.of(state.times().firstStartTime(), now),
        now,
        state.hubs().queryFor(peer, config));
  }

  /**
   * Moves past the complete pages of the read. Returns whether it has reached the end of the log.
   */
  boolean completePages(Instant now, Effects out) {
    LogRead current = read().orElseThrow();
    joinPosition = current.joinPosition();
    if (relation == Relation.MEMBER) {
      current.lacksOldThrough().ifPresent(position -> state.cursors().onCopied(peer, position));
    }
    current.firstPage().ifPresent(it -> state.backlogs().onOpenPage(peer, it, state.memory()));
    for (var page = current.takeComplete(); page.isPresent(); page = current.takeComplete()) {
      Optional<List<String>> patterns = page.get().details().flatMap(PageDetails::changedPatterns);
      if (patterns.isPresent()) {
        onPatternsChanged(patterns.get(), now);
        return false;
      }
      ReadPage complete = page.get();
      complete
          .retried()
          .ifPresentOrElse(it -> onRetried(it, complete), () -> onComplete(complete, now));
    }
    if (kind == Kind.LOG) {
      bodyRetries.extend(current, now, out);
    }
    return current.isFinished();
  }

  private void onRetried(Unserved earlier, ReadPage page) {
    state.unserved().onRetried(earlier, page.unserved());
    if (isMember() && page.lackedSome() && page.unserved().size() < page.records()) {
      state.cursors().onCopied(peer, reached.position());
    }
  }

  /** The hub applies other patterns than this leaf has asked for, so the read begins again. */
  private void onPatternsChanged(List<String> patterns, Instant now) {
    if (state.hubs().onPatterns(peer, patterns, cursor())) {
      state.cursors().rewind(peer);
      reached = LogPosition.NONE;
      acknowledged = LogPosition.NONE;
      readAt = Optional.empty();
    }
    if (phase instanceof Reading(var read, var then)) {
      phase = new Reading(read.from(reached, now), then);
    }
  }

  private OptionalInstant cursorAsOf() {
    return state.cursors().of(peer).map(CatchUpState.Cursor::asOf).orElse(OptionalInstant.NONE);
  }

  private LogPosition cursor() {
    return state.cursors().of(peer).map(CatchUpState.Cursor::position).orElse(LogPosition.NONE);
  }

  private void onComplete(ReadPage page, Instant now) {
    reached = page.next();
    savePause = Duration.ZERO;
    furthest.onComplete(peer, page, state.memory());
    if (page.lackedSome() && page.details().filter(it -> !it.isLast()).isPresent()) {
      state.backlogs().onBehind(peer, cursorAsOf(), page, state.memory());
    }
    state.backlogs().onPage(peer, page, state.memory());
    hasBacklog |= wasUpToDate && page.lackedOld();
    page.details().ifPresent(details -> noteDetails(page, details, now));
    if (reached.position() <= joinPosition) {
      if (!page.missing().isEmpty()) {
        skip(new SkippedRange(peer, reached, page.oldAt().orEpoch()), now);
      }
    } else if (kind != Kind.EARLIER_RELEASE) {
      if (!page.missing().isEmpty()) {
        shortfall(now)
            .addMissing(page.missing(), new SkippedRange(peer, reached, page.arrivedAt()));
      }
      if (page.oversized() > 0) {
        state.losses().record(new Loss(random.nextLong(), peer, reached, 0, 0), now, true);
      }
    }
    if (kind == Kind.LOG && relation != Relation.TRANSIENT) {
      bodyRetries.onPage(page);
    }
    if (page.leavesOut()) {
      state.searches().onIncomplete(peer);
    }
    moveCursor(OptionalInstant.NONE, isTrailing(page) ? page.records() : Long.MAX_VALUE);
  }

  /**
   * A read that trails what arrives in other ways may come to records that are forgotten by then.
   * One that finds missing transactions counts as leading, so that it skips none, unless they
   * predate this node and another read is further.
   */
  private boolean isTrailing(ReadPage page) {
    return !page.lackedSome()
        || (reached.position() <= joinPosition && furthest.isAheadOf(peer, page));
  }

  private void noteDetails(ReadPage page, PageDetails details, Instant now) {
    state.hubs().onPage(peer, details, cursor(), page.arrivedAt());
    details.firstContact().ifPresent(first -> onFirstContact(first, page, now));
    for (PageDetails.Omission omission : details.omitted()) {
      Instant newest = page.arrivedAt().minus(omission.age());
      var copy =
          omission
              .source()
              .map(source -> new SkippedRange.Copy(source, omission.sourceThrough(), newest));
      skip(
          new SkippedRange(peer, reached, copy.isPresent() ? page.arrivedAt() : newest, copy), now);
    }
    for (Loss loss : details.losses()) {
      if (state.cursors().covers(loss, now)) {
        continue;
      }
      if (loss.position() > joinPosition) {
        shortfall(now).addLoss(loss);
      } else {
        // It is no loss to this node, but may be one to an older node that relies on it.
        state.cursors().passOver(loss.source(), loss.through());
        state.cursors().passOver(peer, reached.at(loss.position()));
      }
    }
  }

  private void onFirstContact(PageDetails.FirstContact first, ReadPage page, Instant now) {
    isFirstRead = true;
    state.cursors().onRefused(peer, reached.at(page.after()));
    Instant since = page.arrivedAt().minus(first.completeAge());
    boolean hasPassedOver = !Ages.isNever(first.completeAge());
    if (hasPassedOver && !state.times().firstStartTime().isBefore(since)) {
      state.times().onPassedOver(since);
    }
    // An unknown neighbour that began after this node was last up to date may lack transactions
    // that have no position in its log. Only the cursor of another neighbour ends that doubt.
    // A hub states that doubt to its leaf as a loss instead.
    boolean isForLeaf = page.details().flatMap(PageDetails::scope).isPresent();
    boolean isDoubted =
        !isForLeaf
            && state.cursors().of(peer).isEmpty()
            && hasPassedOver
            && state.times().completeUntil().isBefore(since);
    // After the join, a hub skips only what its leaf has read or was not yet granted.
    long start = isForLeaf ? Math.min(first.start(), joinPosition) : first.start();
    long through = isDoubted ? Math.max(start, joinPosition + 1) : start;
    if (through > 0) {
      skip(new SkippedRange(peer, reached.at(through), since), now);
    }
  }

  private void skip(SkippedRange range, Instant now) {
    if (!settle(range)) {
      shortfall(now).add(range);
    }
  }

  /** Returns whether a range of this log, or one that its node has passed over, is no gap. */
  boolean settle(SkippedRange range) {
    if (range.log().equals(peer)) {
      return state.cursors().settle(range, joinPosition, presumedUntil(peer, !isFirstRead));
    }
    Optional<CatchUpState.Cursor> own = state.cursors().of(range.log());
    // Without a cursor there, time chooses where this node starts.
    long byTime =
        state.times().firstStartTime().isBefore(range.storedBy()) ? 0 : range.through().position();
    return state
        .cursors()
        .settle(
            range,
            own.map(CatchUpState.Cursor::joinPosition).orElse(byTime),
            presumedUntil(range.log(), own.isPresent()));
  }

  /** See {@link GapRule#judge}. */
  private OptionalInstant presumedUntil(PeerId log, boolean hadCursor) {
    OptionalInstant untracked =
        hadCursor ? OptionalInstant.NONE : state.cursors().untrackedUntil(log);
    return switch (relation) {
      case MEMBER -> untracked;
      case STRANGER ->
          hadCursor || config.wantsFullHistory() ? untracked : state.times().completeUntil();
      case TRANSIENT -> state.times().completeUntil();
    };
  }

  private Shortfall shortfall(Instant now) {
    // In a large open network, new neighbours raise doubts all the time. Only an absence counts.
    if (relation != Relation.TRANSIENT || !wasUpToDate) {
      state.onShortfall(now);
    }
    state.searches().onIncomplete(peer);
    shortfall = shortfall.or(() -> Optional.of(new Shortfall(peer, now)));
    return shortfall.get();
  }

  /** Ends the read. One that has not reached the end is repeated after a pause. */
  void endRead(Instant now) {
    if (!(phase instanceof Reading(var ended, var then))) {
      throw new IllegalStateException("no read of " + peer + " is in progress");
    }
    phase = then;
    fullRead.onReadEnded(ended.isFinished());
    if (!ended.isFinished()) {
      ended.offer().ifPresent(_ -> cursorsAskedAt = OptionalInstant.NONE);
      plan(now.plus(config.retryDelay()), agreedRound);
      return;
    }
    agreedRound = then instanceof Due ? agreedRound : 0;
    readAt = Optional.of(ended.startedAt());
    // A newer offer would report the same ranges again.
    offer = offer.filter(CursorOffer::isJudged).or(ended::offer).or(() -> offer);
    isFirstRead &= shortfall.isPresent();
    state.backlogs().onPassed(peer, state.memory());
    hasBacklog &= ended.lacksSome();
    moveCursor(OptionalInstant.of(ended.startedAt()), Long.MAX_VALUE);
    followedAt().ifPresent(begunAt -> state.hubs().onFinished(peer, begunAt));
    if (kind == Kind.EARLIER_ARCHIVE) {
      plan(now.plus(config.cursorExchangeInterval()), 0);
    } else if (fullRead.isPending()) {
      plan(now, 0);
    }
  }

  /** Whether a read has reached the end of the log on this link. */
  boolean isRead() {
    return readAt.isPresent();
  }

  /** Whether a read that began at this time or later has reached the end of the log. */
  boolean isReadSince(Instant time) {
    return readAt.filter(at -> !at.isBefore(time)).isPresent();
  }

  /** When the log was last read to its end on this link, unless something in it is missing. */
  Optional<Instant> followedAt() {
    return readAt.filter(_ -> shortfall.isEmpty());
  }

  // The cursor.

  /**
   * @param endedAt when the log last ended at or before the new position; none if unknown
   * @param maxOwnStep limit for how far the cursor's position in this node's own log moves
   */
  private void moveCursor(OptionalInstant endedAt, long maxOwnStep) {
    if (shortfall.isPresent() || kind == Kind.EARLIER_RELEASE) {
      return;
    }
    Optional<CatchUpState.Cursor> before = state.cursors().of(peer);
    boolean isCurrent = endedAt.isPresent() || state.cursors().isRecent(peer);
    long own = before.map(CatchUpState.Cursor::ownPosition).orElse(0L);
    state
        .cursors()
        .put(
            peer,
            new CatchUpState.Cursor(
                reached,
                joinPosition,
                0,
                isCurrent ? own + Math.min(maxOwnStep, state.memory().end() - own) : own,
                endedAt.later(cursorAsOf()),
                true));
  }

  void onCursors(Frame.History.Cursors frame, Instant now) {
    int maxEntries =
        relation == Relation.MEMBER ? 2 * CatchUpState.MAX_ROWS : Frame.History.Cursors.MAX;
    read().ifPresent(read -> read.onCursors(frame, maxEntries, now));
    cursorsAskedAt = OptionalInstant.of(now);
  }

  /**
   * Takes the neighbour's cursors, once this node has all that the neighbour had by then. If they
   * would carry this node over what the neighbour has passed over, that is a shortfall first.
   */
  List<CursorOffer.Entry> takeOffered(Instant now) {
    if (offer.isEmpty()
        || phase instanceof Reading
        || shortfall.isPresent()
        || (!offer.get().isJudged() && reached.position() < offer.get().through())) {
      return List.of();
    }
    CursorOffer taken = offer.get();
    List<CursorOffer.Entry> entries =
        taken.entries().stream().filter(it -> !it.log().equals(peer)).toList();
    if (!taken.isJudged()) {
      taken.onJudged();
      for (CursorOffer.Entry entry : entries) {
        CatchUpState.Cursor cursor = entry.cursor();
        if (cursor.passedOver() > 0 && state.cursors().isAdvancedBy(entry.log(), cursor)) {
          LogPosition through = cursor.position().at(cursor.passedOver());
          skip(new SkippedRange(entry.log(), through, taken.passedOverUntil()), now);
        }
      }
    }
    if (shortfall.isPresent()) {
      return List.of();
    }
    offer = Optional.empty();
    if (isMember()) {
      state.cursors().of(peer).ifPresent(own -> state.losses().recover(peer, peer, own));
      entries.stream()
          .filter(CursorOffer.Entry::isAdoptable)
          .forEach(it -> state.losses().recover(peer, it.log(), it.cursor()));
    }
    return entries;
  }

  /** Whether a cursor lies ahead, and a read can move there because no response is on its way. */
  boolean mayAdopt(LogPosition position) {
    return read().map(LogRead::isQuiet).orElse(true)
        && position.position()
            > state.cursors().of(peer).map(it -> it.position().position()).orElse(-1L);
  }

  /**
   * A neighbour's cursor in this log was adopted. A waiting read moves there too: it would
   * otherwise ask with a recent cursor for what this node has stored and forgotten meanwhile.
   */
  void onAdopted(LogPosition position, LogReader.Local local, Instant now) {
    if (kind == Kind.LOG && position.position() > reached.position()) {
      reached = position;
      if (phase instanceof Reading(_, var then)) {
        phase =
            new Reading(new LogRead(peer, kind, position, joinPosition, config, local, now), then);
      }
    }
  }

  /** Tells the neighbour the saved cursor, if it has moved. */
  void acknowledge(Effects out) {
    LogPosition saved = state.savedAt(peer);
    if (isLinkedLog() && !saved.equals(acknowledged)) {
      acknowledged = saved;
      out.send(peer, new Frame.History.Ack(saved));
    }
  }

  // The shortfall.

  Optional<Shortfall> shortfall() {
    return shortfall;
  }

  /** The shortfall is recorded as a loss, or turned out to be none. */
  void onJudged() {
    shortfall = Optional.empty();
    isFirstRead &= readAt.isEmpty();
    moveCursor(new OptionalInstant(readAt), Long.MAX_VALUE);
  }

  void checkInvariants() {
    read().ifPresent(LogRead::checkInvariants);
    Check.invariant(isLinked() || shortfall.isPresent(), "a source without a link has a shortfall");
  }
}
