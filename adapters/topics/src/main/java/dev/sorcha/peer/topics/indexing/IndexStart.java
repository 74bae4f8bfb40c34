package dev.sorcha.peer.topics.indexing;

import dev.sorcha.peer.base.facts.Gap;
import dev.sorcha.peer.base.facts.KnownGaps;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.Delivery;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.engine.TransactionStore;
import dev.sorcha.peer.store.sequence.RestoredHistory;
import dev.sorcha.peer.topics.context.TopicContext;
import dev.sorcha.peer.topics.index.IndexFile;
import dev.sorcha.peer.topics.index.IndexProgress;
import dev.sorcha.peer.topics.index.RescanState;
import dev.sorcha.peer.topics.index.TopicIndex;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the indexer finds when it opens its file.
 *
 * @param isSaved whether the progress is that of a commit; otherwise the file is empty
 * @param assigned the last position that any cursor can have
 * @param isNewHistory whether the log has a restore or a loss that this index has yet to pass
 */
record IndexStart(IndexProgress progress, boolean isSaved, long assigned, boolean isNewHistory) {
  private static final Logger log = LoggerFactory.getLogger(IndexStart.class);

  /** Reads the file, and replaces it if it is damaged or belongs to another log. */
  static IndexStart load(TopicContext context, IndexFile file, TopicIndex index)
      throws StoreException, IOException {
    TransactionStore store = context.store();
    if (file.isDamaged()) {
      log.warn("the topic index is damaged; the node rebuilds it from the log");
      file.delete();
    }
    Optional<IndexProgress> saved = file.load();
    boolean isPutBack = false;
    for (RescanState.Loss loss : saved.map(it -> it.rescan().losses()).orElse(List.of())) {
      isPutBack |= isBack(loss, store);
    }
    if (saved.isPresent() && (isPutBack || !fitsLog(saved.get(), index, store))) {
      log.warn("the topic index belongs to another log; the node rebuilds it");
      file.delete();
      saved = file.load();
    }
    long assigned = Math.max(index.last(), store.subscribers().assignedPositions());
    if (saved.isEmpty() && assigned > 0) {
      log.warn("the topic index is being rebuilt; readers may get stored messages again");
    }
    IndexProgress progress = saved.isPresent() ? saved.get() : firstProgress(context);
    boolean isNewHistory = isPutBack || isNewHistory(store, progress.gapsThrough());
    if (isNewHistory) {
      assigned = RestoredHistory.after(assigned, context.wallClock().instant(), context.random());
    }
    return new IndexStart(progress, saved.isPresent(), assigned, isNewHistory);
  }

  private static IndexProgress firstProgress(TopicContext context) throws StoreException {
    TransactionStore store = context.store();
    long pruned = store.firstSequence() - 1;
    long since =
        store.deliveriesAfter(pruned, 1).stream()
            .map(Delivery::receivedAt)
            .findFirst()
            .orElseGet(context.wallClock()::instant)
            .toEpochMilli();
    return IndexProgress.ofEmptyIndex(pruned, since, store.lastSequence());
  }

  private static boolean fitsLog(IndexProgress progress, TopicIndex index, TransactionStore store)
      throws StoreException {
    if (progress.indexedThrough() > store.maxAssignedSequence()) {
      return false;
    }
    Optional<Map.Entry<TxId, Long>> newest = index.newestEnvelope();
    if (newest.isEmpty()) {
      return true;
    }
    long sequence = newest.get().getValue();
    return sequence < store.firstSequence()
        || store.isKnown(newest.get().getKey())
        || store
            .gaps()
            .blocking(sequence - 1, sequence + 1)
            .filter(gap -> gap.cause() == Gap.Cause.DAMAGED)
            .isPresent();
  }

  /** Whether the log has records that were lost. A gap that it still has may contain some. */
  private static boolean isBack(RescanState.Loss loss, TransactionStore store)
      throws StoreException {
    return store.deliveriesAfter(loss.after(), 1).stream()
        .map(Delivery::sequence)
        .filter(first -> first <= loss.through())
        .anyMatch(first ->
            store.gaps().all().stream()
                .noneMatch(it -> it.gap().after() < first && first <= it.gap().through()));
  }

  /** What the log lacks after a restore or the loss of its database. */
  static List<RescanState.Loss> lossesOf(TransactionStore store) {
    return store.gaps().all().stream()
        .map(KnownGaps.Entry::gap)
        .filter(gap -> gap.cause() == Gap.Cause.RESTORED || gap.cause() == Gap.Cause.LOST)
        .map(gap -> new RescanState.Loss(gap.after(), gap.through()))
        .toList();
  }

  /** After a restore or a lost database, nothing says which positions were given out. */
  private static boolean isNewHistory(TransactionStore store, long after) {
    return lossesOf(store).stream().anyMatch(loss -> loss.through() > after);
  }

  boolean replacesLostIndex() {
    return !isSaved && assigned > 0;
  }

  /** Readers of a lost index may have had unread messages among those that are pruned by now. */
  boolean mayLackMessages() {
    return replacesLostIndex() && progress.gapsThrough() > 0;
  }
}
