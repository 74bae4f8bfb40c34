package dev.sorcha.peer.store.repair;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.Manifest;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.disk.DiskFiles;
import dev.sorcha.peer.store.large.LargeFiles;
import dev.sorcha.peer.store.large.RecordCheck;
import dev.sorcha.peer.store.large.StagingFiles;
import dev.sorcha.peer.store.log.Damage;
import dev.sorcha.peer.store.log.Horizon;
import dev.sorcha.peer.store.log.LogCursor;
import dev.sorcha.peer.store.log.LogRecord;
import dev.sorcha.peer.store.log.Segment;
import dev.sorcha.peer.store.log.SegmentEntry;
import dev.sorcha.peer.store.log.SegmentScan;
import dev.sorcha.peer.store.log.TransactionLog;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;

/**
 * Writes damaged records again, each at its old position and with its old head. Sequence, index,
 * retention and cursors therefore notice nothing. The bytes come from a peer, a resubmission or an
 * import, or from a file that was set aside.
 *
 * <p>Only the store thread uses this class.
 */
public final class RecordRepair {

  /** Records that a search through a file restores with one fsync. */
  private static final int PER_FLUSH = 4_096;

  /** Bytes of records that may wait in memory for one fsync of the data that they replace. */
  private static final int MAX_DEFERRED_BYTES = 1 << 20;

  private record Deferred(Segment segment, SegmentEntry entry, LogRecord record) {}

  private final TransactionLog log;
  private final Horizon horizon;
  private final StagingFiles stages;
  private final LargeFiles files;
  private final RecordCheck check;
  private final Damage damage;

  /** What was written since the last {@link #commit}. */
  private final Set<Segment> touched = new LinkedHashSet<>();

  private final Map<Long, Announcement> written = new LinkedHashMap<>();

  /** Records that count as written, but wait until what they replace is safely set aside. */
  private final Map<Long, Deferred> deferred = new LinkedHashMap<>();

  private long deferredBytes;

  /** Files that were set aside and may still hold the bytes of some transaction. */
  private final Queue<Path> unsearched = new ArrayDeque<>();

  private final List<Announcement> restored = new ArrayList<>();

  public RecordRepair(TransactionLog log, StagingFiles stages, LargeFiles files) {
    this.log = log;
    this.horizon = log.horizon();
    this.stages = stages;
    this.files = files;
    this.check = new RecordCheck(files);
    this.damage = log.reads().damage();
  }

  /** The state of a stored copy after {@link #offer}. */
  public enum Copy {
    INTACT,
    RESTORED,

    /** The bytes were pruned, or they lie where they cannot be replaced. */
    ABSENT
  }

  /**
   * Checks the stored copy of a transaction, and replaces it if it is damaged. {@link #commit} must
   * follow.
   *
   * @param verified a record with the right bytes, or with a flushed staging file that has them
   */
  public Copy offer(LogRecord verified) throws IOException {
    LogCursor at = log.reads().stored(verified.id()).orElse(null);
    if (at == null) {
      return Copy.ABSENT;
    }
    SegmentEntry entry = at.entry();
    if (deferred.containsKey(entry.position())) {
      return Copy.INTACT;
    }
    // A record whose repair was not flushed reads well, and is written once more.
    if ((!damage.has(entry.position()) || written.containsKey(entry.position()))
        && check.isIntact(at)) {
      return Copy.INTACT;
    }
    if (!(at.part() instanceof Segment segment)
        || entry.is(LogRecord.LARGE) != verified.is(LogRecord.LARGE)) {
      return Copy.ABSENT;
    }
    damage.add(entry);
    byte[] content =
        entry.is(LogRecord.LARGE)
            ? LogRecord.largeContent(takeFile(at, verified.stage()), verified.manifest())
            : verified.content();
    write(segment, at, content);
    return Copy.RESTORED;
  }

  /** Makes a staging file the file of a record; returns the stage under which it then lies. */
  private long takeFile(LogCursor at, long staged) throws IOException {
    Optional<Long> old = at.stage();
    if (old.isEmpty() || stages.isShared(old.get())) {
      old.ifPresent(stages::release);
      stages.use(staged);
      return staged;
    }
    setAside(files.file(old.get()));
    DiskFiles.rename(files.file(staged), files.file(old.get()));
    return old.get();
  }

  private void setAside(Path largeFile) throws IOException {
    if (Files.exists(largeFile)) {
      unsearched.add(log.quarantine().move(largeFile));
    }
  }

  private void write(Segment segment, LogCursor at, byte[] content) throws IOException {
    SegmentEntry entry = at.entry();
    LogRecord record = at.head().orElseThrow().with(content);
    long end = entry.offset() + entry.recordBytes();
    if (at.read().isEmpty() && log.quarantine().append(segment, entry.offset(), end)) {
      deferred.put(entry.position(), new Deferred(segment, entry, record));
      deferredBytes += entry.recordBytes();
    } else {
      segment.overwrite(entry, record);
    }
    touched.add(segment);
    written.put(entry.position(), new Announcement(entry.id(), entry.sizeBytes()));
    // The record of a large transaction says who owns a file, which must not stay unclear.
    if (deferredBytes > MAX_DEFERRED_BYTES || entry.is(LogRecord.LARGE | LogRecord.PRUNED)) {
      writeDeferred();
    }
  }

