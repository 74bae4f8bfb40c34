package dev.sorcha.peer.topics.indexing;

import dev.sorcha.peer.base.facts.Subscriber;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.delivery.Bookmark;
import dev.sorcha.peer.store.engine.TransactionStore;
import dev.sorcha.peer.topics.index.IndexProgress;
import dev.sorcha.peer.topics.index.IndexWriter;
import dev.sorcha.peer.topics.index.MessageSelection;
import dev.sorcha.peer.topics.index.ResumePoints;
import dev.sorcha.peer.topics.ordering.HoleJudge;
import dev.sorcha.peer.topics.ordering.MessageOrder;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * Gives subscribers their cursors in an index that is rebuilt, or has lost its unsaved end. The
 * scan pauses at each {@link Bookmark} and delivers what waits in that subscriber's topics, as the
 * lost index had done by then. The subscriber has then acknowledged everything that has a position,
 * so its cursor moves to the end.
 */
final class CursorRebuild {
  private static final int MAX_STEPS_PER_TURN = 1_024;

  private final IndexRun.Shared shared;
  private final TransactionStore store;
  private final ResumePoints points;
  private final MessageOrder order;
  private final HoleJudge judge;
  private final IndexWriter entries;
  private final GapNotices notices;

  /** The subscribers that wait for their cursors, by the sequences of their bookmarks. */
  private final TreeMap<Long, List<Subscriber>> pending = new TreeMap<>();

  /** The sequence of the last envelope that the scan has come to. */
  private long offered;

  private Optional<CompletableFuture<?>> saving = Optional.empty();

  CursorRebuild(
      IndexRun.Shared shared,
      IndexProgress progress,
      MessageOrder order,
      HoleJudge judge,
      IndexWriter entries,
      GapNotices notices)
      throws StoreException {
    this.shared = shared;
    this.store = shared.context().store();
    this.points = shared.index().resumePoints();
    this.order = order;
    this.judge = judge;
    this.entries = entries;
    this.notices = notices;
    long end = progress.rebuiltThrough() > 0 ? progress.rebuiltThrough() : store.lastSequence();
    long newest = shared.index().newestEnvelope().map(Map.Entry::getValue).orElse(0L);
    store
        .subscribers()
        .bookmarks()
        .forEach((reader, bookmark) -> {
          long sequence = Math.min(bookmark.sequence(), end);
          if (sequence > progress.indexedThrough() && sequence >= newest) {
            pending.computeIfAbsent(sequence, _ -> new ArrayList<>()).add(reader);
          }
        });
    points.await(pending.values().stream().flatMap(List::stream).toList());
  }

  boolean isPending() {
    return !pending.isEmpty();
  }

  /** Whether cursors are being moved to the last position, which must then stay the last. */
  boolean isSaving() {
    return saving.isPresent();
  }

  /** The sequence of the next bookmark; the largest number if there is none. */
  long nextSequence() {
    return pending.isEmpty() ? Long.MAX_VALUE : pending.firstKey();
  }

  /** Whether the scan may take the envelope at this sequence now. */
  boolean admits(long sequence) {
    offered = sequence;
    return sequence <= nextSequence() && saving.isEmpty();
  }

  /** A gap after the last envelope before a bookmark may be news to its subscriber. */
  boolean admitsNotice() {
    return !isPending() || (offered > shared.scanner().cursor() && admits(offered));
  }

  /** Returns whether more work is due at once. */
  boolean work(BooleanSupplier hasPositions) throws StoreException {
    if (saving.isPresent()) {
      return saving.get().isDone() && onSaved(saving.get());
    }
    if (Math.max(shared.scanner().cursor(), offered - 1) < nextSequence()) {
      return false;
    }
    for (int step = 0; step < MAX_STEPS_PER_TURN && hasPositions.getAsBoolean(); step++) {
      if (order.mayHaveReady()) {
        order.releaseReady();
      } else if (!releaseFirstHole()) {
        saveCursors();
        return false;
      }
    }
    return hasPositions.getAsBoolean();
  }

  private boolean releaseFirstHole() throws StoreException {
    for (Subscriber reader : pending.firstEntry().getValue()) {
      if (judge.releaseAsBefore(MessageSelection.parse(reader.topics()).topics())) {
        return true;
      }
    }
    return false;
  }

  private void saveCursors() {
    var bookmark = new Bookmark(nextSequence(), entries.last());
    Map<Subscriber, Bookmark> moved = new LinkedHashMap<>();
    pending.firstEntry().getValue().forEach(reader -> moved.put(reader, bookmark));
    // The index need not be saved first: a crash would bring the scan back before this bookmark.
    saving = Optional.of(store.subscribers().setBookmarks(moved, true));
    var _ = saving.get().whenComplete((_, _) -> shared.wake().run());
  }

  private boolean onSaved(CompletableFuture<?> result) throws StoreException {
    saving = Optional.empty();
    if (result.isCompletedExceptionally()) {
      throw new StoreException("the cursors of subscribers cannot be saved; check the disk");
    }
    long cursor = entries.last();
    if (store.firstSequence() - 1 > nextSequence()) {
      // Unread messages may be pruned, and the cursors may have passed the notice of that.
      notices.repeatPruning(entries, shared.context().wallClock());
    }
    pending.pollFirstEntry().getValue().forEach(reader -> points.set(reader, cursor));
    return true;
  }
}
