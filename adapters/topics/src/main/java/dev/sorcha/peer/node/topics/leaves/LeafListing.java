package dev.sorcha.peer.node.topics.leaves;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.HistoryPage;
import dev.sorcha.peer.core.boundary.LeafPage;
import dev.sorcha.peer.core.boundary.LogPosition;
import dev.sorcha.peer.core.boundary.LogQuery;
import dev.sorcha.peer.core.boundary.Loss;
import dev.sorcha.peer.core.boundary.PageDetails;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.node.store.StoreException;
import dev.sorcha.peer.node.topics.context.TopicContext;
import dev.sorcha.peer.node.topics.index.LeafRows;
import dev.sorcha.peer.node.topics.index.TopicIndex;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Decides what a page of the index lists for a leaf. Times are not in the order of positions here,
 * so each item is judged by its own.
 */
final class LeafListing {

  private final TopicContext context;
  private final TopicIndex index;
  private final LeafRows rows;

  /** The position after which this run of the index began. */
  private final long runStart;

  /** The ID of this run; 0 until a leaf has read the file, so that other nodes write nothing. */
  private long run;

  LeafListing(TopicContext context, TopicIndex index, LeafRows rows) throws StoreException {
    this.context = context;
    this.index = index;
    this.rows = rows;
    this.runStart = index.last();
    if (rows.hasRuns()) {
      beginRun();
    }
  }

  private void beginRun() throws StoreException {
    run = context.random().nextLong() | 1;
    rows.addRun(run, runStart);
  }

  /**
   * @param cursors how far each leaf has read, by its key
   */
  LeafPage page(Effect.ListForLeaf request, List<String> patterns, Map<PeerId, Long> cursors)
      throws StoreException {
    if (run == 0) {
      beginRun();
    }
    LogQuery query = request.query();
    long end = index.last();
    // If either clock is ahead, the earlier one lists more and excuses less.
    long now = Math.min(context.wallClock().millis(), query.sentAt().toEpochMilli());
    long joinedAt = now - query.joinedAge().toMillis();
    long oldest = query.maxAge().map(age -> now - age.toMillis()).orElse(0L);
    // A machine that was rolled back with its memory keeps its run.
    OptionalLong known =
        rows.resolve(new LogPosition(query.run(), request.after())).stream()
            .filter(position -> position <= end)
            .findFirst();
    if (known.isPresent()) {
      return list(
          patterns, known.getAsLong(), query.isCursorRecent() ? 0 : oldest, Optional.empty());
    }
    // Only what predates the leaf is skipped without a word.
    long start = rows.before(patterns, Math.min(oldest, joinedAt), end);
    // A new machine gets what was kept for the former one, unless it may have forgotten having it.
    long held =
        query.run() == 0 && query.isCursorRecent()
            ? inheritedCursor(request.leaf(), cursors)
            : Long.MAX_VALUE;
    if (held < start) {
      start = held;
      oldest = 0;
    }
    var contact =
        new PageDetails.FirstContact(
            start, rows.before(patterns, joinedAt, end), Duration.ofMillis(Math.max(0, now)));
    return list(patterns, start, oldest, Optional.of(contact));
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
      List<String> patterns, long start, long oldest, Optional<PageDetails.FirstContact> contact)
      throws StoreException {
    List<Announcement> entries = new ArrayList<>();
    List<TxId> pruned = new ArrayList<>();
    List<Loss> losses = new ArrayList<>();
    List<PageDetails.Omission> omitted = List.of();
    List<LeafRows.Item> items = rows.between(patterns, start, index.last(), LeafPage.MAX);
    boolean isLast = items.size() < LeafPage.MAX;
    long next = start;
    long bytes = 0;
    for (LeafRows.Item item : items) {
      if (bytes >= HistoryPage.MAX_BYTES || losses.size() == Loss.MAX) {
        isLast = false;
        break;
      }
      next = item.position();
      if (item instanceof LeafRows.Unknown gap) {
        losses.add(lossOf(gap));
      } else if (item.time() < oldest) {
        Duration age = Duration.ofMillis(context.wallClock().millis() - oldest);
        omitted = List.of(new PageDetails.Omission(age, Optional.empty(), 0));
      } else if (item instanceof LeafRows.Stored stored) {
        entries.add(stored.what());
        bytes += stored.what().sizeBytes();
      } else if (item instanceof LeafRows.Pruned last) {
        pruned.add(last.hash());
      }
    }
    var details = new PageDetails(run, isLast, pruned, Duration.ZERO, omitted, losses, contact);
    if (isLast) {
      return new LeafPage(start, entries, index.last(), 0, details);
    }
    return new LeafPage(start, entries, next, rows.messagesAfter(patterns, next), details);
  }

  /** The ID is the same at each listing, so that a leaf reports the gap once. */
  private Loss lossOf(LeafRows.Unknown gap) {
    long id = Long.reverse(gap.time()) ^ gap.position();
    return new Loss(
        id, context.signer().id(), new LogPosition(run, gap.position()), 0, gap.position());
  }
}
