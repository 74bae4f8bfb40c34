package dev.sorcha.peer.core.history.reading;

import dev.sorcha.peer.core.boundary.CatchUpState;
import dev.sorcha.peer.core.boundary.CatchUpState.Unserved;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.LogMemory;
import dev.sorcha.peer.core.boundary.LogPosition;
import dev.sorcha.peer.core.boundary.LogQuery;
import dev.sorcha.peer.core.boundary.OptionalInstant;
import dev.sorcha.peer.core.boundary.PageDetails;
import dev.sorcha.peer.core.history.Ages;
import dev.sorcha.peer.core.history.HistoryConfig;
import dev.sorcha.peer.core.history.HistoryState;
import dev.sorcha.peer.core.model.Check;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Times;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.random.RandomGenerator;

/**
 * Decides when the log of one neighbour is read, and runs those reads. Their pages go to the {@link
 * LogAccount}.
 */
final class LogSource {

  /** What this node can know about the part of the log that it has not read itself. */
  enum Relation {
    /** Members pass their cursors on, so each has one in every log. */
    MEMBER,
    /** A peer in a small open network, whose own cursors vouch for the other logs. */
    OUTSIDER,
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
  private final LogAccount account;
  private final BodyRetries bodyRetries;
  private final HistoryCheck history;

  /** While it is pending, a read is due or in progress. */
  private final FullRead fullRead = new FullRead();

  private Relation relation = Relation.OUTSIDER;
  private Phase phase = new Unlinked();

  /** See {@link LogQuery#agreedRound}. It is 0 unless a read is due or in progress. */
  private long agreedRound;

  /** When the last read began that reached the end of the log on this link; empty without one. */
  private Optional<Instant> readAt = Optional.empty();

  /** See {@link PageDetails#isRestored}, as of the latest page. */
  private boolean isRestored;

  /** The pause after the next failed save. Unlike other pauses, no news shortens it. */
  private Duration savePause = Duration.ZERO;

  private OptionalInstant savePauseEnd = OptionalInstant.NONE;
  private OptionalInstant cursorsAskedAt = OptionalInstant.NONE;
  private LogPosition acknowledged = LogPosition.NONE;

  /** The end of this node's log when the turn passed on, until the next request. */
  private OptionalLong endAtYield = OptionalLong.empty();

  LogSource(
      PeerId peer,
      HistoryConfig config,
      HistoryState state,
      FurthestRead furthest,
      HistoryCheck history,
      RandomGenerator random) {
    this.history = history;
    this.peer = peer;
    this.config = config;
    this.state = state;
    this.account = new LogAccount(this, config, state, furthest, random);
    this.bodyRetries = new BodyRetries(peer, config, state);
  }

  PeerId peer() {
    return peer;
  }

  boolean isMember() {
    return relation == Relation.MEMBER;
  }

  Relation relation() {
    return relation;
  }

  LogAccount account() {
    return account;
  }

  // The link.

