package dev.sorcha.peer.values;

import dev.sorcha.peer.store.StoreException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Keeps a table from going back when an error undoes changes that a reader has seen. The lock of
 * {@link ValueFile} guards it. The follower's limit for unsaved messages bounds its size.
 */
final class ShownTables {

  private final Set<TableId> unsaved = new HashSet<>();

  /** Those of them that a reader has seen, as it saw them. */
  private final Map<TableId, Table> shown = new HashMap<>();

  /** What readers saw of the tables that an error has since set back. */
  private final Map<TableId, Table> owed = new HashMap<>();

  /** After a start or a rebuild, only the stored messages say what readers may have seen. */
  private boolean awaitsReplay = true;

  void onChanged(Table table) {
    unsaved.add(table.id());
    Table seen = owed.get(table.id());
    if (seen != null && !ValueRule.isOlder(table, seen)) {
      owed.remove(table.id());
      shown.put(table.id(), seen);
    }
  }

  void onCommitted() {
    unsaved.clear();
    shown.clear();
  }

  void onUndone() {
    owed.putAll(shown);
    onCommitted();
  }

  void onFileDeleted() {
    awaitsReplay = true;
  }

  /** The tables have the effect of all stored messages. */
  void onReplayed() {
    awaitsReplay = false;
  }

  /** Whether some reads are refused. */
  boolean isBehind() {
    return awaitsReplay || !owed.isEmpty();
  }

  /** Returns the state that a reader gets for a table, whose rows may be older. */
  Optional<Table> state(TableId id, Optional<Table> stored) throws StoreException {
    if (awaitsReplay) {
      throw behind("the node has yet to apply its stored messages to its tables");
    }
    if (owed.containsKey(id)) {
      return Optional.of(owed.get(id));
    }
    if (unsaved.contains(id)) {
      stored.ifPresent(table -> shown.put(id, table));
    }
    return stored;
  }

  /** The same for a reader of the rows. */
  Optional<Table> stateOfRows(TableId id, Optional<Table> stored) throws StoreException {
    Optional<Table> state = state(id, stored);
    if (!state.map(Table::etag).equals(stored.map(Table::etag))) {
      throw behind("after an error, the node has only older values of " + id.topic());
    }
    return state;
  }

  private static StoreException behind(String problem) {
    return StoreException.temporary(
        problem + "; try again, and see 'sorcha-peer health' if this lasts");
  }
}
