package dev.sorcha.peer.store.log;

import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.disk.DiskFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Tells the node's own segments from those of another node, which does not number its transactions
 * alike. A segment does not name its node, so the database keeps stamps of its first record and its
 * last delivery. A stamp is a checksum of the record's ID, time and sender, which neither a repair
 * nor pruning changes.
 *
 * <p>Each stamp has a checksum of its own, so that damage to the database accuses no segment.
 */
public final class RecordStamps {

  /** The stamp of a record that is missing, or whose time and sender were lost. */
  static final long NONE = 0;

  private final NavigableMap<Long, Long> byPosition = new TreeMap<>();

  /** Collects the intact stamps of what {@link SegmentEnds#read} has returned. */
  public RecordStamps(Map<Long, SegmentEnds.End> ends) {
    ends.forEach((first, end) -> {
      add(first, end.firstStamp());
      add(end.lastDelivery(), end.lastStamp());
    });
  }

  private void add(long position, long stamp) {
    if (stamp != NONE && stamp == protect(position, (int) stamp)) {
      byPosition.put(position, stamp);
    }
  }

  /** Whether a segment has another record in the place of a stamped one. */
  public boolean isForeign(Segment segment) throws IOException {
    if (segment.count() == 0) {
      return false;
    }
    for (var saved : byPosition.subMap(segment.first(), true, segment.last(), true).entrySet()) {
      long found = at(segment, saved.getKey());
      if (found != NONE && found != saved.getValue()) {
        return true;
      }
    }
    return false;
  }

  /** Tells an operator what to do with a foreign segment. */
  public static String remedy(Segment foreign) {
    return "move away this file, "
        + foreign.toc().file()
        + " and all other files from that node; then put this node's own segment back from a backup"
        + " or from "
        + Quarantine.folderOf(DiskFiles.folderOf(foreign.file()))
        + ", where a start may have moved it; without it, subscribers are told of a gap";
  }

  static long at(Segment segment, long position) throws IOException {
    LogCursor at = new LogCursor(segment, position - 1);
    return at.advanceTo(position) ? at.head().map(RecordStamps::of).orElse(NONE) : NONE;
  }

  static long of(LogRecord record) {
    if (record.at().equals(Instant.EPOCH)) {
      return NONE;
    }
    ByteBuffer fields = ByteBuffer.allocate(2 * TxId.BYTES + Long.BYTES);
    fields.put(record.id().toBytes()).putLong(record.at().toEpochMilli());
    if (!record.is(LogRecord.OWN)) {
      fields.put(record.senderKey());
    }
    return protect(record.position(), checksum(fields));
  }

  /** Puts a checksum of the position and the lower half into the upper half. */
  private static long protect(long position, int lower) {
    int upper =
        checksum(ByteBuffer.allocate(Long.BYTES + Integer.BYTES).putLong(position).putInt(lower));
    return (long) upper << Integer.SIZE | Integer.toUnsignedLong(lower);
  }

  private static int checksum(ByteBuffer fields) {
    return LogRecord.checksum(fields.array(), fields.arrayOffset(), fields.position());
  }
}
