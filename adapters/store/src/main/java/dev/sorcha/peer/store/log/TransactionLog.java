package dev.sorcha.peer.store.log;

import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.disk.DiskFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import org.jspecify.annotations.Nullable;

/**
 * All transactions in delivery order: the only copy of their bytes. The log consists of {@link
 * Segment segments}; the last one is open for new records (design/adr/0005).
 *
 * <p>Only the store thread writes; {@link LogReads} serves all readers.
 */
public final class TransactionLog implements AutoCloseable {

  /** The maximum number of records per segment, which bounds the memory of its index. */
  private static final int MAX_RECORDS = 1 << 17;

  private static final int BUFFER = 256 << 10;

  private final Path folder;
  private final long segmentBytes;
  private final Segment.Disk disk;
  private final LogReads reads;
  private final Quarantine quarantine;
  private final SegmentEnds ends = new SegmentEnds();
  private final ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER);

  /** The last segment while records can be appended to it. */
  private @Nullable Segment open;

  /** Where the records end in it that were flushed to disk. */
  private long flushed;

  private long last;

  /** No later record was fetched late. Those of earlier runs are not examined. */
  private volatile long lateThrough;

  private TransactionLog(Path folder, long segmentBytes, Segment.Disk disk, LogReads reads) {
    this.folder = folder;
    this.segmentBytes = segmentBytes;
    this.disk = disk;
    this.reads = reads;
    this.quarantine = new Quarantine(folder);
  }

  /**
   * Opens the log, and creates it if it is missing.
   *
   * @param segmentBytes size from which on a segment is complete
   * @throws StoreException if it cannot be read or written: it may hold accepted transactions
   */
  public static TransactionLog open(
      Path folder, long segmentBytes, Horizon horizon, Segment.Disk disk) throws StoreException {
    TransactionLog log = new TransactionLog(folder, segmentBytes, disk, new LogReads(horizon));
    DiskFiles.createFolder("folder", folder);
    try {
      log.openSegments(horizon);
      log.lateThrough = log.last;
      return log;
    } catch (IOException e) {
      log.close();
      throw new StoreException(
          folder,
          "cannot be used",
          e,
          "make it writable for this user, and keep it: it holds the accepted transactions");
    }
  }

  private void openSegments(Horizon horizon) throws IOException {
    for (Path draft : DiskFiles.list(folder, ".*\\" + LogFiles.DRAFT)) {
      Files.delete(draft);
    }
    NavigableMap<Long, Path> files = LogFiles.expectedFiles(folder);
    SegmentRecovery recovery = new SegmentRecovery(disk, horizon, reads.damage(), quarantine);
    Map<Long, Segment> segments = new HashMap<>();
    try {
      for (Map.Entry<Long, Path> file : files.entrySet()) {
        if (open != null) {
          open.seal();
        }
        Horizon.Range positions = LogFiles.positionsOf(file.getKey(), files);
        open = recovery.open(file.getValue(), positions, file.getKey().equals(files.lastKey()));
        segments.put(open.first(), open);
        last = Math.max(last, open.last());
      }
    } finally {
      reads.change(parts -> parts.putAll(segments));
    }
    if (open != null && open.bytes() <= segmentBytes / 2) {
      open.unseal();
      // A crash may have left records without an fsync.
      open.force();
      TocUpdater.catchUp(open, false);
      flushed = open.bytes();
    } else {
      complete();
    }
  }

  public LogReads reads() {
    return reads;
  }

  public Horizon horizon() {
    return reads.horizon();
  }

  public SegmentEnds ends() {
    return ends;
  }

  public Quarantine quarantine() {
    return quarantine;
  }

  /** The newest position; 0 if there is none. */
  public long last() {
    return last;
  }

  /** The position after which no record {@link LogRecord#isLate is late}. Any thread. */
  public long lateThrough() {
    return lateThrough;
  }

  /** Skips the positions that another log has assigned. */
  public void skipThrough(long position) {
    last = Math.max(last, position);
  }

  /** Inserts the database of an older version behind the segments that were copied from it. */
  public void insert(LogPart rest, long first, long through) throws IOException {
    if (open != null && open.first() <= through) {
      complete();
    }
    // May replace an empty segment of a stopped copy; the next copy takes the name of its file.
    reads.change(parts -> parts.put(first, rest));
    skipThrough(through);
  }

  /** Whether records may be appended to a segment. */
  public boolean isOpen(Segment segment) {
    return segment.equals(open);
  }

  /** Whether records wait for {@link #flush}. */
  public boolean isUnflushed() {
    return open != null && open.bytes() > flushed;
  }

  /**
   * Appends records.
   *
   * @param flushes whether all records so far must survive a power cut when this returns
   * @throws IOException if none of them may count as written
   */
  public void append(List<LogRecord> records, boolean flushes) throws IOException {
    append(records, flushes, () -> {});
  }

  /**
   * Appends records like {@link #append(List, boolean)}.
   *
   * @param onWritten runs between the write of the records and their fsync
   */
  public void append(List<LogRecord> records, boolean flushes, Runnable onWritten)
      throws IOException {
    if (!records.isEmpty()) {
      Segment segment = segmentFor(records.getFirst().position(), records.getLast().position());
      if (records.stream().anyMatch(LogRecord::isLate)) {
        lateThrough = records.getLast().position();
      }
      segment.append(records, flushes, buffer, onWritten);
      ends.onAppend(segment, records);
      if (flushes) {
        onFlush(segment);
      }
      last = records.getLast().position();
      reads.directory().onAppend(records.size());
    } else if (flushes) {
      flush();
    }
  }

  /** Flushes all records to disk. */
  public void flush() throws IOException {
    if (open != null && isUnflushed()) {
      open.force();
      onFlush(open);
    }
  }

  private void onFlush(Segment segment) {
    flushed = segment.bytes();
    ends.onFlush();
  }

  private Segment segmentFor(long from, long through) throws IOException {
    if (open != null
        && open.bytes() < segmentBytes
        && open.count() < MAX_RECORDS
        && through <= LogFiles.highestPosition(open.first())) {
      return open;
    }
    complete();
    flushed = 0;
    return use(
        SegmentFactory.create(
            folder.resolve(LogFiles.segmentName(from)), from, disk, reads.damage()));
  }

  private Segment use(Segment segment) {
    reads.change(parts -> parts.put(segment.first(), segment));
    open = segment;
    return segment;
  }

  /** Completes the last segment, so that its space can be freed; the next record begins another. */
  public void complete() throws IOException {
    Segment segment = open;
    if (segment != null) {
      segment.force();
      ends.onFlush();
      segment.seal();
      open = null;
      // A start trusts the index of every segment but the last.
      segment.force();
      TocUpdater.catchUp(segment, true);
    }
  }

  /** Puts a segment back whose file was deleted or replaced, from the file that is still open. */
  public void putBack(Segment displaced) throws IOException {
    if (Files.exists(displaced.file())) {
      var _ = quarantine.move(displaced.file());
    }
    Segment again = displaced.copiedBack();
    reads.change(parts -> parts.put(again.first(), again));
    open = isOpen(displaced) ? again : open;
  }

  /**
   * Opens the last segment again after a failed {@link #append}, without the records of that.
   *
   * @throws IOException if the disk still fails
   */
  public void recover() throws IOException {
    if (open != null && open.isDisplaced()) {
      putBack(open);
    }
    if (open != null) {
      use(open.reopened(flushed));
    } else {
      // The next record begins a segment, which needs this to work.
      DiskFiles.force(folder);
    }
  }

  @Override
  public void close() {
    reads.close();
  }
}
