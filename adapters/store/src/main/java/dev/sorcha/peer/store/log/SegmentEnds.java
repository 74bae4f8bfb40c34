package dev.sorcha.peer.store.log;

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
 * sequences may stay unused.
 *
 * <p>A row may lag behind its segment. It stays true until its ID is pruned, because compaction
 * keeps the head of every later delivery.
 *
 * <p>Only the store thread uses this class.
 */
public final class SegmentEnds {

  /** Ends by the first position of their segment: those that await an fsync, and those after it. */
  private final NavigableMap<Long, Long> appended = new TreeMap<>();

  private final NavigableMap<Long, Long> unsaved = new TreeMap<>();

  /** Whether the database has rows that no longer describe the log. */
  private boolean isOutdated;

  /** The newest segment that has a row. */
  private long newestSaved;

  /** Reads the ends whose records must exist, by the first position of their segment. */
  public static NavigableMap<Long, Long> read(Connection on) throws SQLException {
    NavigableMap<Long, Long> ends = new TreeMap<>();
    Sql.each(
        on,
        "SELECT first_place, last_delivery FROM segments, retention"
            + " WHERE last_delivery > ids_through AND last_delivery <= given_through",
        row -> ends.put(row.getLong(1), row.getLong(2)));
    return ends;
  }

  /**
   * Compares the database with a log that was just opened, and reports lost records to its {@link
   * Damage}. Their rows stay until the commit that also saves the gaps.
   */
  public void load(Connection on, LogReads log, LogState state) throws SQLException, IOException {
    NavigableMap<Long, Long> saved = read(on);
    for (long end : saved.values()) {
      LogCursor at = log.after(end - 1);
      long next = at.next() ? at.entry().position() : state.maxAssigned() + 1;
      if (next != end) {
        log.damage().addUnidentified(lastBefore(end, log), next - 1);
      }
    }
    for (LogPart part : log.parts().values()) {
      if (part instanceof Segment segment) {
        addLastDelivery(segment);
      }
    }
    unsaved.values().removeIf(end -> end <= state.marks().ids());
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
          unsaved.put(segment.first(), entry.position());
          return;
        }
      }
    }
  }

  /** Notes records that were appended to a segment. */
  void onAppend(Segment segment, List<LogRecord> records) {
    for (LogRecord record : records.reversed()) {
      if (!record.is(LogRecord.RETURNED)) {
        appended.put(segment.first(), record.position());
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
          "INSERT OR REPLACE INTO segments (first_place, last_delivery) VALUES (?, ?)",
          List.copyOf(unsaved.entrySet()),
          end -> List.of(end.getKey(), end.getValue()));
    }
  }

  /** Records the commit of {@link #write}. */
  public void written() {
    newestSaved = unsaved.isEmpty() ? newestSaved : unsaved.lastKey();
    unsaved.clear();
    isOutdated = false;
  }
}
