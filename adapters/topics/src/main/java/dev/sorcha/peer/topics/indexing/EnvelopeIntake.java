package dev.sorcha.peer.topics.indexing;

import dev.sorcha.peer.base.facts.Gap;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.store.Delivery;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.topics.index.IndexFile;
import dev.sorcha.peer.topics.index.IndexTables;
import dev.sorcha.peer.topics.index.MessageSelection;
import dev.sorcha.peer.topics.indexing.EnvelopeScanner.Candidate;
import dev.sorcha.peer.topics.order.Origin;
import dev.sorcha.peer.topics.order.VerifiedEnvelope;
import dev.sorcha.peer.topics.ordering.HoleJudge;
import dev.sorcha.peer.topics.ordering.MessageOrder;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Verifies each envelope that the scan finds, and offers it to the order of its strand. */
record EnvelopeIntake(
    IndexRun.Shared shared,
    IndexTables tables,
    MessageOrder order,
    HoleJudge judge,
    GapNotices notices,
    CursorRebuild cursors,
    IndexSaver saver,
    BooleanSupplier hasPositions)
    implements EnvelopeScanner.Listener {

  @Override
  public void onUpcoming(List<Candidate> page, List<Candidate> following) {
    shared.check().verifyAhead(unscanned(page), unscanned(following));
  }

  /** Earlier rows are usually in the index already. */
  private List<Candidate> unscanned(List<Candidate> all) {
    return all.stream().filter(it -> it.row().sequence() > notices.scannedThrough()).toList();
  }

  @Override
  public boolean inOneBatch(IndexFile.Batch<Boolean> page) throws StoreException {
    return shared.file().batch(page);
  }

  @Override
  public boolean admits(Delivery row) {
    return cursors.admits(row.sequence())
        && hasPositions.getAsBoolean()
        && saver.admit(row.sequence());
  }

  @Override
  public void onCandidate(Delivery row, Transaction body) throws StoreException {
    notices.writeTo(tables.entries(), shared.context().wallClock());
    if (row.sequence() <= notices.scannedThrough() && isIndexed(row.sequence())) {
      return;
    }
    Optional<VerifiedEnvelope> envelope = shared.check().verify(row, body, judge.now());
    if (envelope.isPresent()) {
      Origin signer = shared.context().origins().apply(envelope.get().key());
      if (signer.isReplaced()) {
        tables.strands().noteReplaced(envelope.get().strand(), signer);
      }
      long last = tables.entries().last();
      long changes = shared.file().changeCount();
      order.offer(envelope.get(), judge.isJustPublished(envelope.get()));
      if (tables.waiting().envelopes() == 0 && row.sequence() > notices.scannedThrough()) {
        saver.onAddedInOrder(tables.entries().last() - last, shared.file().changeCount() - changes);
      }
    }
  }

  /** A stranger's entry does not count, because its key may have been admitted since. */
  private boolean isIndexed(long sequence) throws StoreException {
    return tables.waiting().after(sequence - 1).filter(it -> it.sequence() == sequence).isPresent()
        || tables.entries().inLog(sequence - 1, sequence, 1).stream()
            .anyMatch(entry -> !MessageSelection.isOfStrangers(entry.listing()));
  }

  @Override
  public void onGap(Gap gap) {
    notices.onGap(gap);
  }
}
