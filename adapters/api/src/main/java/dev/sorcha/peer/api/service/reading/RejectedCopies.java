package dev.sorcha.peer.api.service.reading;

import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.Backend;
import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.Sha256;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.engine.RejectionStore;
import java.security.MessageDigest;
import java.util.Optional;

/** Reads the copies of rejected transactions, which stand in for those that the log has pruned. */
final class RejectedCopies {

  private final RejectionStore store;

  RejectedCopies(RejectionStore store) {
    this.store = store;
  }

  /** Returns a copy in parts. It is verified first, because SQLite has no checksums. */
  Optional<DeliveryReader.Parts> parts(TxId id) {
    int size = Backend.read(() -> store.copySize(id));
    if (size == 0) {
      return Optional.empty();
    }
    var parts =
        new DeliveryReader.Parts(
            size,
            Chunk.countOf(size),
            index ->
                Backend.read(() -> store.chunk(id, index))
                    .orElseThrow(() -> ApiException.notFound(id)));
    MessageDigest digest = Sha256.newDigest();
    for (int index = 0; index < parts.count(); index++) {
      digest.update(parts.part().apply(index));
    }
    return Optional.of(parts).filter(_ -> TxId.ofDigest(digest.digest()).equals(id));
  }

  Optional<Transaction> whole(TxId id) {
    return parts(id).map(parts -> Transaction.owning(parts.first(parts.sizeBytes())));
  }
}
