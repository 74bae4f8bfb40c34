package dev.sorcha.peer.core.history.reading;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LineActivity;
import dev.sorcha.peer.core.boundary.LogPosition;
import dev.sorcha.peer.core.boundary.NeighbourLogs;
import dev.sorcha.peer.core.boundary.OptionalInstant;
import dev.sorcha.peer.core.history.HistoryConfig;
import dev.sorcha.peer.core.history.HistoryState;
import dev.sorcha.peer.core.history.reading.LogSource.Relation;
import dev.sorcha.peer.core.model.Check;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Reads the log of each neighbour from a cursor, oldest first, and fetches what this node lacks. A
 * log is read when its link opens, after each round of reconciliation, and when its node says so.
 *
 * <p>Invariant: only the source that has the turn has requests for bodies outstanding, so no body
 * is fetched twice. It passes the turn on when it waits for others or for a single page, so that a
 * silent peer delays nobody, and when it has had the turn for a minute.
 */
public final class LogReader implements NeighbourLogs {

  /** What the reader needs from the rest of this node. */
  public interface Local {
    /** Whether a transaction is on this node's disk, as far as memory tells. */
    boolean isStored(TxId id);

    /** Whether gossip is fetching or saving a transaction of a peer's log, or has it in line. */
    boolean isArriving(PeerId from, Announcement what);

    /** Whether a peer keeps answering that it lacks a large body which its log has listed. */
    boolean isDenied(PeerId from, Announcement what);

    /** The bytes of a large body that are here while the rest is not. */
    long arrivedBytes(Announcement what);

    /** Lets gossip fetch transactions without announcing them. */
    void fetch(PeerId from, List<Announcement> entries, Instant now, Effects out);

    /**
     * Saves a verified body.
     *
     * @param firstSeen present if it is old, and so must not be offered to others as new
     */
    void save(PeerId from, Transaction body, Optional<Instant> firstSeen, Effects out);

    /** Exempts requested bytes from the peer's limit, if they are history that was asked for. */
    void expect(PeerId from, long bytes, Instant now);

    long maxTransactionBytes();

    /** Whether a peer is a member of this private network. */
    boolean isMember(PeerId peer);

    /** Whether the network is too large for a full mesh. */
    boolean isLargeNetwork(Instant now);

    /** A peer's log was read to its end. */
    void onLogRead(PeerId peer, Instant now, Effects out);
  }

  /** After this time, a source lets others read; after ten times as long, it is interrupted. */
  private static final Duration TURN = Duration.ofMinutes(1);

  /** In a large network, a link that has lasted this long is no audit connection. */
  private static final Duration LASTING_LINK = Duration.ofSeconds(10);

  /** Fewer fetched transactions reach the other neighbours by reconciliation. */
  private static final int MIN_BACKLOG = 32;

  private static final int MAX_ABANDONED = 1_000;

  private final HistoryConfig config;
  private final Local local;
  private final LineActivity line;
  private final HistoryState state;
  private final FurthestRead furthest = new FurthestRead();
  private final RandomGenerator random;

  /** The sources, in the order of their turns. */
  private final LinkedHashMap<PeerId, LogSource> sources = new LinkedHashMap<>();

  /** Those that have a read; usually none. */
  private final LinkedHashSet<LogSource> reading = new LinkedHashSet<>();

  /** Peers whose responses to an abandoned read may still arrive, even on their next link. */
  private final LinkedHashSet<PeerId> abandoned = new LinkedHashSet<>();

  /** The logs to read from their beginning, once no read or shortfall of theirs is open. */
  private final LinkedHashSet<PeerId> dueRewinds = new LinkedHashSet<>();

  private final LossDetector losses;
  private final IdRelease release;
  private final ReadProgress progress;
  private final HistoryCheck history;
  private Optional<LogSource> turn = Optional.empty();
  private OptionalInstant turnSince = OptionalInstant.NONE;
  private boolean needsStep;
  private boolean isSuspended;
  private long fetchedSinceTick;

