package dev.sorcha.peer.core.history.reading;

import dev.sorcha.peer.core.boundary.CatchUpState.Cursor;
import dev.sorcha.peer.core.boundary.CatchUpState.HistoryRead;
import dev.sorcha.peer.core.boundary.LogMemory;
import dev.sorcha.peer.core.boundary.LogPosition;
import dev.sorcha.peer.core.boundary.Loss;
import dev.sorcha.peer.core.boundary.OptionalInstant;
import dev.sorcha.peer.core.boundary.PageDetails;
import dev.sorcha.peer.core.history.Ages;
import dev.sorcha.peer.core.history.Cursors;
import dev.sorcha.peer.core.history.HistoryConfig;
import dev.sorcha.peer.core.history.HistoryState;
import dev.sorcha.peer.core.history.losses.GapRule;
import dev.sorcha.peer.core.history.losses.Shortfall;
import dev.sorcha.peer.core.history.losses.SkippedRange;
import dev.sorcha.peer.core.history.reading.LogSource.Relation;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Accounts for the records of one neighbour's log, and moves the cursor over those that are
 * accounted for.
 */
final class LogAccount {

  private final LogSource source;
  private final PeerId peer;
  private final HistoryConfig config;
  private final HistoryState state;
  private final Cursors cursors;
  private final FurthestRead furthest;
  private final RandomGenerator random;

  /** Everything up to here is stored, recorded as a loss, or in the shortfall. */
  private LogPosition reached = LogPosition.NONE;

  /** The last position that predates this node. Nothing up to there is a loss to it. */
  private long joinPosition;

  /** The cursor moves to {@code reached} only while this is empty. */
  private Optional<Shortfall> shortfall = Optional.empty();

  /** Whether the read in progress, or the one that found the shortfall, began without a cursor. */
  private boolean isFirstRead;

  /**
   * Whether the latest reads have found old missing transactions although this node was up to date.
   * No other neighbour has that backlog, so its rest is missing too.
   */
  private boolean hasBacklog;

  /** Whether this node was up to date when the latest read began. */
  private boolean wasUpToDate;

  /** Whether it still trusted dates then, as in the reads that a new node begins side by side. */
  private boolean trustedDates;

  /** The neighbour's own cursors, until this node has read its log far enough to adopt them. */
  private Optional<CursorOffer> offer = Optional.empty();

  LogAccount(
      LogSource source,
      HistoryConfig config,
      HistoryState state,
      FurthestRead furthest,
      RandomGenerator random) {
    this.source = source;
    this.peer = source.peer();
    this.config = config;
    this.state = state;
    this.cursors = state.cursors();
    this.furthest = furthest;
    this.random = random;
    resumeFromCursor();
  }

  /** Drops what the reads have found beyond the cursor. */
  void resumeFromCursor() {
    reached = cursor();
    joinPosition = cursors.of(peer).map(Cursor::joinPosition).orElse(0L);
    shortfall = Optional.empty();
    isFirstRead = false;
  }

  void onLinked() {
    offer = offer.filter(CursorOffer::isJudged);
  }

  LogPosition reached() {
    return reached;
  }

  /** A read goes on from another position, because the cursor was adopted or rewound. */
  void jumpTo(LogPosition position) {
    reached = position;
  }

  long joinPosition() {
    return joinPosition;
  }

  /**
   * Whether a date can show that records are no gap. A full member that has caught up has a cursor
   * in every log that existed then, and a wrong clock must not hide what follows it.
   */
  private boolean trustsDates() {
    return !source.isMember() || state.hubs().isLeaf() || !state.times().hasCaughtUp();
  }

  /** The most that the log may say to predate this node. */
  long maxJoinPosition() {
    return trustedDates ? Long.MAX_VALUE : cursors.furthestIn(peer);
  }

  Optional<Shortfall> shortfall() {
    return shortfall;
  }

  /** Whether a read that began without a cursor is unfinished, or has found a shortfall. */
  boolean isAtFirstContact() {
    return isFirstRead || cursors.of(peer).isEmpty();
  }

  ReadLimits limits() {
    return new ReadLimits(peer, reached, hasBacklog, config, state, furthest);
  }

  // Reads.

  void onReadBegun(Instant now) {
    wasUpToDate = state.times().completeUntil().isAfter(now.minus(config.cursorExchangeInterval()));
    trustedDates = trustsDates();
    state.hubs().onReadBegun(peer);
  }

  /** Notes what the pages of a read show before they are complete. */
  void onOpenPages(LogRead read) {
    joinPosition = read.joinPosition();
    if (source.isMember()) {
      read.lacksOldThrough().ifPresent(position -> cursors.onCopied(peer, position));
    }
    // A page may show a backlog long before it is complete, because a large body takes time.
    read.firstPage()
        .filter(ReadPage::lackedOld)
        .ifPresent(
            it -> state.backlogs().begin(peer, OptionalInstant.of(it.oldAt()), state.memory()));
  }

