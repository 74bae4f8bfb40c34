package dev.sorcha.peer.store.log;

import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.sql.Sql;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The last flushed delivery of each segment, kept in the database. It reveals a segment that was
 * lost, cut or rolled back together with its table of contents. The log alone cannot, because
 * sequences may stay unused. Its {@link RecordStamps} reveal a segment of another node.
 *
 * <p>A row may lag behind its segment. It stays true until its ID is pruned, because compaction
 * keeps the head of every later delivery.
 *
 * <p>Only the store thread uses this class.
 */
public final class SegmentEnds {

  /** The row of a segment, with the stamps of its first record and its last delivery. */
  public record End(long lastDelivery, long firstStamp, long lastStamp) {}

  /** Ends by the first position of their segment: those that await an fsync, and those after it. */
  private final NavigableMap<Long, End> appended = new TreeMap<>();

  private final NavigableMap<Long, End> unsaved = new TreeMap<>();

  /** Whether the database has rows that no longer describe the log. */
  private boolean isOutdated;

  /** The newest segment that has a row. */
  private long newestSaved;

  /** The stamp of the newest segment's first record. */
  private long firstStamp = RecordStamps.NONE;

  /**
   * Reads the ends whose records must exist, by the first position of their segment. A check also
   * reads databases that are not migrated, which may lack the stamps or the whole table.
   */
  public static NavigableMap<Long, End> read(Connection on) throws SQLException {
    NavigableMap<Long, End> ends = new TreeMap<>();
    List<String> columns =
        Sql.list(on, "SELECT name FROM pragma_table_info('segments')", row -> row.getString(1));
    if (!columns.isEmpty()) {
      Sql.each(
          on,
          "SELECT first_place, last_delivery, "
              + (columns.contains("first_stamp") ? "first_stamp, last_stamp" : "0, 0")
              + " FROM segments, retention"
              + " WHERE last_delivery > ids_through AND last_delivery <= given_through",
          row -> ends.put(row.getLong(1), new End(row.getLong(2), row.getLong(3), row.getLong(4))));
    }
    return ends;
  }

  /**
   * Compares the database with a log that was just opened, and reports lost records to its {@link
   * Damage}. Their rows stay until the commit that also saves the gaps.
   *
   * @throws StoreException if the log has a segment of another node
   */
  public void load(Connection on, LogReads log, LogState state)
      throws SQLException, IOException, StoreException {
    NavigableMap<Long, End> saved = read(on);
    for (End row : saved.values()) {
      long end = row.lastDelivery();
      LogCursor at = log.after(end - 1);
      long next = at.next() ? at.entry().position() : state.maxAssigned() + 1;
      if (next != end) {
        log.damage().addUnidentified(lastBefore(end, log), next - 1);
      }
    }
    RecordStamps stamps = new RecordStamps(saved);
    for (LogPart part : log.parts().values()) {
      if (part instanceof Segment segment) {
        if (stamps.isForeign(segment)) {
          throw new StoreException(
              segment.file(),
              "belongs to another node",
              "the database knows other transactions in its place",
              RecordStamps.remedy(segment));
        }
        firstStamp = RecordStamps.at(segment, segment.first());
        addLastDelivery(segment);
      }
    }
    unsaved.values().removeIf(end -> end.lastDelivery() <= state.marks().ids());
    isOutdated = !unsaved.equals(saved);
    if (!isOutdated) {
      written();
    }
  }

  /** The last record before a missing one, if nothing follows it in its segment. */
  private static long lastBefore(long missing, LogReads log) throws IOException {
    for (LogPart part : log.parts().headMap(missing, true).descendingMap().values()) {
      if (!(part instanceof Segment segment)) {
        return missing - 1;
      }
      if (segment.count() > 0) {
        return Math.min(segment.last(), missing - 1);
      }
    }
    return 0;
  }

  private void addLastDelivery(Segment segment) throws IOException {
    for (int number = segment.count(); number > 0; number--) {
      for (SegmentEntry entry : segment.entries(number - 1, number)) {
        if (!entry.is(LogRecord.RETURNED)) {
          long lastStamp = RecordStamps.at(segment, entry.position());
          unsaved.put(segment.first(), new End(entry.position(), firstStamp, lastStamp));
          return;
        }
      }
    }
  }

  /** Notes records that were appended to a segment. */
  void onAppend(Segment segment, List<LogRecord> records) {
    if (records.getFirst().position() == segment.first()) {
      firstStamp = RecordStamps.of(records.getFirst());
    }
    for (LogRecord record : records.reversed()) {
      if (!record.is(LogRecord.RETURNED)) {
        appended.put(
            segment.first(), new End(record.position(), firstStamp, RecordStamps.of(record)));
        return;
      }
    }
  }

  /** Notes that all appended records survive a power cut. */
  void onFlush() {
    unsaved.putAll(appended);
    appended.clear();
  }

  /** Whether a segment has no row yet. */
  public boolean isDirty() {
    return isOutdated || unsaved.higherKey(newestSaved) != null;
  }

  /** Whether a row lags behind its segment. */
  public boolean hasProgress() {
    return !unsaved.isEmpty();
  }

  /** Writes the changes in the open transaction; {@link #written} must follow its commit. */
  public void write(Connection on, Horizon.Marks marks) throws SQLException {
    if (isOutdated || !unsaved.isEmpty()) {
      long obsolete = isOutdated ? Long.MAX_VALUE : marks.ids();
      if (obsolete > 0) {
        Sql.update(on, "DELETE FROM segments WHERE last_delivery <= ?", obsolete);
      }
      Sql.updateEach(
          on,
          "INSERT OR REPLACE INTO segments (first_place, last_delivery, first_stamp, last_stamp)"
              + " VALUES (?, ?, ?, ?)",
          List.copyOf(unsaved.entrySet()),
          row -> {
            End end = row.getValue();
            return List.of(row.getKey(), end.lastDelivery(), end.firstStamp(), end.lastStamp());
          });
    }
  }

  /** Records the commit of {@link #write}. */
  public void written() {
    newestSaved = unsaved.isEmpty() ? newestSaved : unsaved.lastKey();
    unsaved.clear();
    isOutdated = false;
  }
}