  /** The number of ticks that still tell the neighbours of records that were not relayed. */
  private int dueNotices;

  public LogReader(
      HistoryConfig config,
      Local local,
      LineActivity line,
      HistoryState state,
      RandomGenerator random) {
    this.config = config;
    this.local = local;
    this.line = line;
    this.state = state;
    this.random = random;
    this.losses = new LossDetector(config, state, sources, random);
    this.release = new IdRelease(config, state, sources);
    this.progress = new ReadProgress(config, state, reading);
    this.history = new HistoryCheck(config, state);
  }

  public ReadProgress progress() {
    return progress;
  }

  /** Whether this node can find in a peer's log what it does not take from that peer now. */
  public boolean canReadLater(PeerId peer) {
    LogSource source = sources.get(peer);
    return source != null && source.isLinked();
  }

  // Links.

  /** A peer has exchanged hellos. May be called repeatedly. */
  public void onPeerUp(PeerId peer, boolean isArchive, Instant now) {
    if (!sources.containsKey(peer)) {
      state.cursors().inherit(peer);
      sources.put(peer, new LogSource(peer, config, state, furthest, history, random));
    }
    LogSource source = source(peer);
    if (source.isLinked()) {
      return;
    }
    boolean hasWantedHistory = isArchive && config.wantsFullHistory();
    boolean isReturning =
        local.isMember(peer) && state.cursors().neighbours().anyMatch(peer::equals);
    boolean mayBeBrief =
        local.isLargeNetwork(now) && !isReturning && isUpToDate() && !hasWantedHistory;
    source.onLinked(relationTo(peer, now));
    if (local.isMember(peer)) {
      state.cursors().onMemberLinked();
    }
    progress.onLinked(peer, isArchive);
    source.plan(mayBeBrief ? now.plus(LASTING_LINK) : now, 0);
    needsStep = true;
  }

  /**
   * A key has succeeded another. A node that was away learns this only after the link has opened,
   * and has begun to read records again that it may have forgotten.
   */
  public void onKeyChanged(PeerId successor, Instant now, Effects out) {
    LogSource source = sources.get(successor);
    if (source != null
        && source.isLinked()
        && source.account().isAtFirstContact()
        && !losses.isJudging(source)
        && state.cursors().inheritLate(successor)) {
      source.read().ifPresent(_ -> end(source, "its earlier key has a cursor", now, out));
      source.resumeFromCursor(now);
      needsStep = true;
    }
  }

  private LogSource source(PeerId known) {
    return Objects.requireNonNull(sources.get(known));
  }

  private Stream<PeerId> linkedLogs() {
    return sources.values().stream().filter(LogSource::isLinked).map(LogSource::peer);
  }

  private Relation relationTo(PeerId peer, Instant now) {
    if (local.isMember(peer)) {
      return Relation.MEMBER;
    }
    return local.isLargeNetwork(now) ? Relation.TRANSIENT : Relation.OUTSIDER;
  }

  private boolean isTransient(PeerId peer, Instant now) {
    return relationTo(peer, now) == Relation.TRANSIENT;
  }

  public void onPeerDown(PeerId peer, Instant now, Effects out) {
    LogSource source = sources.get(peer);
    if (source != null) {
      abandoned.remove(peer);
      source.read().ifPresent(_ -> end(source, "the link has closed", now, out));
      source.onUnlinked();
      progress.onUnlinked(peer);
      sources.values().removeIf(it -> it == source && !it.hasShortfall());
    }
  }

  /** Whether some neighbour's log was read to its end on its present link. */
  public boolean isUpToDate() {
    return sources.values().stream().anyMatch(it -> it.followedAt().isPresent());
  }

  @Override
  public boolean isBusyWith(PeerId peer, Instant now) {
    LogSource source = sources.get(peer);
    if (source == null || isSuspended) {
      return source != null;
    }
    // An audit connection would end while it waits behind neighbours that withhold bodies.
    return isTransient(peer, now)
        ? turn.equals(Optional.of(source))
        : source.read().isPresent() || source.wantsTurn(now);
  }