  void onComplete(ReadPage page, Instant now) {
    LogMemory memory = state.memory();
    reached = page.next();
    furthest.onComplete(peer, page, memory);
    if (page.lackedSome() && page.details().filter(it -> !it.isLast()).isPresent()) {
      state.backlogs().onBehind(peer, cursorAsOf(), OptionalInstant.of(page.oldAt()), memory);
    }
    state
        .backlogs()
        .onPage(peer, OptionalInstant.of(page.oldAt()), page.records(), page.lackedOld(), memory);
    hasBacklog |= wasUpToDate && page.lackedOld();
    page.details().ifPresent(details -> noteDetails(page, details, now));
    boolean isBeforeJoin = reached.position() <= joinPosition;
    if (isBeforeJoin && !page.missing().isEmpty()) {
      skip(new SkippedRange(peer, reached, page.oldAt()), now);
    }
    boolean mayBeLoss =
        !isBeforeJoin && !cursors.isReadAgain(new SkippedRange(peer, reached, page.arrivedAt()));
    if (mayBeLoss && !page.missing().isEmpty()) {
      openShortfall(now).addMissing(page.missing(), reached, page.arrivedAt());
    }
    if (mayBeLoss && page.hasOversized()) {
      state.losses().record(new Loss(random.nextLong(), peer, reached, 0, 0), now, true);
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
    state.hubs().onPage(peer, details, page.arrivedAt());
    details.firstContact().ifPresent(first -> onFirstContact(first, page, now));
    details.restoreAge().ifPresent(age -> onRestore(page.arrivedAt().minus(age), now));
    for (PageDetails.Omission omission : details.omitted()) {
      Instant newest = page.arrivedAt().minus(omission.age());
      var copy =
          omission
              .source()
              .map(log -> new SkippedRange.Copy(log, omission.sourceThrough(), newest));
      skip(
          copy.isPresent()
              ? new SkippedRange(peer, reached, page.arrivedAt(), copy)
              : new SkippedRange(peer, endOf(omission), newest),
          now);
    }
    for (Loss loss : details.losses()) {
      if (cursors.covers(loss, now)) {
        continue;
      }
      if (loss.position() > joinPosition) {
        openShortfall(now).addLoss(loss);
      } else {
        // It is no loss to this node, but may be one to an older node that relies on it.
        cursors.passOver(loss.source(), loss.through());
        cursors.passOver(peer, reached.at(loss.position()));
      }
    }
  }

  /**
   * A restored log cannot list what it has lost, so only another log shows that this node has it.
   */
  private void onRestore(Instant restoredAt, Instant now) {
    // What such a node lacks has never had a second copy.
    boolean isSurvivorOfPair =
        state.times().isUninterrupted()
            && cursors.neighbours().allMatch(cursors.keysOf(peer).toList()::contains);
    // Its readers have been told, and its history is partial until it has read an intact log.
    boolean isRestoredArchive = state.historyRead() == HistoryRead.RESTORED;
    if (state.times().completeUntil().isBefore(restoredAt)
        && !isSurvivorOfPair
        && !isRestoredArchive) {
      openShortfall(now).addRestore(reached, restoredAt);
    }
  }

  /** A neighbour's cursor may cover the omitted records of a page without the rest of it. */
  private LogPosition endOf(PageDetails.Omission omission) {
    long through = omission.sourceThrough();
    return through > 0 && through < reached.position() ? reached.at(through) : reached;
  }

  private void onFirstContact(PageDetails.FirstContact first, ReadPage page, Instant now) {
    isFirstRead = true;
    cursors.onRefused(peer, reached.at(page.after()));
    Instant since = page.arrivedAt().minus(first.completeAge());
    boolean hasPassedOver = !Ages.isNever(first.completeAge());
    // A restored log leaves out records that this node may have read before.
    var leftOut = new SkippedRange(peer, reached.at(first.start()), since);
    boolean wasRead = cursors.of(peer).filter(it -> GapRule.covers(it, leftOut)).isPresent();
    // A member that has caught up passes over nothing by date. It settles the range below instead.
    boolean predates = trustedDates && !state.times().firstStartTime().isBefore(since);
    if (hasPassedOver && !wasRead && predates) {
      state.times().onPassedOver(since);
    }
    // An unknown neighbour that began after this node was last up to date may lack transactions
    // that have no position in its log. Only the cursor of another neighbour ends that doubt.
    // A hub states that doubt to its leaf as a loss instead.
    boolean isForLeaf = page.details().flatMap(PageDetails::scope).isPresent();
    boolean isDoubted =
        !isForLeaf
            && cursors.of(peer).isEmpty()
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
      openShortfall(now).add(range);
    }
  }

