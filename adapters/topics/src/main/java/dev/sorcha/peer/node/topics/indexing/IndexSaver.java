package dev.sorcha.peer.node.topics.indexing;

import dev.sorcha.peer.node.store.StoreException;
import dev.sorcha.peer.node.store.engine.TransactionStore;
import dev.sorcha.peer.node.topics.index.IndexFile;
import dev.sorcha.peer.node.topics.index.IndexProgress;
import dev.sorcha.peer.node.topics.index.IndexTables;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Commits the index after the log's fsync, so that the file never names an envelope that a power
 * cut can take. Newer envelopes wait for that commit.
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
  }

  /** Returns whether the index may name this sequence now. */
  boolean admit(long sequence) {
    if (flush.isPresent() && sequence > flushingThrough) {
      return false;
    }
    namedThrough = Math.max(namedThrough, sequence);
    return true;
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
      flush = Optional.of(store.flush());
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
      tables.streams().writeChanges();
      boolean hasChanges = file.hasChanges();
      if (hasChanges || !saved.equals(Optional.of(progress))) {
        file.commit(progress);
      }
      saved = Optional.of(progress);
      tables.entries().onSaved(hasChanges);
    }
    return true;
  }

  /** The sequence after which a restart would read the log again. */
  long savedThrough() {
    return saved.map(IndexProgress::indexedThrough).orElse(0L);
  }
}
