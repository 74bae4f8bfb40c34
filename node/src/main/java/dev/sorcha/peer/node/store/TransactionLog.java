package dev.sorcha.peer.node.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * All transactions in delivery order: the only copy of their bytes. The log consists of {@link
 * Segment segments}; the last one is open for new records (docs/adr/0005).
 *
 * <p>Only the store thread writes; {@link LogReads} serves all readers.
 */
final class TransactionLog implements AutoCloseable {

  /** Most records per segment, which bounds the memory of its index. */
  private static final int MOST_RECORDS = 1 << 17;

  private static final int BUFFER = 64 << 10;

  private final Path folder;
  private final long segmentBytes;
  private final Segment.Disk disk;
  private final LogReads reads;
  private final ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER);

  /** The last segment while records can be appended to it. */
  private Optional<Segment> open = Optional.empty();

  /** Where the records end in it that were flushed to disk. */
  private long flushed;

  private long last;

  private TransactionLog(Path folder, long segmentBytes, Segment.Disk disk, LogReads reads) {
    this.folder = folder;
    this.segmentBytes = segmentBytes;
    this.disk = disk;
    this.reads = reads;
  }

  /** The folder of the log, beside the database. */
  static Path folderOf(Path database) {
    return database.resolveSibling(database.getFileName() + ".log");
  }

  /**
   * Opens the log, and creates it if it is missing.
   *
   * @param segmentBytes size from which on a segment is complete
   * @throws StoreException if it cannot be read or written: it may hold accepted transactions
   */
  static TransactionLog open(Path folder, long segmentBytes, Horizon horizon, Segment.Disk disk)
      throws StoreException {
    TransactionLog log = new TransactionLog(folder, segmentBytes, disk, new LogReads(horizon));
    DiskFiles.createFolder("folder", folder);
    boolean isOpen = false;
    try {
      log.openSegments();
      isOpen = true;
      return log;
    } catch (IOException e) {
      throw new StoreException(
          folder
              + " cannot be used ("
              + e
              + "); make it writable for this user, and keep it: it holds the accepted"
              + " transactions",
          e);
    } finally {
      if (!isOpen) {
        log.close();
      }
    }
  }

  private void openSegments() throws IOException {
    TreeMap<Long, Path> files = new TreeMap<>();
    List<Path> found;
    try (Stream<Path> all = Files.list(folder)) {
      found = all.toList();
    }
    for (Path file : found) {
      Segment.firstOf(file).ifPresent(first -> files.put(first, file));
      if (file.toString().endsWith(Segment.DRAFT)) {
        Files.delete(file);
      }
    }
    List<Segment> segments = new ArrayList<>();
    for (Map.Entry<Long, Path> file : files.entrySet()) {
      boolean isLast = file.getKey().equals(files.lastKey());
      Segment segment = Segment.open(file.getValue(), file.getKey(), disk, isLast);
      segments.add(segment);
      reads.add(segment);
      last = Math.max(last, segment.last());
    }
    for (Segment segment : segments) {
      if (segment != segments.getLast()) {
        segment.seal();
      } else if (segment.bytes() > segmentBytes / 2) {
        open = Optional.of(segment);
        complete();
      } else {
        segment.unseal();
        // A crash may have left records without an fsync.
        segment.force();
        flushed = segment.bytes();
        open = Optional.of(segment);
      }
    }
  }

  LogReads reads() {
    return reads;
  }

  /** The newest place; 0 if there is none. */
  long last() {
    return last;
  }

  /** Leaves places out, which another log had given. */
  void skipThrough(long place) {
    last = Math.max(last, place);
  }

  /** Inserts the database of an older version behind the segments that were copied from it. */
  void insert(OldPart rest) throws IOException {
    if (open.isPresent() && open.get().first() <= rest.last()) {
      complete();
    }
    for (LogPart part : reads.parts()) {
      // A stopped copy may have left an empty file with the name that the next copy takes.
      if (part instanceof Segment empty && empty.first() == rest.first() && empty.count() == 0) {
        reads.replace(empty, List.of());
        Files.delete(empty.file());
      }
    }
    reads.insert(rest);
    skipThrough(rest.last());
  }

  /** Whether records may be appended to a segment. */
  boolean isOpen(Segment segment) {
    return open.equals(Optional.of(segment));
  }

  /** Whether records wait for {@link #flush}. */
  boolean isUnflushed() {
    return open.isPresent() && open.get().bytes() > flushed;
  }

  /**
   * Appends records.
   *
   * @param flushes whether all records so far must survive a power cut when this returns
   * @throws IOException if none of them may count as written
   */
  void append(List<LogRecord> records, boolean flushes) throws IOException {
    if (!records.isEmpty()) {
      Segment segment = room(records.getFirst().place(), records.getLast().place());
      segment.append(records, flushes, buffer);
      flushed = flushes ? segment.bytes() : flushed;
      last = records.getLast().place();
    } else if (flushes) {
      flush();
    }
  }

  /** Flushes all records to disk. */
  void flush() throws IOException {
    if (isUnflushed()) {
      Segment segment = open.orElseThrow();
      segment.force();
      flushed = segment.bytes();
    }
  }

  private Segment room(long from, long through) throws IOException {
    if (open.isPresent()) {
      Segment segment = open.get();
      if (segment.bytes() < segmentBytes
          && segment.count() < MOST_RECORDS
          && through - segment.first() < Integer.MAX_VALUE) {
        return segment;
      }
      complete();
    }
    Segment next = Segment.create(folder.resolve(Segment.name(from)), from, disk);
    reads.add(next);
    open = Optional.of(next);
    flushed = 0;
    return next;
  }

  /** Completes the last segment, so that its space can be freed; the next record begins another. */
  void complete() throws IOException {
    if (open.isPresent()) {
      Segment segment = open.get();
      segment.force();
      segment.seal();
      open = Optional.empty();
      // A start trusts the index of every segment but the last.
      segment.force();
    }
  }

  /**
   * Opens the last segment again after a failed {@link #append}, without the records of that.
   *
   * @throws IOException if the disk still fails
   */
  void recover() throws IOException {
    if (open.isPresent()) {
      Segment again = open.get().reopened(flushed);
      reads.replace(open.get(), List.of(again));
      open = Optional.of(again);
    }
  }

  @Override
  public void close() {
    reads.close();
  }

  @Override
  public String toString() {
    return folder.toString();
  }
}
