package dev.sorcha.peer.store.retention;

import dev.sorcha.peer.store.log.Damage;
import dev.sorcha.peer.store.log.Horizon;
import dev.sorcha.peer.store.log.LogCursor;
import dev.sorcha.peer.store.log.LogPart;
import dev.sorcha.peer.store.log.LogRecord;
import dev.sorcha.peer.store.log.Segment;
import dev.sorcha.peer.store.log.SegmentEntry;
import dev.sorcha.peer.store.log.SegmentFactory;
import dev.sorcha.peer.store.log.SegmentToc;
import dev.sorcha.peer.store.log.TransactionLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Frees the space of pruned records: a complete segment that has lost at least half of its bytes is
 * written again without them, or deleted. One at a time, on a thread of its own.
 *
 * <p>Only the store thread uses this class.
 */
public final class Compaction {

  private static final Logger log = LoggerFactory.getLogger(Compaction.class);

  /** Bytes of records per write. */
  private static final int BUFFER = 1 << 18;

  /** A segment, and what replaces it: itself if too little is pruned, nothing if all is. */
  private record Job(Segment old, CompletableFuture<Optional<Segment>> result) {}

  private final TransactionLog transactions;
  private final Horizon horizon;
  private final Executor background;

  /**
   * The number of marks that a segment lay behind when it was last checked. It is checked again
   * behind another mark, and when pending transactions left the outbox.
   */
  private final Map<Long, Long> seen = new HashMap<>();

  /** Segments that could not be written; they are checked again once another freed space. */
  private final Set<Long> failed = new HashSet<>();

  private @Nullable Job running;

  public Compaction(TransactionLog transactions, Horizon horizon, Executor background) {
    this.background = background;
    this.transactions = transactions;
    this.horizon = horizon;
  }

  /**
   * Applies the last result, and begins with the next segment if there is one.
   *
   * @param marks marks that survive a power cut
   */
  public void step(Horizon.Marks marks) {
    if (running != null) {
      if (!running.result().isDone()) {
        return;
      }
      apply(running.old(), running.result());
      running = null;
    }
    NavigableMap<Long, LogPart> parts = transactions.reads().parts();
    for (Map.Entry<Long, LogPart> part : parts.entrySet()) {
      Long next = parts.higherKey(part.getKey());
      long through = next == null ? transactions.last() : next - 1;
      if (through > Math.max(marks.ids(), Math.max(marks.own(), marks.peers()))
          || !(part.getValue() instanceof Segment segment)
          || transactions.isOpen(segment)) {
        return;
      }
      Long behind =
          LongStream.of(marks.ids(), marks.own(), marks.peers())
              .filter(it -> it >= through)
              .count();
      boolean isChanged = horizon.hasDropped(new Horizon.Range(segment.first() - 1, through));
      if (!behind.equals(seen.put(segment.first(), behind)) || isChanged) {
        segment.setCompacting(true);
        running =
            new Job(
                segment, CompletableFuture.supplyAsync(() -> smaller(segment, marks), background));
        return;
      }
    }
  }

  /** Whether a segment is being written again. */
  public boolean isRunning() {
    return running != null;
  }

  private void apply(Segment old, CompletableFuture<Optional<Segment>> result) {
    old.setCompacting(false);
    if (result.isCompletedExceptionally()) {
      failed.add(old.first());
      log.warn(
          "cannot free the space of pruned transactions: {}; check disk and permissions",
          result.exceptionNow().toString());
    } else if (!result.join().equals(Optional.of(old))) {
      transactions
          .reads()
          .change(parts -> parts.compute(old.first(), (_, _) -> result.join().orElse(null)));
      seen.keySet().retainAll(transactions.reads().parts().keySet());
      seen.keySet().removeAll(failed);
      failed.clear();
    }
  }

  private Optional<Segment> smaller(Segment segment, Horizon.Marks marks) {
    try {
      long left = 0;
      for (LogCursor at = new LogCursor(segment, 0); at.next(); ) {
        left += keptBytes(at.entry(), marks);
      }
      if (left > segment.bytes() / 2) {
        return Optional.of(segment);
      }
      if (left == 0) {
        segment.toc().delete();
        Files.deleteIfExists(segment.file());
        return Optional.empty();
      }
      Damage damage = transactions.reads().damage();
      SegmentFactory.Source kept = draft -> copy(segment, marks, draft);
      return Optional.of(SegmentFactory.write(segment.file(), segment.first(), damage, kept));
    } catch (IOException e) {
      throw new CompletionException(e);
    }
  }

  /** The needed bytes of a record. A returned body is not known by its own record alone. */
  private int keptBytes(SegmentEntry entry, Horizon.Marks marks) {
    if (horizon.hasBody(entry, marks)) {
      return entry.recordBytes();
    }
    return horizon.hasId(entry, marks) && !entry.is(LogRecord.RETURNED) ? LogRecord.HEAD : 0;
  }

  private void copy(Segment segment, Horizon.Marks marks, Segment draft) throws IOException {
    ByteBuffer buffer = ByteBuffer.allocate(BUFFER);
    List<LogRecord> records = new ArrayList<>();
    int bytes = 0;
    // The table has the heads side by side, so pruned bodies need not be read from the disk.
    List<Optional<SegmentToc.Item>> listed = List.of();
    LogCursor at = new LogCursor(segment, 0);
    for (int number = 0; at.next(); number++) {
      if (number % LogPart.BLOCK == 0) {
        listed = segment.toc().read(number, number + LogPart.BLOCK);
      }
      if (horizon.hasBody(at.entry(), marks)) {
        records.add(intact(at));
      } else if (keptBytes(at.entry(), marks) > 0) {
        head(at, listed.get(number % LogPart.BLOCK)).map(LogRecord::pruned).ifPresent(records::add);
      }
      bytes += keptBytes(at.entry(), marks);
      if (bytes >= BUFFER) {
        draft.append(records, false, buffer);
        records.clear();
        bytes = 0;
      }
    }
    draft.append(records, false, buffer);
  }

  private static Optional<LogRecord> head(LogCursor at, Optional<SegmentToc.Item> listed)
      throws IOException {
    return listed.isPresent() && listed.get().entry().equals(at.entry())
        ? Optional.of(listed.get().head())
        : at.head();
  }

  /** A damaged record can be restored only at its offset, so its segment stays as it is. */
  private LogRecord intact(LogCursor at) throws IOException {
    Optional<LogRecord> record = at.read();
    if (record.isEmpty()) {
      transactions.reads().damage().suspect(at.entry().position());
      throw new IOException("transaction " + at.entry().id() + " is damaged and awaits its repair");
    }
    return record.get();
  }
}
