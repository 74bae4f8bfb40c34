package dev.sorcha.peer.store.log;

import java.io.IOException;
import java.util.Collections;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A cursor over the {@link TransactionLog} that moves forward, record by record. */
public final class LogCursor {

  private final NavigableMap<Long, LogPart> parts;
  private Iterator<SegmentEntry> following = Collections.emptyIterator();
  private long position;
  private @Nullable LogPart part;
  private @Nullable SegmentEntry entry;

  /**
   * A cursor before the first record after a position. The parts are keyed by their first position.
   */
  LogCursor(NavigableMap<Long, LogPart> parts, long after) {
    this.parts = parts;
    this.position = Math.min(after, Long.MAX_VALUE - 1);
  }

  /** A cursor before the first record of one part after a position. */
  public LogCursor(LogPart part, long after) {
    this(new TreeMap<>(Map.of(0L, part)), after);
  }

  /** A cursor at a record. */
  LogCursor(NavigableMap<Long, LogPart> parts, LogPart part, SegmentEntry entry) {
    this(parts, entry.position());
    this.part = part;
    this.entry = entry;
  }

  /** Moves to the next record; returns false at the end. */
  public boolean next() throws IOException {
    while (!following.hasNext()) {
      Map.Entry<Long, LogPart> here = parts.floorEntry(position + 1);
      if (here != null) {
        part = here.getValue();
        following = part.after(position).iterator();
      }
      if (!following.hasNext()) {
        Long later = parts.higherKey(position + 1);
        if (later == null) {
          return false;
        }
        position = later - 1;
      }
    }
    entry = following.next();
    position = entry.position();
    return true;
  }

  /** Moves forward to a position, and returns whether the log has a record there. */
  public boolean advanceTo(long target) throws IOException {
    while (position < target) {
      if (!following.hasNext()) {
        position = target - 1;
      }
      if (!next()) {
        return false;
      }
    }
    return entry != null && entry.position() == target;
  }

  public SegmentEntry entry() {
    return Objects.requireNonNull(entry);
  }

  public LogPart part() {
    return Objects.requireNonNull(part);
  }

  /** Reads the record; empty if it is damaged. */
  public Optional<LogRecord> read() throws IOException {
    return part().read(entry());
  }

  /** The stage of a large transaction's file; empty if damage has made it unknown. */
  public Optional<Long> stage() throws IOException {
    Optional<LogRecord> record = read();
    return record.isPresent()
        ? record.map(LogRecord::stage)
        : part()
            .listed(entry())
            .map(SegmentToc.Item::stage)
            .filter(it -> it != SegmentToc.NO_STAGE);
  }

  /** The record without its content. The table of contents stands in for a damaged head. */
  public Optional<LogRecord> head() throws IOException {
    Optional<LogRecord> head = part().head(entry());
    return head.isPresent() ? head : part().listed(entry()).map(SegmentToc.Item::head);
  }
}
