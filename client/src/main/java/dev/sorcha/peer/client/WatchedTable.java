package dev.sorcha.peer.client;

import dev.sorcha.peer.client.internal.KeyOrder;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** A watch's own copy of a table, to which it applies changes. One thread uses it. */
final class WatchedTable {

  private final NavigableMap<String, byte[]> values = new TreeMap<>(KeyOrder::compare);

  /** Returns the whole table. A handler may keep or overwrite its arrays. */
  ValueTable after(NodeCalls.TableUpdate update) {
    ValueTable table = update.table();
    if (update.isWhole()) {
      values.clear();
    }
    update.deleted().forEach(values::remove);
    values.putAll(table.values());
    Map<String, byte[]> copy = new LinkedHashMap<>();
    values.forEach((key, value) -> copy.put(key, value.clone()));
    return new ValueTable(
        table.topic(),
        table.origin(),
        table.version(),
        table.complete(),
        table.confirmedAt(),
        table.etag(),
        copy);
  }
}
