package dev.sorcha.peer.api.service.reading;

import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads the bodies of a batch of rows in their order. It reads small bodies in groups of up to 1
 * MiB, because a read of its own would cost more than a small row.
 */
public final class BodyPrefetcher {

  private final DeliveryReader reader;
  private final List<Delivered> rows;
  private final Map<TxId, Transaction> bodies = new HashMap<>();

  /** Rows before this index were read. */
  private int read;

  public BodyPrefetcher(DeliveryReader reader, List<Delivered> rows) {
    this.reader = reader;
    this.rows = rows;
  }

  /**
   * Returns the body of a row, from a peer if this node has pruned it.
   *
   * @param index of the row; never lower than before
   */
  public Optional<Transaction> of(int index) {
    return stored(index).or(() -> reader.recover(rows.get(index).id()));
  }

  /** Like {@link #of}, but only from this node's disk. */
  public Optional<Transaction> stored(int index) {
    TxId id = rows.get(index).id();
    if (rows.get(index).sizeBytes() > Frame.MAX_WHOLE) {
      return reader.findStored(id);
    }
    if (index >= read) {
      bodies.clear();
      read(index);
    }
    return Optional.ofNullable(bodies.get(id));
  }

  private void read(int from) {
    List<TxId> ids = new ArrayList<>();
    long bytes = 0;
    for (read = from; read < rows.size(); read++) {
      Delivered row = rows.get(read);
      boolean small = row.sizeBytes() <= Frame.MAX_WHOLE;
      bytes += small ? row.sizeBytes() : 0;
      if (bytes > Frame.MAX_WHOLE && !ids.isEmpty()) {
        break;
      }
      if (small) {
        ids.add(row.id());
      }
    }
    reader.findStored(ids).forEach(body -> bodies.put(body.id(), body));
  }
}
