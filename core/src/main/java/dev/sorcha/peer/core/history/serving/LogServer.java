package dev.sorcha.peer.core.history.serving;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.CatchUpState.HistoryRead;
import dev.sorcha.peer.core.boundary.Coverage;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.HistoryPage;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LogPosition;
import dev.sorcha.peer.core.boundary.LogQuery;
import dev.sorcha.peer.core.boundary.OptionalInstant;
import dev.sorcha.peer.core.boundary.PageDetails;
import dev.sorcha.peer.core.boundary.Usage;
import dev.sorcha.peer.core.history.Ages;
import dev.sorcha.peer.core.history.HistoryConfig;
import dev.sorcha.peer.core.history.HistoryState;
import dev.sorcha.peer.core.model.Check;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Times;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Serves this node's log to its neighbours: pages of IDs, and the bodies that a reader lacks.
 *
 * <p>Invariants: each reader has at most one page and one group of bodies being read from disk. At
 * most {@link HistoryConfig#readers} have requested bodies, on at most {@value #MAX_REQUESTS} pages
 * together. Bodies are read only when the link is about to take them.
 */
public final class LogServer {

  /**
   * What the server needs to know about this node.
   *
   * @param offers whether it offers transactions at all, as a read-only one does not
   * @param validates whether its log lacks what its validator has rejected, so that nobody may
   *     adopt its cursors
   * @param isMember whether a peer belongs to this private network, and so may hold retention back
   * @param isRecent whether reconciliation offers a transaction; all others are old
   * @param isBeingSent whether the outbox is sending it, so that it must not cross the line again
   */
  public record Local(
      boolean offers,
      boolean validates,
      Predicate<PeerId> isMember,
      Predicate<TxId> isRecent,
      BiPredicate<PeerId, TxId> isBeingSent,
      Rounds rounds) {}

  /** Says whether a round of reconciliation has shown that a peer has a transaction. */
  public interface Rounds {
    Coverage coverage(PeerId peer, long round, TxId id);
  }

  /** Limit for the requests for bodies of all readers, each of up to 50 KB. */
  private static final int MAX_REQUESTS = 64;

  private static final class Reader {
    /** The request for the next page, until that is sent. */
    Optional<Frame.History.Ask> asked = Optional.empty();

    boolean isListing;

    /** The run of this node as the peer was told it; 0 before the first page. */
    long run;

    /** The IDs whose bodies are not read yet, by page. */
    final ArrayDeque<List<TxId>> requests = new ArrayDeque<>();

    boolean isLoading;

    /** The page of the last request for bodies, and whether that request ended with a deferral. */
    long requestedAfter;

    boolean isDeferring;

    /** Frames that the link has not taken. */
    final ArrayDeque<Frame.History.Bodies> frames = new ArrayDeque<>();

    int inLink;

    boolean isFetching() {
      return isLoading || !requests.isEmpty() || !frames.isEmpty();
    }
  }

  private final HistoryConfig config;
  private final Local local;
  private final HistoryState state;
  private final LinkedHashMap<PeerId, Reader> readers = new LinkedHashMap<>();

  public LogServer(HistoryConfig config, Local local, HistoryState state) {
    this.config = config;
    this.local = local;
    this.state = state;
  }

  /** A peer asks for pages. The request replaces an earlier one. */
  public void onAsk(PeerId from, Frame.History.Ask ask, Effects out) {
    if (!local.offers()) {
      out.send(from, new Frame.History.Refused());
      return;
    }
    Reader reader = readers.computeIfAbsent(from, _ -> new Reader());
    reader.asked = Optional.of(ask);
    list(from, reader, out);
  }

  private static void list(PeerId to, Reader reader, Effects out) {
    if (!reader.isListing && reader.asked.isPresent()) {
      reader.isListing = true;
      out.history(new Effect.ListLog(to, reader.asked.get()));
    }
  }

  /** A page was read from disk. */
  public void onListed(Input.LogListed listed, Instant now, Effects out) {
    PeerId to = listed.reader();
    Reader reader = readers.get(to);
    if (reader == null) {
      return;
    }
    reader.isListing = false;
    if (reader.asked.equals(Optional.of(listed.ask()))) {
      reader.asked = Optional.empty();
      listed
          .page()
          .ifPresentOrElse(
              page -> sendPage(to, reader, listed.ask(), page, now, out),
              () -> out.send(to, new Frame.History.Refused()));
    }
    list(to, reader, out);
  }

  private void sendPage(
      PeerId to,
      Reader reader,
      Frame.History.Ask ask,
      HistoryPage listed,
      Instant now,
      Effects out) {
    Frame.History.Page page = toFrame(to, ask, listed, now);
    LogQuery query = ask.query();
    PageDetails details = page.details();
    reader.run = details.run();
    state.losses().onServed(page.next());
    if (query.run() != 0 && (listed.start() < ask.after() || details.firstContact().isPresent())) {
      state.times().onRollbackShown(now);
    }
    // A new or restored member holds retention back before its first acknowledgement.
    if (local.isMember.test(to)
        && listed.start() < state.holds().readers().getOrDefault(to, Long.MAX_VALUE)) {
      state.holds().hold(to, listed.start());
    }
    if (details.isLast() && query.wantsCursors()) {
      new CursorFrames(state)
          .forReader(local.isMember.test(to), !local.validates(), now)
          .forEach(frame -> out.send(to, frame));
    }
    if (!details.isLast() && query.pages() > 1) {
      reader.asked =
          Optional.of(
              new Frame.History.Ask(page.next(), query.of(details.run(), query.pages() - 1)));
    }
    out.send(to, page);
  }

  /** A peer has saved its cursor in this node's log. */
  public void onAck(PeerId from, LogPosition cursor) {
    Reader reader = readers.get(from);
    if (reader != null
        && reader.run != 0
        && reader.run == cursor.run()
        && local.isMember.test(from)) {
      state.holds().hold(from, cursor.position());
    }
  }

  private Frame.History.Page toFrame(
      PeerId to, Frame.History.Ask ask, HistoryPage page, Instant now) {
    long round = ask.query().agreedRound();
    List<Announcement> old = new ArrayList<>();
    List<Announcement> recent = new ArrayList<>();
    List<TxId> pruned = new ArrayList<>();
    // Whatever a complete archive had pruned or forgotten comes later in its log.
    boolean isWhole = config.serves() && ask.query().wantsHistory() && state.hasFullHistory();
    boolean listsAll =
        isWhole && ask.query().maxAge().isEmpty() && ask.query().startAge().isEmpty();
    long next = page.next();
    for (HistoryPage.Entry entry : page.entries()) {
      TxId id = entry.what().id();
      Coverage coverage = round == 0 ? Coverage.UNKNOWN : local.rounds.coverage(to, round, id);
      if (coverage == Coverage.LATER) {
        next = entry.position() - 1;
        break;
      }
      if (coverage == Coverage.HELD) {
        continue;
      }
      if (!entry.hasBody()) {
        if (!isWhole) {
          pruned.add(id);
        }
        continue;
      }
      (local.isRecent.test(id) ? recent : old).add(entry.what());
    }
    PageDetails read = page.details();
    boolean isLast = read.isLast() || next < page.next();
    // A reader that dated a transaction too early would hide it from its own readers.
    boolean areAllLate =
        Stream.concat(old.stream().map(Announcement::id), pruned.stream())
            .allMatch(page.late().ids()::contains);
    Duration oldAge =
        areAllLate && !page.late().ids().isEmpty() ? page.late().age() : read.oldAge();
    OptionalInstant joinedAt =
        OptionalInstant.of(Times.earlier(now, ask.query().sentAt()).minus(ask.query().joinedAge()));
    Duration complete = Ages.of(state.times().completeSince(), now);
    PageDetails details =
        new PageDetails(
            read.run(),
            isLast,
            pruned,
            oldAge,
            listsAll ? List.of() : read.omitted().stream().map(this::withSourcePosition).toList(),
            state.losses().between(page.start(), isLast ? Long.MAX_VALUE : next, joinedAt),
            read.firstContact()
                .map(it ->
                    listsAll
                        ? new PageDetails.FirstContact(
                            0, it.joinPosition(), Ages.of(OptionalInstant.NONE, now), true)
                        : new PageDetails.FirstContact(
                            it.start(),
                            it.joinPosition(),
                            Times.shorter(it.completeAge(), complete))),
            Optional.empty(),
            state.historyRead() == HistoryRead.RESTORED,
            read.restoreAge());
    return new Frame.History.Page(page.after(), old, recent, next, page.end(), details);
  }

  private PageDetails.Omission withSourcePosition(PageDetails.Omission omission) {
    long through =
        omission.source().map(state.cursors()::copiedThrough).orElse(omission.sourceThrough());
    return new PageDetails.Omission(omission.age(), omission.source(), through);
  }

  /**
   * A peer asks for bodies. Those that the outbox is sending are deferred, and so are all behind
   * them until the peer asks again: they may be later entries of the outbox, and must not overtake.
   */
  public void onGet(PeerId from, Frame.History.Get get, Effects out) {
    List<TxId> ids = get.ids();
    Reader reader = readers.get(from);
    int requests = readers.values().stream().mapToInt(it -> it.requests.size()).sum();
    if (reader == null
        || reader.requests.size() >= LogQuery.MAX_PAGES
        || requests >= MAX_REQUESTS
        || (!reader.isFetching() && fetching() >= config.readers())) {
      out.send(from, new Frame.History.Refused());
      return;
    }
    List<TxId> served = new ArrayList<>();
    List<TxId> deferred = new ArrayList<>();
    reader.isDeferring &= get.after() > reader.requestedAfter;
    reader.requestedAfter = get.after();
    for (TxId id : ids) {
      reader.isDeferring |= reader.run != 0 && local.isBeingSent.test(from, id);
      (reader.isDeferring ? deferred : served).add(id);
    }
    if (served.size() < ids.size()) {
      out.send(from, new Frame.History.Unavailable(List.of(), deferred));
    }
    if (!served.isEmpty()) {
      reader.requests.add(served);
      send(from, reader, out);
    }
  }

  /** Bodies were read from disk. */
  public void onLoaded(Input.LogBodiesLoaded loaded, Effects out) {
    PeerId to = loaded.request().reader();
    Reader reader = readers.get(to);
    if (reader == null) {
      return;
    }
    reader.isLoading = false;
    List<TxId> ids = loaded.ids();
    List<TxId> request = reader.requests.peek();
    if (ids.isEmpty()) {
      reader.requests.clear();
      out.send(to, new Frame.History.Refused());
    } else if (request != null && Collections.indexOfSubList(request, ids) == 0) {
      // Any other result is left over from an earlier link.
      reader.requests.remove();
      if (ids.size() < request.size()) {
        reader.requests.addFirst(request.subList(ids.size(), request.size()));
      }
      enqueue(reader, loaded.bodies());
      if (loaded.bodies().size() < ids.size()) {
        LinkedHashSet<TxId> missing = new LinkedHashSet<>(ids);
        loaded.bodies().forEach(body -> missing.remove(body.id()));
        out.send(to, new Frame.History.Unavailable(List.copyOf(missing), List.of()));
      }
    }
    send(to, reader, out);
  }

  private static void enqueue(Reader reader, List<Transaction> bodies) {
    int from = 0;
    long bytes = 0;
    for (int i = 0; i < bodies.size(); i++) {
      bytes += bodies.get(i).size();
      if (i + 1 == bodies.size()
          || i + 1 - from == Frame.MAX_PUSHED
          || bytes + bodies.get(i + 1).size() > Frame.MAX_PUSHED_BYTES) {
        reader.frames.add(new Frame.History.Bodies(bodies.subList(from, i + 1)));
        from = i + 1;
        bytes = 0;
      }
    }
  }

  private void send(PeerId to, Reader reader, Effects out) {
    while (reader.inLink < config.inLink() && !reader.frames.isEmpty()) {
      reader.inLink++;
      out.send(to, reader.frames.remove());
    }
    if (!reader.isLoading && reader.frames.isEmpty() && !reader.requests.isEmpty()) {
      reader.isLoading = true;
      out.history(new Effect.LoadLogBodies(to, /* isForLeaf= */ false, reader.requests.getFirst()));
    }
  }

  /** A link has sent a frame with bodies. */
  public void onLeft(PeerId peer, Effects out) {
    Reader reader = readers.get(peer);
    if (reader != null && reader.inLink > 0) {
      reader.inLink--;
      send(peer, reader, out);
    }
  }

  /** One of a peer's links has ended, and will not report the frames that it still had. */
  public void onLinkGone(PeerId peer, Effects out) {
    Reader reader = readers.get(peer);
    if (reader != null) {
      reader.inLink = 0;
      send(peer, reader, out);
    }
  }

  /** A peer is gone, and its requests with it. */
  public void onPeerDown(PeerId peer) {
    readers.remove(peer);
  }

  /** The number of peers that fetch bodies from this node. */
  public int fetching() {
    return (int) readers.values().stream().filter(Reader::isFetching).count();
  }

  /** Used and maximum entries for readers. */
  public Usage usage() {
    return new Usage(Usage.Resource.HISTORY_READERS, fetching(), config.readers());
  }

  /** Throws if an invariant of this class is broken. */
  public void checkInvariants() {
    int requests = 0;
    for (Reader reader : readers.values()) {
      requests += reader.requests.size();
      Check.invariant(
          reader.inLink >= 0 && reader.inLink <= config.inLink(),
          "frames in the link are within their limit");
      Check.invariant(reader.isListing || reader.asked.isEmpty(), "a requested page is being read");
      Check.invariant(
          !reader.isFetching() || reader.isLoading || reader.inLink == config.inLink(),
          "requested bodies wait only for the disk or the link");
    }
    Check.invariant(
        requests <= MAX_REQUESTS && fetching() <= config.readers(),
        "readers are within their limits");
  }
}
