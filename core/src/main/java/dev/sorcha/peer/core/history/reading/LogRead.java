package dev.sorcha.peer.core.history.reading;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.CatchUpState.Unserved;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.HistoryPage;
import dev.sorcha.peer.core.boundary.LineActivity;
import dev.sorcha.peer.core.boundary.LogPosition;
import dev.sorcha.peer.core.boundary.LogQuery;
import dev.sorcha.peer.core.boundary.LookupFor;
import dev.sorcha.peer.core.boundary.PageDetails;
import dev.sorcha.peer.core.history.HistoryConfig;
import dev.sorcha.peer.core.model.Check;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Times;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * One pass over a neighbour's log, from a position to its end. Pages complete in order.
 *
 * <p>Invariants: the pages here and those requested are at most {@link HistoryConfig#maxPages}.
 * Bodies are requested in the order of the log, and only while fewer than {@value
 * #MAX_FETCHING_BYTES} bytes are on their way to the disk.
 */
final class LogRead {

  /** This fills a line of 100 ms at 40 MB/s, or of 600 ms at 55 Mbit/s. */
  private static final long MAX_FETCHING_BYTES = 4 << 20;

  /** The number of pages per request doubles while they arrive within this time. */
  private static final Duration QUICK_RESPONSE = Duration.ofSeconds(3);

  private static final int MAX_DOUBLINGS = 5;

  private final PeerId peer;
  private final HistoryConfig config;
  private final LogReader.Local local;
  private final long start;
  private final Instant startedAt;
  private final ArrayDeque<ReadPage> pages = new ArrayDeque<>();
  private final ReadMeter meter;

  /** The position after which the next page begins. */
  private LogPosition next;

  /** The last position that predates this node. No page spans it. */
  private long joinPosition;

  /** A page that was ended there. It lists later records too, which must not be fetched twice. */
  private Optional<ReadPage> shortened = Optional.empty();

  private Optional<CursorOffer> offer = Optional.empty();
  private int askedPages;
  private int pagesPerRequest = 1;
  private Instant askedAt;
  private boolean isAtEnd;
  private long fetchingBytes;
  private Instant progressAt;

  /** How often waiting transactions were asked for again without any progress. */
  private int retries;

  private Instant retriedAt;
  private boolean hasRequestedBodies;
  private boolean lacksSome;

  LogRead(
      PeerId peer,
      LogPosition after,
      long joinPosition,
      HistoryConfig config,
      LogReader.Local local,
      Instant now) {
    this.peer = peer;
    this.next = after;
    this.joinPosition = joinPosition;
    this.start = after.position();
    this.config = config;
    this.local = local;
    this.startedAt = now;
    this.askedAt = now;
    this.progressAt = now;
    this.retriedAt = now;
    this.meter = new ReadMeter(peer, pages, local::arrivedBytes, now);
  }

  /** Returns a new read of the same log. */
  LogRead from(LogPosition after, long join, Instant now) {
    return new LogRead(peer, after, join, config, local, now);
  }

  // Pages.

  /**
   * Whether there is room for further pages. Behind a deferred transaction they would overtake it.
   */
  boolean mayAsk() {
    return !isAtEnd
        && askedPages == 0
        && shortened.filter(pages::contains).isEmpty()
        && pages.size() < config.maxPages()
        && count(ReadPage.State.DEFERRED) == 0;
  }

  void ask(LogQuery query, Instant now, Effects out) {
    askedPages = Math.min(pagesPerRequest, config.maxPages() - pages.size());
    askedAt = now;
    progressAt = pages.isEmpty() ? now : progressAt;
    out.send(peer, new Frame.History.Ask(next.position(), query.of(next.run(), askedPages)));
  }

  /** Whether this is the page that the read waits for. */
  boolean awaits(Frame.History.Page page) {
    return askedPages > 0 && page.after() == next.position();
  }

  void onPage(Frame.History.Page page, long maxJoinPosition, Instant now, Effects out) {
    boolean isLast = page.details().isLast();
    Optional<PageDetails.FirstContact> first = page.details().firstContact();
    joinPosition =
        first.map(it -> Math.min(it.joinPosition(), maxJoinPosition)).orElse(joinPosition);
    // A page gives no positions for what it cannot supply, so the part after the join is read
    // again.
    long after = first.map(PageDetails.FirstContact::start).orElse(page.after());
    boolean spansJoin = after < joinPosition && joinPosition < page.next();
    next = new LogPosition(page.details().run(), spansJoin ? joinPosition : page.next());
    isAtEnd = isLast && !spansJoin;
    askedPages = isLast || spansJoin ? 0 : askedPages - 1;
    if (askedPages == 0) {
      boolean isQuick = askedAt.plus(QUICK_RESPONSE).isAfter(now);
      pagesPerRequest =
          Math.clamp(isQuick ? 2L * pagesPerRequest : pagesPerRequest / 2, 1, config.maxPages());
    }
    meter.onListed(page, isLast, now);
    onProgress(now);
    ReadPage added = new ReadPage(page, next, local::isStored, now);
    pages.add(added);
    shortened = Optional.of(added).filter(_ -> spansJoin);
    List<TxId> unchecked = added.unchecked();
    if (unchecked.isEmpty()) {
      var _ = added.onChecked(List.of(), 0);
    } else {
      out.history(new Effect.FindMissing(peer, new LookupFor.Page(next.position()), unchecked));
    }
  }

  /** Asks again for the bodies of an earlier page. The read must have reached its end. */
  void retry(Unserved earlier, Instant now, Effects out) {
    ReadPage added = new ReadPage(earlier, next, now);
    pages.add(added);
    meter.onRetried(added);
    onProgress(now);
    out.history(
        new Effect.FindMissing(peer, new LookupFor.Page(next.position()), added.unchecked()));
  }

  /** The store has looked up the transactions of the page that ends at a position. */
  void onChecked(long through, List<TxId> lacking, Instant now, Effects out) {
    for (ReadPage page : pages) {
      if (!page.isChecked() && page.next().position() == through) {
        // Gossip reports an oversized transaction to the applications.
        local.fetch(peer, page.onChecked(lacking, local.maxTransactionBytes()), now, out);
        local.fetch(peer, page.in(ReadPage.State.AWAITED), now, out);
        meter.onChecked(page);
        lacksSome |= page.pending() > 0 && page.retried().isEmpty();
        return;
      }
    }
  }

  /** Removes and returns the first page, if it is complete. */
  Optional<ReadPage> takeComplete() {
    return !pages.isEmpty() && pages.getFirst().isComplete()
        ? Optional.of(pages.remove())
        : Optional.empty();
  }

  /** The oldest open page, unless it only repeats an earlier request. */
  Optional<ReadPage> firstPage() {
    return Optional.ofNullable(pages.peek()).filter(it -> it.retried().isEmpty());
  }

  boolean isFinished() {
    return isAtEnd && pages.isEmpty();
  }

  /** The end of the last open page with old transactions that this node lacked. */
  OptionalLong lacksOldThrough() {
    return pages.stream().filter(ReadPage::lackedOld).mapToLong(it -> it.next().position()).max();
  }

  long joinPosition() {
    return joinPosition;
  }

  void onCursors(Frame.History.Cursors frame, int maxEntries, Instant now) {
    offer = offer.or(() -> Optional.of(new CursorOffer(peer)));
    offer.get().add(frame, maxEntries, askedAt, now);
  }

  /** The neighbour's cursors, if they came with this read. */
  Optional<CursorOffer> offer() {
    return offer;
  }

  // Bodies.

  /** Requests the wanted bodies that there is room for. */
  void fetch(Instant now, Effects out) {
    for (ReadPage page : pages) {
      if (!page.isChecked() || fetchingBytes >= MAX_FETCHING_BYTES) {
        return;
      }
      List<TxId> ids = new ArrayList<>();
      long bytes = 0;
      for (Announcement what : page.in(ReadPage.State.WANTED)) {
        if (local.isStored(what.id())) {
          page.remove(what.id());
        } else if (retries == 0 && local.isArriving(peer, what)) {
          page.move(what.id(), ReadPage.State.AWAITED);
        } else {
          page.move(what.id(), ReadPage.State.REQUESTED);
          ids.add(what.id());
          bytes += ReadPage.cost(what);
        }
      }
      if (!ids.isEmpty()) {
        progressAt = count(ReadPage.State.REQUESTED) == ids.size() ? now : progressAt;
        fetchingBytes += bytes;
        local.expect(peer, bytes, now);
        hasRequestedBodies = true;
        out.send(peer, new Frame.History.Get(page.after(), ids));
      }
      if (page.count(ReadPage.State.DEFERRED) > 0) {
        return;
      }
    }
  }

  /** Saves a body. Returns false if it was not requested. */
  boolean onBody(Transaction body, Instant now, Effects out) {
    TxId id = body.id();
    for (ReadPage page : pages) {
      if (page.is(id, ReadPage.State.REQUESTED)) {
        onProgress(now);
        meter.onFetched(body.size());
        if (local.isStored(id)) {
          settle(page, id);
          page.remove(id);
        } else {
          page.move(id, ReadPage.State.SAVING);
          local.save(peer, body, page.firstSeen(id), out);
        }
        return true;
      }
    }
    return false;
  }

  boolean hasRequestedBodies() {
    return hasRequestedBodies;
  }

  void onUnavailable(Frame.History.Unavailable frame) {
    for (ReadPage page : pages) {
      for (TxId id : frame.missing()) {
        if (page.is(id, ReadPage.State.REQUESTED)) {
          settle(page, id);
          page.giveUp(id);
        }
      }
      for (TxId id : frame.deferred()) {
        if (page.is(id, ReadPage.State.REQUESTED)) {
          settle(page, id);
          page.move(id, ReadPage.State.DEFERRED);
          pagesPerRequest = 1;
        }
      }
    }
  }

  private void settle(ReadPage page, TxId id) {
    fetchingBytes -= ReadPage.cost(page.listed(id));
  }

  /**
   * A transaction is on this node's disk. A requested one stays until its response has arrived.
   *
   * @return its size, if gossip has fetched it in place of this read
   */
  OptionalLong onStored(TxId id, Instant now) {
    OptionalLong fetchedByGossip = OptionalLong.empty();
    // A plain loop, because this runs for each transaction that is saved.
    for (ReadPage page : pages) {
      if (page.has(id) && !page.is(id, ReadPage.State.REQUESTED)) {
        if (page.is(id, ReadPage.State.SAVING)) {
          settle(page, id);
        } else if (page.isFetchedByGossip(id)) {
          fetchedByGossip = OptionalLong.of(page.listed(id).sizeBytes());
        }
        page.remove(id);
        meter.onStored(now);
        onProgress(now);
      }
    }
    return fetchedByGossip;
  }

  boolean has(TxId id) {
    return pages.stream().anyMatch(page -> page.has(id));
  }

  /** When a transaction reached the neighbour, if it is an old one that this read waits for. */
  Optional<Instant> firstSeen(TxId id) {
    return pages.stream().flatMap(page -> page.firstSeen(id).stream()).findFirst();
  }

  private void onProgress(Instant now) {
    progressAt = now;
    retries = 0;
  }

  // Waiting.

  /** Asks again for what neither gossip nor the neighbour's outbox has brought, or gives it up. */
  void onTick(Instant now, Effects out) {
    giveUpDenied();
    Duration pause = Duration.ofSeconds(1L << Math.min(retries, MAX_DOUBLINGS));
    if (Times.later(progressAt, retriedAt).plus(pause).isAfter(now)) {
      return;
    }
    // A large transfer rests between its attempts, so one check does not show that it has stalled.
    boolean isRecheck = retriedAt.isAfter(progressAt);
    retries++;
    retriedAt = now;
    for (ReadPage page : pages) {
      page.in(ReadPage.State.DEFERRED).forEach(what -> page.move(what.id(), ReadPage.State.WANTED));
      List<Announcement> again = new ArrayList<>();
      for (Announcement what : page.in(ReadPage.State.AWAITED)) {
        Duration timeout =
            what.sizeBytes() > Frame.MAX_WHOLE ? config.stallTimeout() : config.retryDelay();
        if (local.isStored(what.id())) {
          page.remove(what.id());
        } else if (page.isServed(what.id())
            && !(ReadPage.isLong(what) && local.isArriving(peer, what))) {
          // Announcers that never serve it must not keep the reader from asking for it.
          page.move(what.id(), ReadPage.State.WANTED);
        } else if (local.isArriving(peer, what)) {
          progressAt = what.sizeBytes() > Frame.MAX_WHOLE ? now : progressAt;
        } else if (isRecheck
            && (page.retried().isPresent() || progressAt.plus(timeout).isBefore(now))) {
          page.giveUp(what.id());
        } else {
          again.add(what);
        }
      }
      local.fetch(peer, again, now, out);
    }
  }

  /**
   * A large body that the neighbour has pruned since it listed it must not hold up the rest of the
   * log, which is pruned next. A retry waits, because the denials may precede a repair.
   */
  private void giveUpDenied() {
    for (ReadPage page : pages) {
      for (Announcement what : page.in(ReadPage.State.AWAITED)) {
        if (page.retried().isEmpty()
            && local.isDenied(peer, what)
            && !local.isArriving(peer, what)) {
          page.giveUp(what.id());
        }
      }
    }
  }

  /** Whether no response of the neighbour or the store is outstanding. */
  boolean isQuiet() {
    return askedPages == 0 && fetchingBytes == 0 && pages.stream().allMatch(ReadPage::isChecked);
  }

  /** Whether another log can be read meanwhile: at most a single page is on its way. */
  boolean mayYield() {
    return isQuiet() || (askedPages == 1 && pages.isEmpty());
  }

  /** Whether bodies are on their way, or more than one page. */
  boolean needsTurn() {
    return fetchingBytes > 0 || askedPages > 1;
  }

  /** Whether the read can go on if it gets the turn. */
  boolean wantsTurn() {
    return mayAsk() || (count(ReadPage.State.WANTED) > 0 && count(ReadPage.State.DEFERRED) == 0);
  }

  /** Whether the neighbour has left a request unanswered for too long. */
  boolean isSilent(LineActivity line, Instant now) {
    Instant since = now.minus(config.silence());
    return !isQuiet() && progressAt.isBefore(since) && !line.isSendingSince(peer, since);
  }

  /** Whether the read has made no progress for long, although it does not wait for its turn. */
  boolean isStalled(Instant now) {
    return !wantsTurn() && progressAt.plus(config.stallTimeout()).isBefore(now);
  }

  /** Drops pages beyond a thousand waiting transactions, which bounds a read without the turn. */
  void shrink() {
    while (pages.size() > 1 && ReadPage.pendingIn(pages) > HistoryPage.MAX) {
      meter.onDropped(pages.removeLast());
      next = pages.getLast().next();
      isAtEnd = false;
    }
  }

  private int count(ReadPage.State state) {
    int count = 0;
    for (ReadPage page : pages) {
      count += page.count(state);
    }
    return count;
  }

  // Progress.

  long start() {
    return start;
  }

  Instant startedAt() {
    return startedAt;
  }

  /** Whether the read has found a transaction that this node lacks. */
  boolean lacksSome() {
    return lacksSome;
  }

  /** Whether the read has found a backlog, or is too slow to be a mere comparison. */
  boolean isBehind(Instant now) {
    return lacksOldThrough().isPresent() || startedAt.plus(QUICK_RESPONSE).isBefore(now);
  }

  ReadMeter meter() {
    return meter;
  }

  /** Whether the neighbour has listed its whole log. */
  boolean isAtEnd() {
    return isAtEnd;
  }

  void checkInvariants() {
    pages.forEach(ReadPage::checkInvariants);
    long onTheirWay =
        pages.stream()
            .flatMap(
                page -> Stream.of(ReadPage.State.REQUESTED, ReadPage.State.SAVING).map(page::in))
            .flatMap(List::stream)
            .mapToLong(ReadPage::cost)
            .sum();
    Check.invariant(fetchingBytes == onTheirWay, "a read counts the bodies on their way");
    Check.invariant(
        pages.size() + askedPages <= config.maxPages(), "a read's pages are within their limit");
    Check.invariant(!isAtEnd || askedPages == 0, "a read asks for nothing after the last page");
  }
}
