package dev.sorcha.peer.topics.ordering;

import dev.sorcha.peer.base.facts.StoreStatus;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.engine.TransactionStore;
import dev.sorcha.peer.topics.index.EnvelopeCopies;
import dev.sorcha.peer.topics.index.IndexTables;
import dev.sorcha.peer.topics.index.WaitingTable;
import dev.sorcha.peer.topics.order.StrandKey;
import dev.sorcha.peer.topics.order.VerifiedEnvelope;
import java.util.Optional;

/** Keeps waiting envelopes out of the reach of pruning, for as long as there is room for copies. */
final class WaitingRoom {

  /** An envelope is copied when the log after it takes this share of the retention. */
  private static final double COPY_SHARE = 0.5;

  /** Without a copy, it is released at this share, which leaves connected readers time. */
  private static final double RELEASE_SHARE = 0.75;

  /** The share of a low disk's free space that all copies may take. SQLite writes each twice. */
  private static final double LOW_DISK_SHARE = 0.25;

  private static final int MAX_COPIES_AT_ONCE = 512;

  private final TransactionStore store;
  private final WaitingTable waiting;
  private final EnvelopeCopies copies;
  private long copiedThrough;
  private Optional<StrandKey> crowding = Optional.empty();

  WaitingRoom(TransactionStore store, IndexTables tables) {
    this.store = store;
    this.waiting = tables.waiting();
    this.copies = tables.copies();
  }

  /** Copies the envelopes that pruning is nearing, and returns whether more are left. */
  boolean protect() throws StoreException {
    crowding = Optional.empty();
    for (int i = 0; i < MAX_COPIES_AT_ONCE; i++) {
      Optional<VerifiedEnvelope> next = waiting.after(copiedThrough);
      if (next.isEmpty() || !(copies.has(next.get().sequence()) || copy(next.get()))) {
        return false;
      }
      copiedThrough = next.get().sequence();
    }
    return true;
  }

  /** Returns whether nothing more can be done for this envelope. */
  private boolean copy(VerifiedEnvelope envelope) throws StoreException {
    double share = store.retentionShareAfter(envelope.sequence() - 1);
    if (share < COPY_SHARE) {
      return false;
    }
    int size = envelope.row().sizeBytes();
    boolean isAdmitted = envelope.strand().isTrusted() && copies.admits(size);
    if (isAdmitted && !fitsOnDisk(size)) {
      // The log does not grow on a low disk, so nothing pushes the envelope out meanwhile.
      return false;
    }
    if (isAdmitted && copies.makeRoom(size)) {
      // If pruning was faster, the readers of its topic get a gap when its turn comes.
      Optional<Transaction> body = store.find(envelope.row().id());
      if (body.isPresent()) {
        copies.add(envelope.sequence(), body.get());
      }
      return true;
    }
    if (share >= RELEASE_SHARE) {
      crowding = Optional.of(isAdmitted ? waiting.heaviest().strand() : envelope.strand());
    }
    return false;
  }

  private boolean fitsOnDisk(int sizeBytes) {
    StoreStatus status = store.status();
    return !status.diskLow()
        || copies.bytes() + sizeBytes <= LOW_DISK_SHARE * status.disk().freeBytes();
  }

  /** The strand that must give up its first hole, as of the last call of {@link #protect}. */
  Optional<StrandKey> crowding() {
    return crowding;
  }
}