  private void writeDeferred() throws IOException {
    for (Segment segment : deferred.values().stream().map(Deferred::segment).distinct().toList()) {
      log.quarantine().flush(segment);
    }
    for (Deferred next : deferred.values()) {
      next.segment().overwrite(next.entry(), next.record());
    }
    deferred.clear();
    deferredBytes = 0;
  }

  /** Flushes the written records, which then count as repaired. */
  public void commit() throws IOException {
    try {
      if (!deferred.isEmpty()) {
        writeDeferred();
      }
      for (Segment segment : touched) {
        segment.force();
      }
      written.forEach((position, what) -> {
        if (damage.clear(position)) {
          restored.add(what);
        }
      });
    } finally {
      abort();
    }
  }

  /** Forgets the written records after a failure. They still count as damaged. */
  public void abort() {
    touched.clear();
    written.clear();
    deferred.clear();
    deferredBytes = 0;
  }

  /** Removes and returns the transactions that were repaired. */
  List<Announcement> takeRestored() {
    List<Announcement> taken = List.copyOf(restored);
    restored.clear();
    return taken;
  }

  /**
   * Repairs what needs no bytes from elsewhere: a record without a body, or the record of a large
   * transaction whose file is intact. {@link #commit} must follow.
   *
   * @return whether the record needs nothing more
   */
  boolean repairLocally(LogCursor at) throws IOException {
    SegmentEntry entry = at.entry();
    if (!(at.part() instanceof Segment segment)) {
      return false;
    }
    if (entry.is(LogRecord.PRUNED) && horizon.hasId(entry) && at.read().isEmpty()) {
      write(segment, at, new byte[0]);
    }
    if (!horizon.hasBody(entry) || check.isIntact(at)) {
      var _ = damage.clear(entry.position());
      return true;
    }
    Optional<Long> stage = entry.is(LogRecord.LARGE) ? at.stage() : Optional.empty();
    if (stage.isEmpty() || stages.isShared(stage.get())) {
      return false;
    }
    Path file = files.file(stage.get());
    Optional<LargeFiles.Contents> own = identify(file).filter(it -> it.id().equals(entry.id()));
    if (own.isPresent()) {
      write(segment, at, LogRecord.largeContent(stage.get(), own.get().manifest()));
    } else {
      setAside(file);
    }
    return own.isPresent();
  }

  private static Optional<LargeFiles.Contents> identify(Path file) {
    try {
      return LargeFiles.identify(file);
    } catch (IOException unreadable) {
      return Optional.empty();
    }
  }

  /** Plans a search through all files that were set aside, in this run or an earlier one. */
  void planSearch() throws IOException {
    unsearched.clear();
    unsearched.addAll(log.quarantine().files());
  }

  boolean hasUnsearched() {
    return !unsearched.isEmpty();
  }

  /** Restores what the next file that was set aside has. This undoes a swap without any peer. */
  void searchNext() throws IOException {
    Path file = unsearched.remove();
    if (file.getFileName().toString().contains(".log")) {
      searchSegment(file);
    } else {
      Optional<LargeFiles.Contents> found = identify(file);
      if (found.isPresent()) {
        offerFile(file, found.get());
      }
    }
    commit();
  }

  private void searchSegment(Path file) throws IOException {
    try (FileChannel channel = FileChannel.open(file)) {
      var _ =
          new SegmentScan(channel)
              .visit(
                  0,
                  Long.MAX_VALUE,
                  new Horizon.Range(0, Long.MAX_VALUE),
                  (record, _, _) -> {
                    if (!record.is(LogRecord.LARGE | LogRecord.PRUNED)
                        && TxId.hash(record.content()).equals(record.id())) {
                      var _ = offer(record);
                    }
                    if (written.size() >= PER_FLUSH) {
                      commit();
                    }
                  });
    }
  }

  private void offerFile(Path file, LargeFiles.Contents contents) throws IOException {
    LogCursor at = log.reads().stored(contents.id()).orElse(null);
    if (at == null || !at.entry().is(LogRecord.LARGE) || check.isIntact(at)) {
      return;
    }
    int size = contents.manifest().sizeBytes();
    long stage = stages.next();
    try {
      for (int index = 0; index < Chunk.countOf(size); index++) {
        stages.write(stage, index, LargeFiles.read(file, index, Chunk.sizeAt(index, size)));
      }
      Manifest copied = stages.flushed(stage, size);
      if (copied.equals(contents.manifest())) {
        var _ = offer(at.head().orElseThrow().with(LogRecord.largeContent(stage, copied)));
      }
    } catch (StoreException e) {
      throw new IOException(e.getMessage(), e);
    } finally {
      stages.end(stage);
    }
  }
}
