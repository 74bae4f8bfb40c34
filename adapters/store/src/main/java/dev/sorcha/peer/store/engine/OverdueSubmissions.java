package dev.sorcha.peer.store.engine;

import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.log.Horizon;
import dev.sorcha.peer.store.log.LogCursor;
import dev.sorcha.peer.store.log.LogRecord;
import dev.sorcha.peer.store.log.SegmentEntry;
import dev.sorcha.peer.store.log.TransactionLog;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Gives a new record to each submission that only the outbox has kept from being pruned. An archive
 * does this at its start, because the old record goes when the outbox releases it.
 */
final class OverdueSubmissions {

  private static final int MAX_GROUP = 256;
  private static final int MAX_GROUP_BYTES = 4 << 20;

  private final OpenFiles files;
  private final TransactionLog log;
  private final Instant now;
  private final List<LogRecord> group = new ArrayList<>();
  private int groupBytes;

  private OverdueSubmissions(OpenFiles files, Instant now) {
    this.files = files;
    this.log = files.log;
    this.now = Instant.ofEpochMilli(now.toEpochMilli());
  }

  static void renew(OpenFiles files, Instant now) throws StoreException {
    try {
      new OverdueSubmissions(files, now).renewAll();
    } catch (IOException e) {
      throw new StoreException(
          files.queueFile,
          "cannot become an archive",
          e,
          "free as much disk space as the outbox takes, and start again");
    }
  }

  private void renewAll() throws IOException {
    Horizon.Marks marks = log.horizon().marks();
    long end = Math.max(marks.own(), marks.peers());
    long through = 0;
    LogCursor at = log.reads().after(0);
    while (at.next() && at.entry().position() <= end) {
      SegmentEntry entry = at.entry();
      if (marks.hasBody(entry)
          || !(files.outbox.has(entry.id()) || files.outbox.isInSpill(entry))) {
        continue;
      }
      Optional<LogRecord> old = log.reads().isSuperseded(entry) ? Optional.empty() : at.read();
      if (old.isPresent() && !entry.is(LogRecord.PRUNED)) {
        add(old.get());
      }
      through = entry.is(LogRecord.RETURNED) ? through : entry.position();
    }
    append();
    files.deliveries.prunedThrough(through);
  }

  private void add(LogRecord old) throws IOException {
    long position = log.last() + group.size() + 1;
    int flags = old.flags() & ~LogRecord.RETURNED;
    group.add(
        new LogRecord(
                flags,
                position,
                position,
                old.id(),
                old.sizeBytes(),
                now,
                old.from(),
                old.content())
            .chargedTo(old.account()));
    groupBytes += old.content().length;
    if (group.size() == MAX_GROUP || groupBytes >= MAX_GROUP_BYTES) {
      append();
    }
  }

  private void append() throws IOException {
    if (!group.isEmpty()) {
      files.mark.cover(log.last() + group.size());
      log.append(List.copyOf(group), true);
      files.deliveries.advanceTo(log.last());
      group.clear();
      groupBytes = 0;
    }
  }
}