  /**
   * A submission has arrived from its origin's outbox. Until the origin's log has been read, it
   * counts as part of a backlog.
   *
   * @return the peers that will be told to read it from this node's log; none for a live one
   */
  public List<PeerId> onSubmissionOf(PeerId origin, Instant now) {
    LogSource source = sources.get(origin);
    if (source == null || !source.isLinked() || source.isRead() || isTransient(origin, now)) {
      return List.of();
    }
    // The first notice may precede the commit.
    dueNotices = 2;
    return linkedLogs().toList();
  }

  /** Whether a peer's log was read to its end on its present link. */
  public boolean hasRead(PeerId peer) {
    LogSource source = sources.get(peer);
    return source != null && source.isRead();
  }

  /** How far this node has read a linked log, with the limits of its next request. */
  public Optional<Frame.History.Ask> positionIn(PeerId peer, Instant now) {
    return Optional.ofNullable(sources.get(peer))
        .filter(LogSource::isLinked)
        .map(it -> it.position(now));
  }

  @Override
  public boolean leavesClaimsToRead(PeerId peer, Instant now) {
    return state.memory().beginsWithBacklog() && canReadLater(peer) && !isTransient(peer, now);
  }

  public boolean isReading() {
    return !reading.isEmpty();
  }

  @Override
  public void plan(PeerId peer, Instant now) {
    Optional.ofNullable(sources.get(peer)).ifPresent(source -> source.plan(now, 0));
    needsStep = true;
  }

  @Override
  public void onRoundEnded(PeerId peer, long round, Instant now) {
    LogSource source = sources.get(peer);
    if (source != null) {
      source.plan(source.isRead() ? now : now.plus(LASTING_LINK), round);
      needsStep = true;
    }
  }

  /** Reads the log of every neighbour again from its beginning. An absent one is read later. */
  public void readAgain() {
    state.cursors().neighbours().forEach(dueRewinds::add);
    dueRewinds.addAll(sources.keySet());
    needsStep = true;
  }

  /**
   * Decides whether this node has the full history. Runs once a second.
   *
   * @param awaitsArchive whether there is an archive to wait for, and none has been read
   */
  public void checkHistory(boolean awaitsArchive, Instant now) {
    if (!config.wantsFullHistory()) {
      return;
    }
    if (!awaitsArchive) {
      history.conclude(areLogsRead(now));
    }
    for (LogSource source : sources.values()) {
      boolean isArchive = progress.isArchive(source.peer());
      if (source.followedAt().isPresent()
          && !source.isRestored()
          && (isArchive || !isTransient(source.peer(), now))
          && history.wantsAgain(source.peer(), isArchive, now)) {
        dueRewinds.add(source.peer());
        needsStep = true;
      }
    }
  }

  /** Returns false if it has to wait. */
  private boolean rewind(PeerId peer, Instant now) {
    LogSource source = sources.get(peer);
    if (source != null && (source.read().isPresent() || source.hasShortfall())) {
      return false;
    }
    state.cursors().readAgain(peer);
    if (source != null) {
      source.resumeFromCursor(now);
      source.planWithCursors(now);
    }
    return true;
  }

  /** The linked members that serve their logs. */
  public List<PeerId> memberLogs() {
    return linkedLogs().filter(local::isMember).toList();
  }

  /** Requests a full read of one of the {@link #memberLogs}. */
  public FullRead readFully(PeerId peer, Instant now) {
    FullRead read = source(peer).fullRead();
    read.request();
    if (isSuspended) {
      read.end(FullRead.Status.NOT_SAVED);
    }
    plan(peer, now);
    return read;
  }

  /** Whether a read that began before a time still fetches transactions from a member. */
  public boolean isFetchingFromMember(Instant before) {
    return reading.stream()
        .filter(source -> local.isMember(source.peer()))
        .map(LogSource::current)
        .anyMatch(read -> read.lacksSome() && read.startedAt().isBefore(before));
  }

  // Responses.

