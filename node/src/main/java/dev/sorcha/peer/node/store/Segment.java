package dev.sorcha.peer.node.store;

import dev.sorcha.peer.core.model.TxId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One file of the {@link TransactionLog}. Records are only appended; a complete segment also has a
 * {@link SealedIndex} and never changes.
 *
 * <p>The store thread writes. Any thread that is never interrupted may read: an interrupt would
 * close the file.
 */
final class Segment implements LogPart {

  private static final Logger log = LoggerFactory.getLogger(Segment.class);

  /** End of the name of a file that is not complete. */
  static final String DRAFT = ".new";

  /** The names of segments. */
  static final String NAME = "[0-9]{19}\\.log";

  /** Flushes files to disk; tests replace it. */
  interface Disk {

    Disk REAL = file -> file.force(false);

    void force(FileChannel file) throws IOException;
  }

  private final Path file;

  private final Disk disk;
  private final FileChannel channel;
  private volatile SegmentIndex index;

  /** Where the records end. */
  private volatile long end;

  private Segment(Path file, Disk disk, FileChannel channel, SegmentIndex index, long end) {
    this.file = file;

    this.disk = disk;
    this.channel = channel;
    this.index = index;
    this.end = end;
  }

  /** The name of the file of a segment. Names sort like places. */
  static String name(long first) {
    return String.format(Locale.ROOT, "%019d.log", first);
  }

  /** The lowest place of a file's segment. */
  static long firstOf(Path file) {
    return Long.parseLong(file.getFileName().toString().substring(0, 19));
  }

  /** Writes the records of a new segment. */
  interface Source {
    void writeTo(Segment draft) throws IOException;
  }

  /** Writes a complete segment. Its file appears, or changes, as a whole. */
  static Segment write(Path file, long first, Source records) throws IOException {
    Path draft = DiskFiles.beside(file, DRAFT);
    Files.deleteIfExists(draft);
    try {
      try (Segment segment = create(draft, first, Disk.REAL)) {
        records.writeTo(segment);
        segment.seal();
        segment.force();
      }
      DiskFiles.rename(draft, file);
    } finally {
      // Has no effect after the move. A full disk needs the space.
      Files.deleteIfExists(draft);
    }
    return open(file, first, Disk.REAL, false);
  }

  /**
   * Creates an empty segment, whose name survives a power cut. It takes over the empty file of an
   * attempt that failed.
   */
  static Segment create(Path file, long first, Disk disk) throws IOException {
    if (Files.notExists(file) || Files.size(file) > 0) {
      DiskFiles.create(file);
    }
    DiskFiles.force(DiskFiles.folderOf(file));
    return new Segment(file, disk, open(file), new OpenIndex(first), 0);
  }

  /**
   * Opens a segment, and scans it if it has no index.
   *
   * @param isLast whether the file may end with a body, which can look like an index
   */
  static Segment open(Path file, long first, Disk disk, boolean isLast) throws IOException {
    FileChannel channel = open(file);
    Optional<SealedIndex> sealed = SealedIndex.open(channel, first);
    if (sealed.isPresent()
        && !(isLast && new SegmentScan(channel, file).passes(sealed.get().end()))) {
      return new Segment(file, disk, channel, sealed.get(), sealed.get().end());
    }
    OpenIndex index = new OpenIndex(first);
    long end = new SegmentScan(channel, file).into(index);
    return new Segment(file, disk, channel, index, end);
  }

