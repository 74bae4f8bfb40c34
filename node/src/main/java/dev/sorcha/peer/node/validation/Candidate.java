package dev.sorcha.peer.node.validation;

import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.engine.StagingArea;
import java.time.Instant;
import java.util.Optional;

/**
 * A change that would add a transaction to the log.
 *
 * @param body empty for a large transaction, whose bytes are staged on disk
 * @param sender empty for a submission
 * @param firstSeen as in {@link Change.Keep}
 */
record Candidate(
    Change.OfBody change,
    TxId id,
    int sizeBytes,
    Optional<Transaction> body,
    Optional<PeerId> sender,
    Optional<Instant> firstSeen) {

  /** Returns empty for any other change. A repair only restores a record that the log has. */
  static Optional<Candidate> of(Change change) {
    return Optional.ofNullable(
        switch (change) {
          case Change.Accept it -> small(it, it.transaction(), Optional.empty(), Optional.empty());
          case Change.Keep it ->
              it.purpose() == Change.Purpose.REPAIR
                  ? null
                  : small(it, it.transaction(), Optional.of(it.from()), it.firstSeen());
          case Change.Large.Accept it ->
              new Candidate(
                  it,
                  it.id(),
                  it.sizeBytes(),
                  Optional.empty(),
                  Optional.empty(),
                  Optional.empty());
          case Change.Large.Keep it ->
              it.purpose() == Change.Purpose.REPAIR
                  ? null
                  : new Candidate(
                      it,
                      it.id(),
                      it.sizeBytes(),
                      Optional.empty(),
                      Optional.of(it.from()),
                      it.firstSeen());
          case Change.Large.OfChunks _,
              Change.OfOutbox _,
              Change.OfSpill _,
              Change.OfPeers _,
              Change.NewRepairSource _,
              Change.NoRepairSource _ ->
              null;
        });
  }

  private static Candidate small(
      Change.OfBody change,
      Transaction body,
      Optional<PeerId> sender,
      Optional<Instant> firstSeen) {
    return new Candidate(change, body.id(), body.size(), Optional.of(body), sender, firstSeen);
  }

  int bytesInMemory() {
    return body.isPresent() ? sizeBytes : 0;
  }

  /** Returns the first bytes, which for a large transaction must be whole chunks. Blocks. */
  byte[] read(StagingArea staging, int length) throws StoreException {
    if (body.isPresent()) {
      return body.get().bytes();
    }
    return change instanceof Change.Large.Accept own
        ? staging.read(own.stage(), length)
        : staging.readArriving(id, length);
  }
}
