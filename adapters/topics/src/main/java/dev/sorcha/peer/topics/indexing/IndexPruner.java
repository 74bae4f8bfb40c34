package dev.sorcha.peer.topics.indexing;

import dev.sorcha.peer.base.facts.Gap;
import dev.sorcha.peer.base.facts.Subscriber;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.engine.TransactionStore;
import dev.sorcha.peer.store.log.Horizon;
import dev.sorcha.peer.topics.index.IndexEntry;
import dev.sorcha.peer.topics.index.IndexTables;
import dev.sorcha.peer.topics.index.MessageSelection;
import dev.sorcha.peer.topics.index.TopicBacklog;
import dev.sorcha.peer.topics.index.TopicIndex;
import java.util.List;

/**
 * Deletes the entry of each envelope that the log has pruned, and tells the store what topics still
 * need. Own and received envelopes expire separately, so an entry is checked when either of the
 * log's two marks passes it. The few that outlast both are checked in turn.
 */
final class IndexPruner {
  private static final int MAX_AT_ONCE = 1_024;
  private static final int MAX_SURVIVORS_AT_ONCE = 64;

  /** The sequences by which it may fall behind the log's pruning. Each costs about 400 bytes. */
  private static final int MAX_LAG = 250_000;

  private final TransactionStore store;
  private final TopicIndex index;
  private final IndexTables tables;

  private long lowerSwept;
  private long upperSwept;
  private long survivorsSwept;
  private boolean hasDeleted;

  IndexPruner(TransactionStore store, TopicIndex index, IndexTables tables) {
    this.store = store;
    this.index = index;
    this.tables = tables;
  }

  /** Whether new envelopes, for which readers wait, may come first. */
  boolean canWait() {
    Horizon.Marks marks = store.pruningMarks();
    return Math.min(marks.own(), marks.peers()) - lowerSwept < MAX_LAG
        && Math.max(marks.own(), marks.peers()) - upperSwept < MAX_LAG;
  }

  /** Deletes some entries, and returns whether more may be left. */
  boolean prune() throws StoreException {
    if (tables.entries().last() == 0 || store.firstSequence() <= 1) {
      return false;
    }
    int expired = 0;
    while (expired < MAX_AT_ONCE && tables.copies().expireOne(store.firstSequence())) {
      expired++;
    }
    Horizon.Marks marks = store.pruningMarks();
    long lower = Math.min(marks.own(), marks.peers());
    long upper = Math.max(marks.own(), marks.peers());
    lowerSwept = sweep(lowerSwept, lower, MAX_AT_ONCE);
    upperSwept = sweep(Math.max(upperSwept, lower), upper, MAX_AT_ONCE);
    hasDeleted = false;
    survivorsSwept =
        sweep(survivorsSwept < upper ? survivorsSwept : 0, upper, MAX_SURVIVORS_AT_ONCE);
    return lowerSwept < lower
        || upperSwept < upper
        || expired == MAX_AT_ONCE
        || (hasDeleted && survivorsSwept < upper);
  }

  /** Returns the sequence up to which the entries are checked. */
  private long sweep(long after, long through, int max) throws StoreException {
    if (after >= through) {
      return after;
    }
    List<IndexEntry> entries = tables.entries().inLog(after, through, max);
    List<IndexEntry> pruned = index.prunedAmong(entries);
    if (!pruned.isEmpty()) {
      tables.entries().delete(pruned, true);
      hasDeleted = true;
    }
    return entries.size() < max ? through : entries.getLast().sequence();
  }

  /**
   * Holds retention back for subscribers, and suspends those that it has overtaken. One that is
   * away would otherwise seem to have caught up until it returns.
   *
   * @param neededAfter the sequence after which a restart or a leaf needs the log
   */
  void reviewSubscribers(long neededAfter) throws StoreException {
    long needed = Math.min(neededAfter, tables.waiting().firstSequence() - 1);
    List<Subscriber> all = index.last() == 0 ? List.of() : store.subscribers().all();
    for (Subscriber reader : all.stream().filter(Subscriber::readsTopics).toList()) {
      long cursor = reader.acknowledged();
      TopicBacklog backlog =
          index.backlog(
              "hold of " + reader.name(), MessageSelection.parse(reader.topics()), cursor);
      needed = Math.min(needed, backlog.needsFrom() - 1);
      long known =
          Math.max(reader.prunedAtStart(), reader.gap().map(Subscriber.Gap::through).orElse(0L));
      if (backlog.prunedThrough() > Math.max(cursor, known)
          && index.resumePoints().of(reader).isPresent()) {
        Gap gap = new Gap(cursor, backlog.prunedThrough(), Gap.Cause.PRUNED);
        var _ = store.subscribers().suspend(reader.name(), gap);
      }
    }
    store.holdForTopics(needed);
  }
}
