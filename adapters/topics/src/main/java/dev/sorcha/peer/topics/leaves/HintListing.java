package dev.sorcha.peer.topics.leaves;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.HintPage;
import dev.sorcha.peer.core.boundary.LogPosition;
import dev.sorcha.peer.core.boundary.LogQuery;
import dev.sorcha.peer.core.model.LeafRights;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.topics.context.TopicContext;
import dev.sorcha.peer.topics.envelope.TopicFilter;
import dev.sorcha.peer.topics.index.HintRows;
import dev.sorcha.peer.topics.index.IndexEntry;
import dev.sorcha.peer.topics.index.LeafRows;
import dev.sorcha.peer.topics.index.TopicIndex;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Lists the envelopes of priority topics for a peer: never one that its ordinary read would leave
 * out. It runs on the indexer's thread.
 */
public final class HintListing {

  private final TopicContext context;
  private final TopicIndex index;
  private final HintRows rows;
  private final LeafRows leafRows;
  private final LeafListing pages;
  private final LeafReaders readers;
  private long reportedThrough;

  public HintListing(
      TopicContext context,
      TopicIndex index,
      HintRows rows,
      LeafRows leafRows,
      LeafAnswers leaves,
      LeafReaders readers) {
    this.context = context;
    this.index = index;
    this.rows = rows;
    this.leafRows = leafRows;
    this.pages = leaves.listing();
    this.readers = readers;
    this.reportedThrough = index.last();
  }

  /** Reports the priority topics that have grown since the last call, if there are any. */
  public void reportNews(Consumer<List<String>> listener) throws StoreException {
    if (!context.priority().isEmpty() && index.last() > reportedThrough) {
      List<String> topics =
          leafRows.topicsAfter(reportedThrough).stream()
              .filter(context.priority()::matches)
              .toList();
      reportedThrough = index.last();
      if (!topics.isEmpty()) {
        listener.accept(topics);
      }
    }
  }

  /**
   * Returns empty if the rights of a leaf are not known yet.
   *
   * @param logCursor how far a full member has read this node's log, if that is known
   */
  public Optional<HintPage> list(Effect.ListHints request, OptionalLong logCursor)
      throws StoreException {
    PeerId receiver = context.origins().apply(request.peer()).id();
    if (request.isForLeaf()) {
      Optional<LeafRights> rights = readers.rightsOf(request.peer());
      return rights.isEmpty()
          ? Optional.empty()
          : Optional.of(forLeaf(request, receiver, rights.get().receive()));
    }
    List<String> all = TopicFilter.ALL.patterns();
    Predicate<IndexEntry> mayBePending =
        it -> it.sequence() >= request.firstPending() && it.origin().equals(context.ownId());
    if (request.read().isEmpty()) {
      return Optional.of(
          page(
              new HintRows.Range(all, receiver, request.after(), request.firstPending(), 0),
              mayBePending));
    }
    LogQuery query = request.read().get().query();
    long oldest =
        logCursor.isEmpty()
            ? timeOf(query.startAge())
            : query.isCursorRecent() ? 0 : timeOf(query.maxAge());
    // The outbox sends its entries whatever their age.
    var range =
        new HintRows.Range(
            all,
            receiver,
            request.after(),
            logCursor.orElse(0) + 1,
            request.firstPending() < Long.MAX_VALUE ? 0 : oldest);
    return Optional.of(page(range, mayBePending.or(it -> it.receivedAt() >= oldest)));
  }

  private HintPage forLeaf(Effect.ListHints request, PeerId receiver, List<String> patterns)
      throws StoreException {
    if (patterns.isEmpty()) {
      return new HintPage(List.of(), request.after(), true);
    }
    Frame.History.Ask read = request.read().orElseThrow();
    LogQuery query = read.query();
    LeafInterest interest =
        pages.interestOf(new Effect.ListForLeaf(request.peer(), read.after(), query), patterns);
    OptionalLong cursor = pages.resolve(new LogPosition(query.run(), read.after()));
    boolean continues = cursor.isPresent() && query.isCursorRecent() && interest.marks().isEmpty();
    long oldest = continues ? 0 : timeOf(query.maxAge());
    return page(
        new HintRows.Range(
            patterns, receiver, Math.max(request.after(), cursor.orElse(0)), 0, oldest),
        it ->
            it.last() > interest.readThrough(it.listing())
                && interest.judge(new LeafRows.Stored(it), oldest) == LeafInterest.Verdict.LIST);
  }

  private long timeOf(Optional<Duration> age) {
    return age.map(it -> context.wallClock().millis() - it.toMillis()).orElse(0L);
  }

  private HintPage page(HintRows.Range range, Predicate<IndexEntry> isWanted)
      throws StoreException {
    List<IndexEntry> found = rows.first(range, index.last(), Frame.History.Hints.MAX);
    List<HintPage.Entry> entries = new ArrayList<>();
    long bytes = 0;
    for (IndexEntry entry : found.stream().filter(isWanted).toList()) {
      bytes += entry.sizeBytes();
      if (bytes > Frame.History.Hints.MAX_BYTES) {
        return new HintPage(entries, entries.getLast().position(), false);
      }
      entries.add(
          new HintPage.Entry(
              announce(entry),
              entry.listing(),
              entry.last(),
              entry.sequence(),
              entry.origin().equals(context.ownId())));
    }
    boolean isLast = found.size() < Frame.History.Hints.MAX;
    return new HintPage(entries, isLast ? index.last() : found.getLast().last(), isLast);
  }

  private static Announcement announce(IndexEntry entry) {
    return new Announcement(entry.hash(), entry.sizeBytes());
  }
}
