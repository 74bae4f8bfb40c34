package dev.sorcha.peer.topics.index;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.engine.TransactionStore;
import dev.sorcha.peer.topics.envelope.Envelope;
import dev.sorcha.peer.topics.envelope.InvalidEnvelopeException;
import dev.sorcha.peer.topics.order.KeyStatus;
import dev.sorcha.peer.topics.order.KeyValidity;
import dev.sorcha.peer.topics.order.Origin;
import java.util.HexFormat;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.Function;

/**
 * Finds the entries of version 1 whose keys were not valid on arrival. It runs once, before readers
 * get the index, and continues after an interruption.
 */
public final class KeyBackfill {
  private static final int PAGE_ENTRIES = 16_384;

  private static final String SET_STATUS = "UPDATE entries SET key_status = ? ";
  private static final String IN_PAGE = "WHERE last > ? AND last <= ?";
  private static final String OF_ORIGINS =
      IN_PAGE + " AND origin IN (SELECT unhex(value) FROM json_each(?))";

  private final IndexFile file;
  private final TransactionStore store;
  private final Function<PeerId, Origin> origins;

  public KeyBackfill(IndexFile file, TransactionStore store, Function<PeerId, Origin> origins) {
    this.file = file;
    this.store = store;
    this.origins = origins;
  }

  /** Commits each page with the progress that the file already has. */
  public void run(IndexProgress progress) throws StoreException {
    String pageStart =
        "SELECT last FROM entries WHERE last <= ? ORDER BY last DESC LIMIT 1 OFFSET ?";
    for (long through = remaining(); through > 0; through = remaining()) {
      long end = through;
      long after = file.query(on -> on.number(pageStart, end, PAGE_ENTRIES));
      fill(after, end);
      file.write(on -> on.update("UPDATE key_backfill SET through = ?", after));
      file.commit(progress);
    }
  }

  private long remaining() throws StoreException {
    return file.query(on -> on.number("SELECT through FROM key_backfill"));
  }

  /**
   * Most keys have always had one status, so their entries need not be read. Entries of version 1
   * have no checksum to renew.
   */
  private void fill(long after, long through) throws StoreException {
    StringJoiner unknown = new StringJoiner(",", "[", "]");
    StringJoiner changed = new StringJoiner(",", "[", "]");
    for (Row row :
        file.query(
            on -> on.rows("SELECT DISTINCT origin FROM entries " + IN_PAGE, after, through))) {
      String id = HexFormat.of().formatHex(row.bytes(0));
      KeyValidity validity = origins.apply(new PeerId(id)).validity();
      if (!validity.equals(KeyValidity.VALID)) {
        (validity.equals(KeyValidity.UNKNOWN) ? unknown : changed).add('"' + id + '"');
      }
    }
    file.write(on ->
        on.update(
            SET_STATUS + OF_ORIGINS, KeyStatus.UNKNOWN.name(), after, through, unknown.toString()));
    for (IndexEntry entry :
        file.query(on -> IndexRows.select(on, OF_ORIGINS, after, through, changed.toString()))) {
      KeyStatus status = statusOf(entry);
      file.write(on -> on.update(SET_STATUS + "WHERE last = ?", status.name(), entry.last()));
    }
  }

  /**
   * An origin's ID is its first key. Only after that was retired must the envelope say who signed.
   */
  private KeyStatus statusOf(IndexEntry entry) throws StoreException {
    KeyStatus ofFirstKey = statusOf(entry.origin(), entry);
    if (ofFirstKey != KeyStatus.RETIRED) {
      return ofFirstKey;
    }
    Optional<Transaction> body = store.find(entry.hash());
    try {
      return body.isEmpty()
          ? KeyStatus.UNKNOWN
          : statusOf(Envelope.parse(body.get().bytes()).key(), entry);
    } catch (InvalidEnvelopeException mismatch) {
      throw new IllegalStateException("the topic index names no envelope: " + entry, mismatch);
    }
  }

  private KeyStatus statusOf(PeerId key, IndexEntry entry) {
    return origins.apply(key).validity().at(entry.sequence(), entry.receivedAt());
  }
}