  private static FileChannel open(Path file) throws IOException {
    return FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE);
  }

  Path file() {
    return file;
  }

  /** The lowest place that may be in this segment. */
  long first() {
    return index.first;
  }

  private interface Look<T> {
    T at(SegmentIndex index) throws IOException;
  }

  private <T> T look(Look<T> look) throws IOException {
    SegmentIndex known = index;
    try {
      return look.at(known);
    } catch (SegmentIndex.Damaged e) {
      return look.at(scanned(known));
    }
  }

  /** Makes an index of the records in place of a damaged one. */
  private synchronized SegmentIndex scanned(SegmentIndex damaged) throws IOException {
    if (index == damaged) {
      log.error("{}: its index is DAMAGED, and no transaction: check the disk", file);
      OpenIndex again = new OpenIndex(first());
      var _ = new SegmentScan(channel, file).into(again);
      index = again;
    }
    return index;
  }

  /** The highest place; 0 without records. */
  long last() throws IOException {
    return count() == 0 ? 0 : look(entries -> entries.entry(entries.count() - 1).place());
  }

  /** Number of records. */
  int count() {
    return index.count();
  }

  @Override
  public List<SegmentEntry> after(long place) throws IOException {
    return look(
        entries -> {
          int from = entries.countThrough(place);
          return entries.range(from, Math.min(entries.count(), from + BLOCK));
        });
  }

  @Override
  public Optional<SegmentEntry> find(TxId id) throws IOException {
    return look(entries -> entries.find(id));
  }

  /** Sums of all records. */
  LogSums sums() {
    return index.sums();
  }

  /** Estimated share of unknown IDs that cost a read from disk. */
  double falsePositiveRate() {
    return index instanceof SealedIndex sealed ? sealed.falsePositiveRate() : 0;
  }

  /** Bytes of all records. */
  long bytes() {
    return end;
  }

  /**
   * Appends records. When this returns, they survive the end of this process.
   *
   * @param flushes whether they must also survive a power cut
   * @param buffer free for use
   * @throws IOException if nothing may count as written
   */
  void append(List<LogRecord> records, boolean flushes, ByteBuffer buffer) throws IOException {
    long at = end;
    buffer.clear();
    for (LogRecord record : records) {
      at = put(record.head().array(), buffer, at);
      at = put(record.content(), buffer, at);
    }
    DiskFiles.drain(channel, buffer, at);
    if (flushes) {
      force();
    }
    long offset = end;
    for (LogRecord record : records) {
      ((OpenIndex) index).add(SegmentEntry.of(record, offset));
      offset += LogRecord.HEAD + record.content().length;
    }
    end = offset;
  }

  private long put(byte[] bytes, ByteBuffer buffer, long at) throws IOException {
    long position = at;
    for (int done = 0; done < bytes.length; ) {
      int part = Math.min(buffer.remaining(), bytes.length - done);
      buffer.put(bytes, done, part);
      done += part;
      position = buffer.hasRemaining() ? position : DiskFiles.drain(channel, buffer, position);
    }
    return position;
  }

  /** Flushes all records to disk. */
  void force() throws IOException {
    disk.force(channel);
  }

  /**
   * Opens the file again after a failed write, which it undoes.
   *
   * @param flushed where the flushed records end. The rest is written once more: a disk may forget
   *     it after a failed fsync
   */
  Segment reopened(long flushed) throws IOException {
    FileChannel again = open(file);
    try {
      again.truncate(end);
      for (long at = flushed; at < end; ) {
        at =
            DiskFiles.write(
                again, DiskFiles.read(again, at, (int) Math.min(end - at, 1 << 18)), at);
      }
      disk.force(again);
      return new Segment(file, disk, again, index, end);
    } catch (IOException e) {
      DiskFiles.close(again);
      throw e;
    }
  }

  /** Writes the index: the segment is complete. */
  void seal() throws IOException {
    if (index instanceof OpenIndex open) {
      index = SealedIndex.write(channel, open, end);
    }
  }

  /** Removes the index, so that records can be appended again. */
  void unseal() throws IOException {
    if (index instanceof SealedIndex) {
      OpenIndex open = new OpenIndex(first());
      for (LogCursor at = new LogCursor(this, 0); at.next(); ) {
        open.add(at.entry());
      }
      index = open;
    }
    channel.truncate(end);
  }

  @Override
  public Optional<LogRecord> read(SegmentEntry entry) throws IOException {
    byte[] bytes = DiskFiles.read(channel, entry.offset(), entry.recordBytes()).array();
    return LogRecord.whole(bytes, 0, bytes.length).filter(it -> it.id().equals(entry.id()));
  }

  @Override
  public Optional<LogRecord> head(SegmentEntry entry) throws IOException {
    byte[] bytes = DiskFiles.read(channel, entry.offset(), LogRecord.HEAD).array();
    Optional<LogRecord> head = LogRecord.head(bytes, 0).filter(it -> it.id().equals(entry.id()));
    if (head.isEmpty()) {
      log.error(
          "{}: the head of transaction {} is DAMAGED; the node does not deliver it: check the"
              + " disk. Other transactions are not affected",
          file,
          entry.id());
    }
    return head;
  }

  @Override
  public void close() {
    DiskFiles.close(channel);
  }
}