  private Optional<LogRead> readOf(PeerId peer) {
    needsStep = true;
    return Optional.ofNullable(sources.get(peer)).flatMap(LogSource::read);
  }

  public void onPage(PeerId from, Frame.History.Page page, Instant now, Effects out) {
    LogRead read = readOf(from).orElse(null);
    if (read == null
        || !read.awaits(page)
        || !state.hubs().accepts(from, page)
        || source(from).restartIfOutdated(now)) {
      return;
    }
    read.onPage(page, source(from).account().maxJoinPosition(), now, out);
  }

  /** The store has looked up the transactions of the page that ends at a position. */
  public void onPageChecked(Input.MissingFound found, long through, Instant now, Effects out) {
    Optional<LogRead> read = readOf(found.peer());
    if (read.isPresent() && found.hasFailed()) {
      LogSource source = source(found.peer());
      source.onSaveFailed(now);
      end(source, "the store cannot be read", now, out);
    } else {
      read.ifPresent(it -> it.onChecked(through, found.missing(), now, out));
    }
  }

  public void onShortfallChecked(List<TxId> missing, Instant now, Effects out) {
    if (losses.onChecked(missing, now, out)) {
      notifyReaders(_ -> true, out);
    }
    sources.values().forEach(source -> adopt(source, now));
    sources.values().removeIf(it -> !it.isLinked() && !it.hasShortfall());
  }

  /**
   * Saves bodies. Returns the first one that was not requested, which is a fault of the peer. Those
   * that come before a read's first request prove nothing: the peer may have taken this link for a
   * crossing dial, and be answering an earlier process with this node's key.
   */
  public Optional<TxId> onBodies(PeerId from, List<Transaction> bodies, Instant now, Effects out) {
    Optional<LogRead> read = readOf(from);
    for (Transaction body : bodies) {
      if (read.isPresent() && read.get().onBody(body, now, out)) {
        progress.onFetched(body.size());
        fetchedSinceTick++;
      } else if (read.filter(LogRead::hasRequestedBodies).isPresent()
          && !abandoned.contains(from)) {
        end(source(from), "it sent other transactions than requested", now, out);
        return Optional.of(body.id());
      }
    }
    return Optional.empty();
  }

  public void onUnavailable(PeerId from, Frame.History.Unavailable frame) {
    readOf(from).ifPresent(read -> read.onUnavailable(frame));
  }

  public void onRefused(PeerId from, Instant now, Effects out) {
    if (readOf(from).isPresent()) {
      source(from).fullRead().onRefused();
      end(source(from), "the peer is busy", now, out);
    }
  }

  public void onCursors(PeerId from, Frame.History.Cursors frame, Instant now) {
    Optional.ofNullable(sources.get(from)).ifPresent(source -> source.onCursors(frame, now));
  }

  // The store.

  /** When a transaction reached a neighbour, if it is an old one that a read waits for. */
  public Optional<Instant> firstSeen(TxId id) {
    return reading.stream().flatMap(source -> source.current().firstSeen(id).stream()).findFirst();
  }

  /** A transaction is on this node's disk. */
  public void onStored(TxId id, Instant now) {
    boolean isCounted = false;
    for (LogSource source : reading) {
      LogRead read = source.current();
      OptionalLong size = read.onStored(id, now);
      if (size.isPresent() && !isCounted) {
        isCounted = true;
        read.meter().onFetched(size.getAsLong());
        progress.onFetched(size.getAsLong());
      }
      needsStep = true;
    }
  }

  /** A transaction is on this node's disk that no round will show to the neighbours. */
  public void onStoredOld() {
    history.onStoredOld();
    dueNotices = Math.max(dueNotices, 1);
  }

  /** This node's log has grown by a considerable part of what it remembers. */
  public void onLogGrown() {
    sources.values().forEach(LogSource::onOwnLogGrown);
  }

