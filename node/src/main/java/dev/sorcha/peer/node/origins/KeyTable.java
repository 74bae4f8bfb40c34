package dev.sorcha.peer.node.origins;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.store.engine.SigningKeyStore;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records of one kind, in memory and in the store. Thread-safe, and no method waits for the disk.
 */
final class KeyTable {
  /** A full table takes no further keys. */
  private static final int MAX_KEYS = 10_000;

  private static final Logger LOG = LoggerFactory.getLogger(KeyTable.class);

  private final String kind;
  private final SigningKeyStore store;
  private final Map<PeerId, KeyRecord> records = new ConcurrentHashMap<>();
  private boolean hasWarned;

  KeyTable(String kind, SigningKeyStore store, Map<String, byte[]> saved) {
    this.kind = kind;
    this.store = store;
    saved.forEach((id, content) -> {
      if (id.startsWith(kind + "/")) {
        KeyRecord.parse(content)
            .ifPresent(it -> records.put(new PeerId(id.substring(kind.length() + 1)), it));
      }
    });
  }

  Optional<KeyRecord> get(PeerId key) {
    return Optional.ofNullable(records.get(key));
  }

  /** A live view. */
  Map<PeerId, KeyRecord> all() {
    return Collections.unmodifiableMap(records);
  }

  /** Adds a key, unless it is known or the table is full. */
  synchronized void add(PeerId key, KeyRecord first) {
    if (records.containsKey(key)) {
      return;
    }
    if (records.size() < MAX_KEYS) {
      put(key, first);
    } else if (!hasWarned) {
      hasWarned = true;
      LOG.warn("signing-keys-full kind={} limit={}", kind, MAX_KEYS);
    }
  }

  /** Changes the record of a known key atomically. */
  synchronized void update(PeerId key, UnaryOperator<KeyRecord> change) {
    get(key)
        .map(change)
        .filter(next -> !next.equals(records.get(key)))
        .ifPresent(next -> put(key, next));
  }

  /** Removes a record, unless it has changed. */
  synchronized void remove(PeerId key, KeyRecord expected) {
    if (records.remove(key, expected)) {
      store.delete(idOf(key));
    }
  }

  private void put(PeerId key, KeyRecord next) {
    records.put(key, next);
    store.put(idOf(key), next.toBytes());
  }

  private String idOf(PeerId key) {
    return kind + "/" + key.hex();
  }
}