  /** Returns whether a range of this log, or one that its node has passed over, is no gap. */
  boolean settle(SkippedRange range) {
    if (range.log().equals(peer)) {
      return cursors.settle(range, joinPosition, presumedUntil(peer, !isFirstRead), trustsDates());
    }
    Optional<Cursor> own = cursors.of(range.log());
    // Without a cursor there, time chooses where a new node starts.
    boolean isBeforeJoin =
        trustsDates() && !state.times().firstStartTime().isBefore(range.storedBy());
    return cursors.settle(
        range,
        own.map(Cursor::joinPosition).orElse(isBeforeJoin ? range.through().position() : 0),
        presumedUntil(range.log(), own.isPresent()),
        trustsDates());
  }

  /** See {@code GapRule.judge}. */
  private OptionalInstant presumedUntil(PeerId log, boolean hadCursor) {
    OptionalInstant untracked = hadCursor ? OptionalInstant.NONE : cursors.untrackedUntil(log);
    return switch (source.relation()) {
      case MEMBER -> trustsDates() ? untracked : OptionalInstant.NONE;
      case OUTSIDER ->
          hadCursor || config.wantsFullHistory() ? untracked : state.times().completeUntil();
      case TRANSIENT -> state.times().completeUntil();
    };
  }

  private Shortfall openShortfall(Instant now) {
    // In a large open network, new neighbours raise doubts all the time. Only an absence counts.
    if (source.relation() != Relation.TRANSIENT || !wasUpToDate) {
      state.onShortfall(now);
    }
    state.searches().onIncomplete(peer);
    shortfall = shortfall.or(() -> Optional.of(new Shortfall(peer, now)));
    return shortfall.get();
  }

  /** A read has reached the end of the log. */
  void onFinished(LogRead read) {
    // A judged offer stays, because a newer one would report the same ranges again.
    if (read.offer().isPresent() && offer.filter(CursorOffer::isJudged).isEmpty()) {
      offer = read.offer();
    }
    state.backlogs().onPassed(peer, state.memory());
    cursors.onReadToEnd(peer);
    hasBacklog &= read.lacksSome();
    if (shortfall.isEmpty()) {
      onJudged();
      state.hubs().onFinished(peer, read.startedAt());
    }
  }

  /** Whatever was missing is recorded as a loss, or has turned out to be none. */
  void onJudged() {
    shortfall = Optional.empty();
    isFirstRead &= !source.isRead();
    moveCursor(new OptionalInstant(source.followedAt()), Long.MAX_VALUE);
  }

  // The cursor.

  LogPosition cursor() {
    return cursors.of(peer).map(Cursor::position).orElse(LogPosition.NONE);
  }

  private OptionalInstant cursorAsOf() {
    return cursors.of(peer).map(Cursor::asOf).orElse(OptionalInstant.NONE);
  }

  /**
   * @param endedAt when the log last ended at or before the new position; none if unknown
   * @param maxOwnStep limit for how far the cursor's position in this node's own log moves
   */
  private void moveCursor(OptionalInstant endedAt, long maxOwnStep) {
    if (shortfall.isPresent()) {
      return;
    }
    long own = cursors.of(peer).map(Cursor::ownPosition).orElse(0L);
    if (endedAt.isPresent() || cursors.isRecent(peer)) {
      own += Math.min(maxOwnStep, state.memory().end() - own);
    }
    cursors.put(peer, new Cursor(reached, joinPosition, 0, own, endedAt.later(cursorAsOf()), true));
  }

  boolean hasOffer() {
    return offer.isPresent();
  }

  /**
   * Takes the neighbour's cursors, once this node has all that the neighbour had by then. If they
   * would carry this node over what the neighbour has passed over, that is a shortfall first.
   */
  List<CursorOffer.Entry> takeOffered(Instant now) {
    if (offer.isEmpty() || source.read().isPresent() || shortfall.isPresent()) {
      return List.of();
    }
    CursorOffer taken = offer.get();
    taken.judgeOnceReached(reached, cursors, range -> skip(range, now));
    if (!taken.isJudged() || shortfall.isPresent()) {
      return List.of();
    }
    offer = Optional.empty();
    if (source.isMember()) {
      state.times().onCaughtUp();
      List<PeerId> keys = cursors.keysOf(peer).toList();
      cursors.of(peer).ifPresent(own -> state.losses().recover(keys, peer, own));
      if (!taken.hasPassedOverSince(state.times().firstStartTime())) {
        taken.entries().stream()
            .filter(CursorOffer.Entry::isAdoptable)
            .forEach(it -> state.losses().recover(keys, it.log(), it.cursor()));
      }
    }
    return taken.entries();
  }
}
