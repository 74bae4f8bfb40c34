package dev.sorcha.peer.topics.indexing;

import dev.sorcha.peer.store.ReplayLimit;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.engine.TransactionStore;
import dev.sorcha.peer.topics.index.IndexFile;
import dev.sorcha.peer.topics.index.IndexProgress;
import dev.sorcha.peer.topics.index.IndexTables;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Commits the index after the log's fsync, so that the file never names an envelope that a power
 * cut can take. Newer envelopes wait for that commit.
 *
 * <p>Entries that were added in the order of the log wait for the {@link ReplayLimit}, because a
 * start adds them again. Any other change is saved at the next tick.
 */
final class IndexSaver {
  private final TransactionStore store;
  private final IndexFile file;
  private final IndexTables tables;
  private final Runnable onFlushed;

  private Optional<IndexProgress> saved;
  private long namedThrough;
  private long flushedThrough;

  /** The flush of a save that has begun, and the sequence that it covers. */
  private Optional<CompletableFuture<Boolean>> flush = Optional.empty();

  private long flushingThrough;
  private boolean hasFlushFailed;

  /** The file's count of changes at the last commit, plus those that a start would repeat. */
  private long coveredChanges;

  private long unsavedMessages;
  private long unsavedMillis;

  IndexSaver(
      TransactionStore store,
      IndexFile file,
      IndexTables tables,
      Optional<IndexProgress> saved,
      Runnable onFlushed) {
    this.store = store;
    this.file = file;
    this.tables = tables;
    this.saved = saved;
    this.onFlushed = onFlushed;
    this.coveredChanges = file.hasChanges() ? 0 : file.changeCount();
  }

  /** Returns whether the index may name this sequence now. */
  boolean admit(long sequence) {
    if (flush.isPresent() && sequence > flushingThrough) {
      return false;
    }
    namedThrough = Math.max(namedThrough, sequence);
    return true;
  }

  /** An envelope has got its positions straight from the log, with so many changes of the file. */
  void onAddedInOrder(long messages, long changes) {
    unsavedMessages += messages;
    coveredChanges += changes;
  }

  void onTick(long elapsedMillis, long indexedThrough) {
    unsavedMillis = indexedThrough == savedThrough() ? 0 : unsavedMillis + elapsedMillis;
  }

  /** Whether a tick must save. */
  boolean isDue(IndexProgress progress) throws StoreException {
    long unsavedRecords = progress.indexedThrough() - savedThrough();
    return hasFlushFailed
        || saved.filter(progress::onlyAdvances).isEmpty()
        || file.changeCount() != coveredChanges
        || tables.entries().doReadersNeedSave()
        || Math.max(unsavedRecords, unsavedMessages) >= ReplayLimit.COUNT
        || unsavedMillis >= ReplayLimit.TIME.toMillis()
        || (unsavedRecords > 0 && store.mayPruneAfter(savedThrough()));
  }

  /** Begins a save, unless one is under way. After a failed flush, only a tick tries again. */
  void begin(boolean isTick) {
    if (flush.isPresent() || (hasFlushFailed && !isTick)) {
      return;
    }
    if (namedThrough <= flushedThrough) {
      flushingThrough = flushedThrough;
      flush = Optional.of(CompletableFuture.completedFuture(true));
    } else {
      flushingThrough = Math.max(namedThrough, store.lastSequence());
      flush = Optional.of(store.flushLog());
      var _ = flush.get().whenComplete((_, _) -> onFlushed.run());
    }
  }

  /** Commits if the flush has succeeded. Returns whether a save has ended. */
  boolean finish(IndexProgress progress) throws StoreException {
    if (flush.filter(CompletableFuture::isDone).isEmpty()) {
      return false;
    }
    hasFlushFailed = flush.get().isCompletedExceptionally();
    flush = Optional.empty();
    if (!hasFlushFailed) {
      flushedThrough = flushingThrough;
      tables.strands().writeChanges();
      boolean hasChanges = file.hasChanges();
      if (hasChanges || !saved.equals(Optional.of(progress))) {
        file.commit(progress);
      }
      saved = Optional.of(progress);
      coveredChanges = file.changeCount();
      unsavedMessages = 0;
      unsavedMillis = 0;
      tables.entries().onSaved(hasChanges);
    }
    return true;
  }

  /** Whether a save waits for its flush, whose end brings a turn. */
  boolean isSaving() {
    return flush.isPresent();
  }

  boolean namesMoreThanItFlushes() {
    return flush.isPresent() && namedThrough > flushingThrough;
  }

  /** The sequence after which a restart would read the log again. */
  long savedThrough() {
    return saved.map(IndexProgress::indexedThrough).orElse(0L);
  }
}