  /** A transaction could not be saved, because the disk is full or has failed. */
  public void onSaveFailed(TxId id, String detail, Instant now, Effects out) {
    for (LogSource source : List.copyOf(reading)) {
      if (source.current().has(id)) {
        source.onSaveFailed(now);
        end(source, "not saved: " + detail, now, out);
      }
    }
  }

  /** Whether this node cannot store, or has yet to judge what a log could not supply. */
  public boolean mayLackSome() {
    return isSuspended || sources.values().stream().anyMatch(LogSource::hasShortfall);
  }

  /** No log is read while this node cannot store. Afterwards, each is read as on a new link. */
  public void onStorageChanged(boolean canStore, Instant now, Effects out) {
    isSuspended = !canStore;
    state.times().onStorageChanged();
    List.copyOf(reading).forEach(source -> end(source, "this node cannot store", now, out));
    sources.values().forEach(source -> source.startOver(now));
    losses.restartWait(now);
    needsStep = true;
  }

  public boolean isSuspended() {
    return isSuspended;
  }

  /** The cursors are saved, so members may release what this node has read. */
  public void acknowledge(Effects out) {
    sources.values().stream()
        .filter(source -> local.isMember(source.peer()))
        .forEach(source -> source.acknowledge(out));
  }

  /** Tells a member to read on, because its cursor would otherwise hold retention back. */
  @Override
  public void onUncomparedRecords(PeerId member, Effects out) {
    notifyReaders(peer -> peer.equals(member) && local.isMember(peer), out);
  }

  /**
   * Lets the store forget the IDs that no read needs. Runs once a second, or less often on an idle
   * leaf.
   */
  public void releaseIds(Predicate<PeerId> isRemoved, Instant now) {
    release.onTick(isRemoved, now);
  }

  // Turns.

  /** Runs once a second. */
  public void onTick(Instant now, Effects out) {
    for (LogSource source : List.copyOf(reading)) {
      LogRead read = source.current();
      read.onTick(now, out);
      if (read.isSilent(line, now) || read.isStalled(now)) {
        source.fullRead().end(FullRead.Status.FAILED);
      }
      if (read.isSilent(line, now)) {
        end(source, "no response for " + config.silence().toSeconds() + " s", now, out);
      }
    }
    if (turn.isPresent()
        && turnSince.isBefore(now.minus(TURN.multipliedBy(10)))
        && next(now).isPresent()) {
      end(turn.get(), "other peers have waited too long", now, out);
    }
    if (dueNotices > 0 || fetchedSinceTick >= MIN_BACKLOG) {
      dueNotices = Math.max(0, dueNotices - 1);
      notifyReaders(peer -> !isTransient(peer, now), out);
    }
    fetchedSinceTick = 0;
    sources.values().forEach(source -> source.planPostponedRetries(now));
    if (!isSuspended) {
      losses.onTick(now, out);
    }
    needsStep = true;
  }

  /**
   * The source of a backlog is told too, so that its cursor keeps up with what this log forgets.
   */
  private void notifyReaders(Predicate<PeerId> isTold, Effects out) {
    linkedLogs().filter(isTold).forEach(peer -> out.send(peer, new Frame.History.More()));
  }

  /** Ends a batch: moves cursors, passes the turn on, and sends requests. */
  public void onBatchEnded(Instant now, Effects out) {
    if (!needsStep) {
      return;
    }
    needsStep = false;
    List.copyOf(reading).forEach(source -> complete(source, now, out));
    dueRewinds.removeIf(peer -> rewind(peer, now));
    Optional<LogSource> waiting = isSuspended ? Optional.empty() : next(now);
    boolean isOver = waiting.isPresent() && turnSince.isBefore(now.minus(TURN));
    turn.ifPresent(source -> advance(source, !isOver, now, out));
    if (waiting.isPresent()
        && turn.flatMap(LogSource::read).filter(read -> !read.mayYield()).isEmpty()) {
      turn.ifPresent(LogSource::onYielded);
      turn = waiting;
      turnSince = OptionalInstant.of(now);
      sources.putLast(waiting.get().peer(), waiting.get());
      reading.add(waiting.get());
      advance(waiting.get(), true, now, out);
    }
    turnSince = waiting.isEmpty() ? OptionalInstant.of(now) : turnSince;
  }

