package dev.sorcha.peer.topics.leaves;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.HistoryPage;
import dev.sorcha.peer.core.boundary.LeafPage;
import dev.sorcha.peer.core.boundary.LeafQuery;
import dev.sorcha.peer.core.boundary.LeafScope;
import dev.sorcha.peer.core.boundary.LogPosition;
import dev.sorcha.peer.core.boundary.LogQuery;
import dev.sorcha.peer.core.boundary.Loss;
import dev.sorcha.peer.core.boundary.PageDetails;
import dev.sorcha.peer.core.members.LeafGrants;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TopicPatterns;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.topics.context.TopicContext;
import dev.sorcha.peer.topics.index.IndexEntry;
import dev.sorcha.peer.topics.index.LeafRows;
import dev.sorcha.peer.topics.index.TopicIndex;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides what a page of the index lists for a leaf. Times are not in the order of positions here,
 * so each item is judged by its own.
 */
final class LeafListing {

  private final TopicContext context;
  private final TopicIndex index;
  private final LeafRows rows;
  private final LeafReaders readers;

  /** The position after which this run of the index began. */
  private final long runStart;

  /** The ID of this run; 0 until a leaf has read the file, so that other nodes write nothing. */
  private long run;

  LeafListing(TopicContext context, TopicIndex index, LeafRows rows, LeafReaders readers)
      throws StoreException {
    this.context = context;
    this.index = index;
    this.rows = rows;
    this.readers = readers;
    this.runStart = index.last();
    if (rows.hasRuns()) {
      beginRun();
    }
  }

  private void beginRun() throws StoreException {
    run = context.random().nextLong() | 1;
    rows.addRun(run, runStart);
  }

  LeafPage page(Effect.ListForLeaf request, List<String> patterns) throws StoreException {
    if (run == 0) {
      beginRun();
    }
    LogQuery query = request.query();
    if (query.leaf().filter(it -> it.digest() != TopicPatterns.digest(patterns)).isPresent()) {
      var details =
          new PageDetails(
              run,
              true,
              List.of(),
              Duration.ZERO,
              List.of(),
              List.of(),
              Optional.empty(),
              Optional.of(LeafScope.changedTo(patterns)),
              /* isRestored= */ false,
              Optional.empty());
      return new LeafPage(request.after(), List.of(), request.after(), 0, details);
    }
    LeafInterest interest = interestOf(request, patterns);
    // If either clock is ahead, the earlier one lists more and excuses less.
    long now = Math.min(context.wallClock().millis(), query.sentAt().toEpochMilli());
    long joinedAt = now - query.joinedAge().toMillis();
    long oldest = query.maxAge().map(age -> now - age.toMillis()).orElse(0L);
    boolean continuesAll = query.isCursorRecent() && marksOf(query).isEmpty();
    OptionalLong known = resolve(new LogPosition(query.run(), request.after()));
    if (known.isPresent()) {
      return list(
          request, interest, known.getAsLong(), continuesAll ? 0 : oldest, Optional.empty());
    }
    long start = startOf(interest, oldest, joinedAt);
    // A new machine gets what was kept for the former one, unless it may have forgotten having it.
    long held =
        query.run() == 0 && continuesAll
            ? inheritedCursor(request.leaf(), readers.cursors())
            : Long.MAX_VALUE;
    if (held < start) {
      start = held;
      oldest = 0;
    }
    long joinPosition = before(patterns, joinedAt, index.last());
    var contact =
        new PageDetails.FirstContact(start, joinPosition, Duration.ofMillis(Math.max(0, now)));
    return list(request, interest, start, oldest, Optional.of(contact));
  }

  /** A machine that was rolled back with its memory keeps its run, but not its last positions. */
  OptionalLong resolve(LogPosition cursor) throws StoreException {
    OptionalLong known =
        run != 0 && cursor.run() == run ? OptionalLong.of(cursor.position()) : rows.resolve(cursor);
    return known.stream().filter(position -> position <= index.last()).findFirst();
  }

  private static List<LeafQuery.Mark> marksOf(LogQuery query) {
    return query.leaf().map(LeafQuery::marks).orElse(List.of());
  }

  LeafInterest interestOf(Effect.ListForLeaf request, List<String> patterns) throws StoreException {
    List<LeafQuery.Mark> marks = new ArrayList<>();
    for (LeafQuery.Mark mark : marksOf(request.query())) {
      resolve(mark.position())
          .ifPresent(it ->
              marks.add(
                  new LeafQuery.Mark(
                      mark.pattern(), new LogPosition(run, it), mark.isContinuous())));
    }
    // A grant that seemed to lie in the future would hide every new message of its topic.
    long now = context.wallClock().millis();
    long lag = Math.max(0, request.query().sentAt().toEpochMilli() - now);
    Optional<LeafGrants> grants = readers.grantsOf(request.leaf());
    return new LeafInterest(
        patterns,
        marks,
        topic ->
            grants
                .flatMap(it -> it.addedAt(topic))
                .map(at -> Math.min(now, at.toEpochMilli() - lag)),
        request.query().leaf().flatMap(LeafQuery::retention),
        readers.slowPeriods());
  }

  /** Only what the leaf has read, and what predates it or its grant, is skipped without a word. */
  private long startOf(LeafInterest interest, long oldest, long joinedAt) throws StoreException {
    long start = index.last();
    for (String pattern : interest.patterns()) {
      long read = interest.readThrough(pattern);
      start =
          read > 0
              ? Math.min(start, read)
              : before(List.of(pattern), interest.startOf(pattern, oldest, joinedAt), start);
    }
    return start;
  }

