package dev.sorcha.peer.topics.index;

import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.store.StoreException;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Copies of waiting envelopes that pruning is about to reach. Only the indexer's thread uses it.
 *
 * <p>New messages overtake a backlog, so they lie before it in the log. If the backlog fills the
 * store, they are pruned before their turn. Releasing them would make the rest of it late.
 */
public final class EnvelopeCopies {
  public static final long MAX_BYTES = 64 << 20;

  private final IndexFile file;
  private final long maxBytes;
  private long bytes;

  public EnvelopeCopies(IndexFile file, long maxBytes) throws StoreException {
    this.file = file;
    this.maxBytes = maxBytes;
    this.bytes = file.query(on -> on.number("SELECT sum(length(bytes)) FROM copies"));
  }

  /** The size of all copies. */
  public long bytes() {
    return bytes;
  }

  /** SQLite holds a copy in memory twice while it writes, so very large envelopes get none. */
  public boolean admits(int sizeBytes) {
    return sizeBytes <= maxBytes / 4;
  }

  /** Deletes copies of delivered envelopes as needed, and returns whether a new one fits. */
  public boolean makeRoom(int sizeBytes) throws StoreException {
    // The log is most likely to have the newest ones still.
    while (bytes + sizeBytes > maxBytes) {
      if (!deleteFirst("delivered_at IS NOT NULL ORDER BY delivered_at DESC, sequence DESC")) {
        return false;
      }
    }
    return true;
  }

  public boolean has(long sequence) throws StoreException {
    return bytes > 0 && !file.query(on -> among(on, List.of(sequence))).isEmpty();
  }

  /** Returns those of some sequences that have a copy. */
  static Set<Long> among(IndexConnection on, List<Long> sequences) throws SQLException {
    String query = "SELECT sequence FROM copies WHERE sequence IN (SELECT value FROM json_each(?))";
    return on.rows(query, sequences.toString()).stream()
        .map(row -> row.number(0))
        .collect(Collectors.toSet());
  }

  public void add(long sequence, Transaction envelope) throws StoreException {
    file.write(on ->
        on.update(
            "INSERT INTO copies VALUES (?, NULL, ?, ?)",
            sequence,
            envelope.id().toBytes(),
            envelope.bytes()));
    bytes += envelope.size();
  }

  /** From now on, a copy lasts as long as the transaction at the end of the log. */
  public void onDelivered(long sequence, long endOfLog) throws StoreException {
    if (bytes > 0) {
      file.write(on ->
          on.update("UPDATE copies SET delivered_at = ? WHERE sequence = ?", endOfLog, sequence));
    }
  }

  /** Deletes a copy whose time is over, and returns whether there was one. */
  public boolean expireOne(long firstSequence) throws StoreException {
    return bytes > 0 && deleteFirst("delivered_at < ?", firstSequence);
  }

  private boolean deleteFirst(String clauses, Object... values) throws StoreException {
    String query = "SELECT sequence, length(bytes) FROM copies WHERE " + clauses + " LIMIT 1";
    Optional<Row> found = file.query(on -> on.first(query, values));
    if (found.isPresent()) {
      file.write(on -> on.update("DELETE FROM copies WHERE sequence = ?", found.get().number(0)));
      bytes -= found.get().number(1);
    }
    return found.isPresent();
  }

  static Optional<Transaction> read(IndexConnection on, IndexEntry entry) throws SQLException {
    return on.first("SELECT bytes FROM copies WHERE sequence = ?", entry.sequence())
        .map(row -> Transaction.owning(row.bytes(0)))
        .filter(copy -> copy.id().equals(entry.hash()));
  }

  static Optional<byte[]> read(IndexConnection on, IndexEntry entry, int offset, int length)
      throws SQLException {
    return on.first(
            "SELECT substr(bytes, ?, ?) FROM copies WHERE sequence = ?",
            offset + 1L,
            (long) length,
            entry.sequence())
        .map(row -> row.bytes(0));
  }
}
