package dev.sorcha.peer.core.topics;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LeafPage;
import dev.sorcha.peer.core.boundary.LeafScope;
import dev.sorcha.peer.core.boundary.LogPosition;
import dev.sorcha.peer.core.boundary.LogQuery;
import dev.sorcha.peer.core.boundary.Loss;
import dev.sorcha.peer.core.boundary.OptionalInstant;
import dev.sorcha.peer.core.history.Ages;
import dev.sorcha.peer.core.history.HistoryConfig;
import dev.sorcha.peer.core.history.HistoryState;
import dev.sorcha.peer.core.history.reading.ReadPage;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Times;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;

/**
 * Serves each leaf its part of the topic index as a log, and notes how far it has read.
 *
 * <p>A request that does not continue from the leaf's cursor may cost a scan of its topics, on the
 * thread that indexes for everyone. Such requests take turns, and a scan is followed by a pause.
 *
 * <p>Invariant: at most one page is being read for a leaf, whatever happens to its links.
 */
public final class LeafPages {

  /** A leaf asks for a page at this interval even if no hub has told it of news. */
  public static final Duration POLL_INTERVAL = Duration.ofMinutes(1);

  /** A reader that is refused asks again after this time. */
  private static final Duration SCAN_PAUSE = HistoryConfig.DEFAULT.retryDelay();

  private static final int MAX_SCANS = 4;

  /** No log or index reaches this position. */
  private static final long BEYOND_ALL = 1L << 53;

  private static final class Reader {
    boolean isLinked;

    /** The request for the next page, until that is sent. */
    Optional<Effect.ListForLeaf> asked = Optional.empty();

    boolean isListing;

    /** The run of the index as the leaf was told it; 0 before the first page. */
    long run;

    /** The furthest position that the leaf was listed in that run. */
    long listedThrough;

    OptionalInstant nextScanAt = OptionalInstant.NONE;

    /** When the leaf is next told of what this node has passed over. A page may be abandoned. */
    OptionalInstant warningDueAt = OptionalInstant.NONE;
  }

  private final HistoryState state;
  private final LinkedHashMap<PeerId, Reader> readers = new LinkedHashMap<>();

  /** The leaves whose requests may need a scan: those in the index, and those in line. */
  private final LinkedHashSet<PeerId> scanning = new LinkedHashSet<>();

  private final LinkedHashSet<Reader> queued = new LinkedHashSet<>();

  public LeafPages(HistoryState state) {
    this.state = state;
  }

  /** A leaf asks for pages. The request replaces an earlier one. */
  public void onAsk(PeerId from, Frame.History.Ask ask, Instant now, Effects out) {
    if (!readers.containsKey(from)) {
      readers.values().removeIf(it -> !it.isLinked && !it.isListing && !it.nextScanAt.isAfter(now));
    }
    Reader reader = readers.computeIfAbsent(from, _ -> new Reader());
    reader.isLinked = true;
    reader.asked = Optional.of(new Effect.ListForLeaf(from, ask.after(), ask.query()));
    list(reader, now, out);
  }

  private void list(Reader reader, Instant now, Effects out) {
    if (reader.isListing || reader.asked.isEmpty()) {
      return;
    }
    Effect.ListForLeaf request = reader.asked.get();
    if (!continues(reader, request)) {
      if (reader.nextScanAt.isAfter(now)) {
        reader.asked = Optional.empty();
        out.send(request.leaf(), new Frame.History.Refused());
        return;
      }
      if (scanning.size() == MAX_SCANS) {
        queued.add(reader);
        return;
      }
      scanning.add(request.leaf());
    }
    reader.isListing = true;
    out.history(request);
  }

  private boolean continues(Reader reader, Effect.ListForLeaf request) {
    return reader.run != 0
        && request.query().run() == reader.run
        && request.after() >= cursorOf(request.leaf())
        && request.after() <= reader.listedThrough;
  }

  private long cursorOf(PeerId leaf) {
    return state.holds().leaves().getOrDefault(leaf, 0L);
  }

  /** The index searches for the start of a first contact, and recounts behind an earlier cursor. */
  private boolean costsScan(PeerId leaf, LeafPage page) {
    return page.details().changedPatterns().isEmpty()
        && (page.details().firstContact().isPresent() || page.start() < cursorOf(leaf));
  }

