package dev.sorcha.peer.values;

import com.google.protobuf.ByteString;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Remembers which keys the latest messages have changed, so that a watcher need not read a whole
 * table. Any thread may use it.
 *
 * <p>Invariant: the two states that a step names by their etags differ only in its keys. That stays
 * true if the change is undone or never stored, so nothing here needs to be rolled back.
 */
final class RecentChanges {

  /** The memory for all tables, which holds about 6,000 changes of one key. */
  static final int MAX_BYTES = 2 << 20;

  /** A larger step would displace those of other tables. It has about 6,000 short keys. */
  static final int MAX_STEP_BYTES = MAX_BYTES / 4;

  private static final int KEY_OVERHEAD_BYTES = 64;
  private static final int STEP_OVERHEAD_BYTES = 256;

  private record Step(TableId table, String from, String to, List<ByteString> keys, long bytes) {}

  /** Collects the keys that one message changes. */
  static final class Keys implements Difference.Handler {
    private final List<ByteString> keys = new ArrayList<>();
    private long bytes = STEP_OVERHEAD_BYTES;

    @Override
    public void handle(Entry change) {
      bytes += KEY_OVERHEAD_BYTES + change.key().size();
      if (bytes <= MAX_STEP_BYTES) {
        keys.add(change.key());
      }
    }
  }

  /** The newest comes first. */
  private final ArrayDeque<Step> steps = new ArrayDeque<>();

  private long bytes;

  synchronized void add(Table before, Table after, Keys changed) {
    String from = before.etag();
    String to = after.etag();
    if (before.isKnown() && !from.equals(to) && changed.bytes <= MAX_STEP_BYTES) {
      steps.addFirst(new Step(after.id(), from, to, List.copyOf(changed.keys), changed.bytes));
      bytes += changed.bytes;
      while (bytes > MAX_BYTES) {
        bytes -= steps.removeLast().bytes();
      }
    }
  }

  /**
   * Returns the keys in which a table may differ from an earlier state; empty if that is unknown.
   */
  synchronized Optional<SortedSet<ByteString>> keysSince(Table table, String etag) {
    SortedSet<ByteString> keys = new TreeSet<>(ByteString.unsignedLexicographicalComparator());
    String reached = table.etag();
    for (var older = steps.iterator(); !reached.equals(etag) && older.hasNext(); ) {
      Step step = older.next();
      if (step.to().equals(reached) && step.table().equals(table.id())) {
        keys.addAll(step.keys());
        reached = step.from();
      }
    }
    return reached.equals(etag) ? Optional.of(keys) : Optional.empty();
  }

  /** See {@link Values#readChanges}. */
  Optional<TableChanges> read(ValueRows rows, Table table, String etag, long maxBytes)
      throws SQLException {
    Optional<SortedSet<ByteString>> keys = keysSince(table, etag);
    if (keys.isEmpty()) {
      return Optional.empty();
    }
    ValueRows.Entries entries = rows.entries(table.id());
    TableJson.Writer json = new TableJson.Writer();
    List<String> deleted = new ArrayList<>();
    long size = 0;
    for (ByteString key : keys.get()) {
      Entry entry = entries.find(key).orElse(new Entry(key, Optional.empty()));
      size += TableJson.sizeOf(entry);
      if (size > maxBytes) {
        return Optional.empty();
      }
      if (entry.value().isPresent()) {
        json.add(entry);
      } else {
        deleted.add(key.toStringUtf8());
      }
    }
    return Optional.of(new TableChanges(new Values.Content(table, json.end()), deleted));
  }
}