  /** The position before the first item that arrived at this time or later. */
  private long before(List<String> patterns, long time, long end) throws StoreException {
    SlowPeriods slow = readers.slowPeriods();
    return rows.before(
        patterns, slow.earliestDateFrom(time), item -> slow.timeOf(item) >= time, end);
  }

  /** Each query ends at a mark, so that the topics which the leaf has read cost no time. */
  private List<LeafRows.Item> unreadAfter(long start, LeafInterest interest) throws StoreException {
    List<LeafRows.Item> items = new ArrayList<>();
    for (long after = start; after < index.last() && items.size() < LeafPage.MAX; ) {
      long through = interest.nextMark(after, index.last());
      items.addAll(
          rows.between(
              interest.patterns(),
              interest.readAt(through),
              after,
              through,
              LeafPage.MAX - items.size()));
      after = through;
    }
    return items;
  }

  /**
   * The earliest cursor among the keys of a leaf that has had several, or else the largest value.
   */
  private long inheritedCursor(PeerId key, Map<PeerId, Long> cursors) {
    PeerId member = context.origins().apply(key).id();
    if (member.equals(key)) {
      return Long.MAX_VALUE;
    }
    return cursors.entrySet().stream()
        .filter(it -> context.origins().apply(it.getKey()).id().equals(member))
        .mapToLong(Map.Entry::getValue)
        .min()
        .orElse(Long.MAX_VALUE);
  }

  /**
   * @param oldest the leaf does not want, or cannot recognise, what arrived before this time
   */
  private LeafPage list(
      Effect.ListForLeaf request,
      LeafInterest interest,
      long start,
      long oldest,
      Optional<PageDetails.FirstContact> contact)
      throws StoreException {
    List<String> patterns = interest.patterns();
    long waived =
        contact.isPresent()
            ? readers
                .evidence()
                .waivedNotice(
                    context.origins().apply(request.leaf()).id(), patterns, request.after())
            : 0;
    List<Announcement> entries = new ArrayList<>();
    List<TxId> pruned = new ArrayList<>();
    List<Loss> losses = new ArrayList<>();
    List<PageDetails.Omission> omitted = List.of();
    List<LeafRows.Item> items = unreadAfter(start, interest);
    Set<Long> justPruned = justPrunedAmong(items, interest);
    boolean isLast = items.size() < LeafPage.MAX;
    long next = start;
    long bytes = 0;
    for (LeafRows.Item item : items) {
      if (bytes >= HistoryPage.MAX_BYTES || losses.size() == Loss.MAX) {
        isLast = false;
        break;
      }
      next = item.position();
      boolean isNew = request.query().isCursorRecent() && interest.isContinuous(item);
      LeafInterest.Verdict verdict = interest.judge(item, isNew ? 0 : oldest);
      if (verdict == LeafInterest.Verdict.SKIP
          || (item instanceof LeafRows.Stored && justPruned.contains(next))
          || (item instanceof LeafRows.Unknown && next <= waived)) {
        continue;
      }
      if (item instanceof LeafRows.Unknown gap) {
        losses.add(lossOf(gap));
      } else if (verdict == LeafInterest.Verdict.OMIT) {
        Duration age = Duration.ofMillis(context.wallClock().millis() - oldest);
        omitted = List.of(new PageDetails.Omission(age, Optional.empty(), 0));
      } else if (item instanceof LeafRows.Stored stored) {
        entries.add(stored.what());
        if (interest.predatesGrant(stored)) {
          readers.onListedBeforeGrant(request.leaf());
        }
        index.onHandedOut(next);
        bytes += stored.what().sizeBytes();
      } else if (item instanceof LeafRows.Pruned last) {
        pruned.add(last.hash());
      }
    }
    var details =
        new PageDetails(
            run,
            isLast,
            pruned,
            Duration.ZERO,
            omitted,
            losses,
            contact,
            request.query().leaf().map(_ -> LeafScope.of(patterns)),
            /* isRestored= */ false,
            Optional.empty());
    if (isLast) {
      return new LeafPage(start, entries, index.last(), 0, details);
    }
    long remaining = LeafReaders.backlog(index, request.leaf(), patterns, next).messages();
    return new LeafPage(start, entries, next, remaining, details);
  }

  /**
   * Returns the positions of the envelopes that predate their topic's grant, and that the log has
   * pruned since the index last checked. If they were listed, the leaf would report them as lost.
   */
  private Set<Long> justPrunedAmong(List<LeafRows.Item> items, LeafInterest interest)
      throws StoreException {
    List<IndexEntry> beforeGrant = new ArrayList<>();
    for (LeafRows.Item item : items) {
      if (item instanceof LeafRows.Stored stored && interest.predatesGrant(stored)) {
        beforeGrant.add(stored.entry());
      }
    }
    return index.prunedAmong(beforeGrant).stream()
        .map(IndexEntry::last)
        .collect(Collectors.toSet());
  }

  /** The ID is the same at each listing, so that a leaf reports the gap once. */
  private Loss lossOf(LeafRows.Unknown gap) {
    long id = Long.reverse(gap.time()) ^ gap.position();
    return new Loss(
        id, context.signer().id(), new LogPosition(run, gap.position()), 0, gap.position());
  }
}