  public void onListed(Input.ListedForLeaf listed, Instant now, Effects out) {
    Effect.ListForLeaf request = listed.request();
    Reader reader = readers.get(request.leaf());
    if (reader == null) {
      return;
    }
    reader.isListing = false;
    scanning.remove(request.leaf());
    if (listed.page().filter(page -> costsScan(request.leaf(), page)).isPresent()) {
      reader.nextScanAt = OptionalInstant.of(now.plus(SCAN_PAUSE));
    }
    if (reader.asked.equals(Optional.of(request))) {
      reader.asked = Optional.empty();
      listed
          .page()
          .ifPresentOrElse(
              page -> send(reader, request, page, now, out),
              () -> out.send(request.leaf(), new Frame.History.Refused()));
    }
    while (scanning.size() < MAX_SCANS && !queued.isEmpty()) {
      list(queued.removeFirst(), now, out);
    }
    list(reader, now, out);
  }

  private void send(
      Reader reader, Effect.ListForLeaf request, LeafPage page, Instant now, Effects out) {
    PeerId leaf = request.leaf();
    LogQuery query = request.query();
    if (page.details().changedPatterns().isPresent()) {
      reader.warningDueAt = OptionalInstant.NONE;
      out.send(leaf, toFrame(request.after(), page, List.of(), page.details().scope()));
      return;
    }
    reader.listedThrough =
        Math.max(page.next(), reader.run == page.details().run() ? reader.listedThrough : 0);
    reader.run = page.details().run();
    // A new or restored leaf holds retention back before its first acknowledgement.
    if (page.start() < state.holds().leaves().getOrDefault(leaf, Long.MAX_VALUE)) {
      state.holds().holdForLeaf(leaf, page.start());
    }
    if (!page.details().isLast() && query.pages() > 1) {
      reader.asked =
          Optional.of(
              new Effect.ListForLeaf(leaf, page.next(), query.of(reader.run, query.pages() - 1)));
    }
    List<Loss> losses = new ArrayList<>(page.details().losses());
    Optional<LeafScope> scope = page.details().scope();
    if (!reader.warningDueAt.isAfter(now) && losses.size() < Loss.MAX) {
      Instant earlierClock = Times.earlier(now, query.sentAt());
      OptionalInstant until = passedOverUntil(earlierClock.minus(query.joinedAge()));
      if (until.isPresent()) {
        Loss loss = doubtAsLoss(until.time().orElseThrow());
        losses.add(loss);
        reader.warningDueAt = OptionalInstant.of(now.plus(POLL_INTERVAL));
        var doubt = new LeafScope.Doubt(loss.id(), Ages.of(until, earlierClock));
        scope = scope.map(it -> it.with(doubt));
      }
    }
    out.send(leaf, toFrame(request.after(), page, losses, scope));
  }

  /** Until when this node may lack what an older leaf wants, because it began later; or none. */
  public OptionalInstant passedOverUntil(Instant leafJoinedAt) {
    OptionalInstant completeSince = state.times().completeSince();
    OptionalInstant until = completeSince.later(state.times().firstStartTime());
    boolean mayLack = completeSince.isAfter(leafJoinedAt) || state.cursors().hasPassedOverAny();
    return mayLack && until.isAfter(leafJoinedAt) ? until : OptionalInstant.NONE;
  }

  /**
   * Encodes that doubt for a page, on which it travels as a possible loss that no cursor covers.
   * Its ID must be the same on every page and in every release, so that the leaf reports it only
   * once.
   */
  private Loss doubtAsLoss(Instant until) {
    long stableId = until.toEpochMilli();
    return new Loss(
        stableId, state.cursors().self(), new LogPosition(0, BEYOND_ALL), 0, BEYOND_ALL);
  }

  private Frame.History.Page toFrame(
      long after, LeafPage page, List<Loss> losses, Optional<LeafScope> scope) {
    List<Announcement> entries = page.entries();
    // A reader fetches a recent long body through gossip, which would send it to all leaves at
    // once.
    boolean isOld = entries.stream().anyMatch(ReadPage::isLong);
    return new Frame.History.Page(
        after,
        isOld ? entries : List.of(),
        isOld ? List.of() : entries,
        page.next(),
        page.next() + page.remaining(),
        page.details().withLosses(losses).withScope(scope));
  }

  /** The index has something for a leaf that had read it to its end. */
  public void onNews(PeerId leaf, Effects out) {
    Reader reader = readers.get(leaf);
    if (reader != null && reader.isLinked) {
      out.send(leaf, new Frame.History.More());
    }
  }

  /** A leaf has saved its cursor. Only a request for a page moves that back. */
  public void onAck(PeerId from, LogPosition cursor) {
    Reader reader = readers.get(from);
    if (reader != null
        && reader.run != 0
        && reader.run == cursor.run()
        && cursor.position() >= cursorOf(from)) {
      state.holds().holdForLeaf(from, cursor.position());
    }
  }

  public void onLinkGone(PeerId peer) {
    Reader reader = readers.get(peer);
    if (reader != null) {
      reader.isLinked = false;
      reader.asked = Optional.empty();
      reader.warningDueAt = OptionalInstant.NONE;
      queued.remove(reader);
    }
  }
}