  void onLinked(Relation who) {
    relation = who;
    phase = new Idle();
    cursorsAskedAt = OptionalInstant.NONE;
    acknowledged = LogPosition.NONE;
    account.onLinked();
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
    if (phase instanceof Idle && !isReadSince(time)) {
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
    savePauseEnd = OptionalInstant.of(now.plus(savePause));
    savePause = Times.shorter(savePause.multipliedBy(2).plus(config.retryDelay()), MAX_SAVE_PAUSE);
  }

  /** The store has failed or recovered, so earlier reads no longer show this node as current. */
  void startOver(Instant now) {
    fullRead.end(FullRead.Status.NOT_SAVED);
    readAt = Optional.empty();
    savePause = Duration.ZERO;
    savePauseEnd = OptionalInstant.NONE;
    plan(now, 0);
  }

  /** Drops what the first read has found, and goes on from a cursor that has turned up. */
  void resumeFromCursor(Instant now) {
    account.resumeFromCursor();
    readAt = Optional.empty();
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
    if (isMember() && !account.hasOffer()) {
      cursorsAskedAt = OptionalInstant.NONE;
    }
  }

  boolean wantsTurn(Instant now) {
    return switch (phase) {
      case Unlinked(), Idle() -> false;
      case Due(var at) -> !at.isAfter(now) && !savePauseEnd.isAfter(now);
      case Reading(var read, _) -> read.wantsTurn();
    };
  }

  Optional<LogRead> read() {
    return phase instanceof Reading(var read, _) ? Optional.of(read) : Optional.empty();
  }

  /** The read that is known to be in progress. */
  LogRead current() {
    return read().orElseThrow();
  }

  /** Begins or continues a read, as far as there is room. */
  void advance(LogReader.Local local, Relation who, boolean mayAsk, Instant now, Effects out) {
    relation = isMember() ? relation : who;
    if (phase instanceof Due) {
      var read = new LogRead(peer, account.reached(), account.joinPosition(), config, local, now);
      phase = new Reading(read, new Idle());
      account.onReadBegun(now);
      fullRead.onReadBegun();
      bodyRetries.onReadBegun(now);
    }
    LogRead current = current();
    current.fetch(now, out);
    if (mayAsk && current.mayAsk()) {
      boolean areCursorsDue = !cursorsAskedAt.isAfter(now.minus(config.cursorExchangeInterval()));
      endAtYield = OptionalLong.empty();
      current.ask(query(areCursorsDue && relation != Relation.TRANSIENT, now), now, out);
    }
  }

  /** Another log is read now, although a page of this one may be on its way. */
  void onYielded() {
    read().ifPresent(LogRead::shrink);
    endAtYield = OptionalLong.of(state.memory().end());
  }

  /**
   * Begins the read again if other reads have used up the reserve of its request. The page may then
   * list what this node has had and forgotten. Returns whether they have.
   */
  boolean restartIfOutdated(Instant now) {
    LogMemory memory = state.memory();
    boolean isOutdated =
        endAtYield.isPresent()
            && memory.horizon().isPresent()
            && memory.end() - endAtYield.getAsLong() > memory.reserve();
    if (isOutdated) {
      restartRead(now);
    }
    return isOutdated;
  }

  Frame.History.Ask position(Instant now) {
    LogPosition reached = account.reached();
    return new Frame.History.Ask(reached.position(), query(false, now).of(reached.run(), 1));
  }

  private LogQuery query(boolean wantsCursors, Instant now) {
    ReadLimits limits = account.limits();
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
    LogRead read = current();
    account.onOpenPages(read);
    for (var next = read.takeComplete(); next.isPresent(); next = read.takeComplete()) {
      ReadPage page = next.get();
      Optional<List<String>> patterns = page.details().flatMap(PageDetails::changedPatterns);
      if (patterns.isPresent()) {
        onPatternsChanged(patterns.get(), now);
        return false;
      }
      page.retried().ifPresentOrElse(it -> onRetried(it, page), () -> onComplete(page, now));
    }
    bodyRetries.extend(read, now, out);
    return read.isFinished();
  }

  private void onComplete(ReadPage page, Instant now) {
    savePause = Duration.ZERO;
    account.onComplete(page, now);
    history.onComplete(peer, page);
    isRestored = page.details().filter(PageDetails::isRestored).isPresent();
    if (relation != Relation.TRANSIENT) {
      bodyRetries.onPage(page);
    }
  }

  private void onRetried(Unserved earlier, ReadPage page) {
    state.unserved().onRetried(earlier, page.unserved());
    if (isMember() && page.lackedSome() && page.unserved().size() < page.records()) {
      state.cursors().onCopied(peer, account.reached().position());
    }
  }

  /** The hub applies other patterns than this leaf has asked for, so the read begins again. */
  private void onPatternsChanged(List<String> patterns, Instant now) {
    if (state.hubs().onPatterns(peer, patterns, account.cursor())) {
      state.cursors().rewind(peer);
      account.jumpTo(LogPosition.NONE);
      acknowledged = LogPosition.NONE;
      readAt = Optional.empty();
    }
    restartRead(now);
  }

  private void restartRead(Instant now) {
    if (phase instanceof Reading(var read, var then)) {
      phase = new Reading(read.from(account.reached(), account.joinPosition(), now), then);
    }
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
    account.onFinished(ended);
    history.onReadToEnd(peer, isRestored, now);
    if (fullRead.isPending()) {
      plan(now, 0);
    }
  }

  boolean isRestored() {
    return isRestored;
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
    return readAt.filter(_ -> !hasShortfall());
  }

  boolean hasShortfall() {
    return account.shortfall().isPresent();
  }

  // Cursors.

  void onCursors(Frame.History.Cursors frame, Instant now) {
    int maxEntries = isMember() ? 2 * CatchUpState.MAX_ROWS : Frame.History.Cursors.MAX;
    read().ifPresent(read -> read.onCursors(frame, maxEntries, now));
    cursorsAskedAt = OptionalInstant.of(now);
  }

  /** Whether a cursor lies ahead, and a read can move there because no response is on its way. */
  boolean mayAdopt(LogPosition position) {
    return read().map(LogRead::isQuiet).orElse(true)
        && (state.cursors().of(peer).isEmpty()
            || position.position() > account.cursor().position());
  }

  /**
   * A neighbour's cursor in this log was adopted. A waiting read moves there too: it would
   * otherwise ask with a recent cursor for what this node has stored and forgotten meanwhile.
   */
  void onAdopted(LogPosition position, Instant now) {
    if (position.position() > account.reached().position()) {
      account.jumpTo(position);
      restartRead(now);
    }
  }

  /** Tells the neighbour the saved cursor, if it has moved. */
  void acknowledge(Effects out) {
    LogPosition saved = state.savedAt(peer);
    if (isLinked() && !saved.equals(acknowledged)) {
      acknowledged = saved;
      out.send(peer, new Frame.History.Ack(saved));
    }
  }

  void checkInvariants() {
    read().ifPresent(LogRead::checkInvariants);
    Check.invariant(
        isLinked() || (hasShortfall() && !isRead()),
        "a source without a link has only a shortfall");
    Check.invariant(
        phase instanceof Due
            || phase instanceof Reading
            || (agreedRound == 0 && !fullRead.isPending()),
        "an agreed round or a pending full read has a read that is due or in progress");
  }
}
