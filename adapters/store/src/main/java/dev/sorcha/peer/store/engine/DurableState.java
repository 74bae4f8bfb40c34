package dev.sorcha.peer.store.engine;

import dev.sorcha.peer.store.ReplayLimit;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.delivery.CursorGuard;
import dev.sorcha.peer.store.delivery.DeliveryRange;
import dev.sorcha.peer.store.delivery.Gaps;
import dev.sorcha.peer.store.delivery.PublicationRows;
import dev.sorcha.peer.store.log.Horizon;
import dev.sorcha.peer.store.log.LogState;
import dev.sorcha.peer.store.log.TransactionLog;
import dev.sorcha.peer.store.outbox.OutboxState;
import dev.sorcha.peer.store.queuefile.QueueFile;
import dev.sorcha.peer.store.retention.Retention;
import dev.sorcha.peer.store.sql.Sql;
import java.util.ArrayList;
import java.util.List;

/**
 * Commits everything that the store holds in memory and also keeps in the database: the outbox, the
 * gaps, the publications, the ends of the segments and the marks of retention. They are always
 * written together, so that they agree after a crash. The {@link Checkpointer} decides when.
 *
 * <p>Only the store thread uses this class.
 */
final class DurableState {

  private final QueueFile file;
  private final TransactionLog transactions;
  private final OutboxState outbox;
  private final Gaps gaps;
  private final DeliveryRange deliveries;
  private final CursorGuard cursors;
  private final Retention retention;
  private final PublicationRows publications;
  private Horizon.Marks saved;

  /** The end of the log at the last commit that left nothing out. */
  private long savedThrough;

  DurableState(
      QueueFile file,
      TransactionLog transactions,
      OutboxState outbox,
      Gaps gaps,
      DeliveryRange deliveries,
      CursorGuard cursors,
      Retention retention,
      PublicationRows publications) {
    this.file = file;
    this.transactions = transactions;
    this.outbox = outbox;
    this.gaps = gaps;
    this.deliveries = deliveries;
    this.cursors = cursors;
    this.retention = retention;
    this.publications = publications;
    this.saved = transactions.horizon().marks();
    this.savedThrough = transactions.last();
  }

  /** The marks of the last commit, which survive a power cut. */
  Horizon.Marks savedMarks() {
    return saved;
  }

  /** Whether the database lacks a change that the log cannot rebuild, or too many others. */
  boolean isDirty() {
    return outbox.needsCheckpoint()
        || gaps.isDirty()
        || retention.ages().isDirty()
        || publications.hasManyChanges()
        || (lagsBehindLog() && transactions.last() - savedThrough >= ReplayLimit.COUNT)
        || transactions.ends().isDirty()
        || !saved.equals(transactions.horizon().marks());
  }

  /** Whether a start would have to rebuild something from the log. */
  boolean lagsBehindLog() {
    return publications.isDirty() || transactions.ends().hasProgress();
  }

  boolean hasUnsavedGaps() {
    return gaps.isDirty();
  }

  /** Whether the start has found something that must be saved before readers are served. */
  boolean needsSaveAtStart() {
    return cursors.needsCopy() || gaps.isDirty();
  }

  /**
   * Writes all waiting changes and then runs further statements, in one commit.
   *
   * @param copiesAtOnce whether the copy of the cursors is updated even if little has changed
   */
  void commit(boolean flushes, boolean copiesAtOnce, Sql.Work further) throws StoreException {
    Horizon.Marks marks = transactions.horizon().marks();
    LogState state =
        new LogState(marks, deliveries.first() - 1, transactions.last(), transactions.last());
    // Compaction deletes the records behind saved marks.
    boolean isFlushed =
        flushes
            || !marks.equals(saved)
            || gaps.isDirty()
            || retention.ages().isDirty()
            || cursors.isCopyDue();
    // A commit that somebody waits for leaves the publications to the next checkpoint if it can.
    boolean hasPublications = !flushes || copiesAtOnce || !marks.equals(saved);
    List<Runnable> afterCommit = new ArrayList<>();
    file.commit(
        isFlushed,
        on -> {
          cursors.verify(on);
          outbox.write(on);
          gaps.write(on);
          transactions.ends().write(on, marks);
          state.write(on);
          if (hasPublications) {
            afterCommit.add(publications.write(on, deliveries.last()));
          }
          afterCommit.add(retention.ages().write(on, copiesAtOnce));
          further.on(on);
          retention.countSuspended(on);
          cursors.seal(on);
        });
    afterCommit.forEach(Runnable::run);
    outbox.written();
    gaps.written();
    transactions.ends().written();
    cursors.written(isFlushed, copiesAtOnce);
    saved = marks;
    savedThrough = hasPublications ? transactions.last() : savedThrough;
  }
}