  private Optional<LogSource> next(Instant now) {
    for (LogSource source : sources.values()) {
      if (source.wantsTurn(now) && !turn.equals(Optional.of(source))) {
        return Optional.of(source);
      }
    }
    return Optional.empty();
  }

  private void advance(LogSource source, boolean mayAsk, Instant now, Effects out) {
    source.advance(local, relationTo(source.peer(), now), mayAsk, now, out);
    progress.onStep(source, out);
  }

  private void complete(LogSource source, Instant now, Effects out) {
    if (source.current().isBehind(now) || isTransient(source.peer(), now)) {
      state.holdIds();
    }
    if (source.completePages(now, out)) {
      end(source, "", now, out);
      adopt(source, now);
      local.onLogRead(source.peer(), now, out);
    }
  }

  private void adopt(LogSource from, Instant now) {
    boolean hasWhole = history.hasWhole(from.peer());
    if (hasWhole) {
      state.cursors().of(from.peer()).ifPresent(it -> state.losses().recoverAll(from.peer(), it));
    }
    for (CursorOffer.Entry offered : from.account().takeOffered(now)) {
      if (hasWhole) {
        state.losses().recoverAll(offered.log(), offered.cursor());
      }
      LogPosition position = offered.cursor().position();
      Optional<LogSource> other = Optional.ofNullable(sources.get(offered.log()));
      if (!offered.isAdoptable()
          || !local.isMember(from.peer())
          || !other.map(it -> it.mayAdopt(position)).orElse(true)) {
        state.cursors().vouch(offered.log(), offered.cursor());
      } else if (state.cursors().adopt(offered.log(), offered.cursor(), now)) {
        other.ifPresent(it -> it.onAdopted(position, now));
      }
    }
  }

  private void end(LogSource source, String reason, Instant now, Effects out) {
    LogRead read = source.current();
    if (!read.isQuiet()) {
      abandoned.addLast(source.peer());
      if (abandoned.size() > MAX_ABANDONED) {
        abandoned.removeFirst();
      }
    }
    progress.onEnded(source, reason, now, out);
    source.endRead(now);
    reading.remove(source);
    turn = turn.filter(it -> it != source);
    needsStep = true;
  }

  // Status.

  /** Whether this node has yet to catch up with the linked logs. */
  public boolean isBehind(Instant now) {
    // In a large network, new links open all the time, so one log that was read is enough.
    return progress.hasBacklog()
        || (sources.values().stream().anyMatch(it -> it.isLinked() && !it.isRead())
            && !(local.isLargeNetwork(now)
                && sources.values().stream().anyMatch(LogSource::isRead)));
  }

  /** Whether this node has caught up, and has judged whatever the logs could not supply. */
  public boolean areLogsRead(Instant now) {
    return isUpToDate()
        && !isBehind(now)
        && sources.values().stream().noneMatch(LogSource::hasShortfall);
  }

  /**
   * When this node last had everything of a linked neighbour. What gossip has brought since may be
   * incomplete, for example after a disk error. Without a log to read, only gossip can tell.
   */
  public Optional<Instant> completeAt(Instant now) {
    return sources.isEmpty()
        ? Optional.of(now)
        : sources.values().stream()
            .flatMap(it -> it.followedAt().stream())
            .max(Comparator.naturalOrder());
  }

  /** Throws if an invariant of the reader is broken. */
  public void checkInvariants() {
    for (LogSource source : sources.values()) {
      source.checkInvariants();
      Check.invariant(
          reading.contains(source) == source.read().isPresent(), "the reader knows its reads");
      Check.invariant(
          turn.equals(Optional.of(source)) || source.read().filter(LogRead::needsTurn).isEmpty(),
          "only the source with the turn waits for more than a page");
    }
    Check.invariant(
        turn.map(reading::contains).orElse(true), "the source with the turn has a read");
  }
}
