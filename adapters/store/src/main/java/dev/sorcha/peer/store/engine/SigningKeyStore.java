package dev.sorcha.peer.store.engine;

import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.delivery.CheckedRows;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Opaque rows about signing keys. They name sequences, so they are backed up and restored with the
 * log. The caller limits their number. Thread-safe.
 */
public final class SigningKeyStore {
  private static final String TABLE = "signing_keys";

  private final StoreReader reader;
  private final StoreWriter writer;
  private final Map<String, byte[]> unsaved = new ConcurrentHashMap<>();

  /** Only one edit waits at a time, because subscribers need the same queue. */
  private final AtomicBoolean isQueued = new AtomicBoolean();

  SigningKeyStore(StoreReader reader, StoreWriter writer) {
    this.reader = reader;
    this.writer = writer;
  }

  /** The saved rows. A damaged one counts as missing. */
  public Map<String, byte[]> load() throws StoreException {
    return reader.query(on -> CheckedRows.readAll(on, TABLE));
  }

  /** Replaces a row with the next commit. Never blocks. */
  public void put(String id, byte[] content) {
    unsaved.put(id, content);
    saveChanges();
  }

  public void delete(String id) {
    put(id, new byte[0]);
  }

  /** Asks for a commit of the unsaved rows, including those whose write has failed. */
  public void saveChanges() {
    if (!unsaved.isEmpty() && isQueued.compareAndSet(false, true)) {
      var _ =
          writer
              .edit(this::write)
              .whenComplete((written, failure) -> {
                if (failure == null) {
                  written.forEach(unsaved::remove);
                } else {
                  isQueued.set(false);
                }
              });
    }
  }

  private Map<String, byte[]> write(Connection on) throws SQLException {
    isQueued.set(false);
    Map<String, byte[]> rows = new TreeMap<>(unsaved);
    CheckedRows.write(on, TABLE, rows);
    return rows;
  }
}
