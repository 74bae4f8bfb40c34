package dev.sorcha.peer.node.store;

import dev.sorcha.peer.core.model.TxId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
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

  /** Index entries per read. */
  private static final int BLOCK = 512;

  /** Flushes files to disk; tests replace it. */
  interface Disk {

    Disk REAL = file -> file.force(false);

    void force(FileChannel file) throws IOException;
  }

  private final Path file;
  private final long first;
  private final Disk disk;
  private final FileChannel channel;
  private volatile SegmentIndex index;

  /** Where the records end. */
  private volatile long end;

  private Segment(
      Path file, long first, Disk disk, FileChannel channel, SegmentIndex index, long end) {
    this.file = file;
    this.first = first;
    this.disk = disk;
    this.channel = channel;
    this.index = index;
    this.end = end;
  }

  /** The name of the file of a segment. Names sort like places. */
  static String name(long first) {
    return String.format(Locale.ROOT, "%019d.log", first);
  }

  /** The lowest place of a file's segment; empty for other files. */
  static Optional<Long> firstOf(Path file) {
    String name = file.getFileName().toString();
    return name.matches("[0-9]{19}\\.log")
        ? Optional.of(Long.parseLong(name.substring(0, 19)))
        : Optional.empty();
  }

  /** Writes the records of a new segment. */
  interface Source {
    void writeTo(Segment draft) throws IOException;
  }

  /** Writes a complete segment. Its file appears, or changes, as a whole. */
  static Segment write(Path file, long first, Source records) throws IOException {
    Path draft = file.resolveSibling(file.getFileName() + DRAFT);
    Files.deleteIfExists(draft);
    try {
      try (Segment segment = create(draft, first, Disk.REAL)) {
        records.writeTo(segment);
        segment.seal();
        segment.force();
      }
      Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      // Has no effect after the move. A full disk needs the space.
      Files.deleteIfExists(draft);
    }
    DiskFiles.force(DiskFiles.folderOf(file));
    return open(file, first, Disk.REAL, false);
  }

  /** Creates an empty segment in a new file, whose name survives a power cut. */
  static Segment create(Path file, long first, Disk disk) throws IOException {
    Path folder = DiskFiles.folderOf(file);
    DiskFiles.create(file);
    DiskFiles.force(folder);
    return new Segment(file, first, disk, open(file), new OpenIndex(first), 0);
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
      return new Segment(file, first, disk, channel, sealed.get(), sealed.get().end());
    }
    OpenIndex index = new OpenIndex(first);
    long end = new SegmentScan(channel, file).into(index);
    return new Segment(file, first, disk, channel, index, end);
  }

  private static FileChannel open(Path file) throws IOException {
    return FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE);
  }

  Path file() {
    return file;
  }

  @Override
  public long first() {
    return first;
  }

  private interface Look<T> {
    T at(SegmentIndex index) throws IOException;
  }

  private <T> T look(Look<T> look) throws IOException {
    SegmentIndex known = index;
    try {
      return look.at(known);
    } catch (SealedIndex.Damaged e) {
      return look.at(scanned(known));
    }
  }

  /** Makes an index of the records in place of a damaged one. */
  private synchronized SegmentIndex scanned(SegmentIndex damaged) throws IOException {
    if (index == damaged) {
      log.error("{}: its index is DAMAGED, and no transaction: check the disk", file);
      OpenIndex again = new OpenIndex(first);
      var _ = new SegmentScan(channel, file).into(again);
      index = again;
    }
    return index;
  }

  /** The highest place; 0 without records. */
  long last() throws IOException {
    return look(
        entries -> {
          int count = entries.count();
          return count == 0 ? 0 : entries.range(count - 1, count).getFirst().place();
        });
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

  @Override
  public Optional<LogSums> sums() {
    return Optional.of(index.sums());
  }

  @Override
  public double falsePositiveRate() {
    return index.falsePositiveRate();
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
      at = put(record.head(), buffer, at);
      at = put(ByteBuffer.wrap(record.content()), buffer, at);
    }
    long written = DiskFiles.drain(channel, buffer, at);
    if (flushes) {
      force();
    }
    OpenIndex open = (OpenIndex) index;
    long offset = end;
    for (LogRecord record : records) {
      open.add(SegmentEntry.of(record, offset));
      offset += LogRecord.HEAD + record.content().length;
    }
    end = written;
  }

  private long put(ByteBuffer bytes, ByteBuffer buffer, long at) throws IOException {
    long position = at;
    while (bytes.hasRemaining()) {
      if (!buffer.hasRemaining()) {
        position = DiskFiles.drain(channel, buffer, position);
      }
      int part = Math.min(buffer.remaining(), bytes.remaining());
      buffer.put(buffer.position(), bytes, bytes.position(), part);
      buffer.position(buffer.position() + part);
      bytes.position(bytes.position() + part);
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
    boolean isOpen = false;
    try {
      again.truncate(end);
      ByteBuffer rest = ByteBuffer.allocate((int) Math.min(end - flushed, 1 << 20));
      for (long at = flushed; at < end; at += rest.limit()) {
        rest.clear().limit((int) Math.min(rest.capacity(), end - at));
        // A short file leaves zeros, which no checksum accepts.
        DiskFiles.read(again, rest, at);
        DiskFiles.write(again, rest.rewind(), at);
      }
      disk.force(again);
      isOpen = true;
      return new Segment(file, first, disk, again, index, end);
    } finally {
      if (!isOpen) {
        again.close();
      }
    }
  }

  /** Writes the index: the segment is complete. */
  void seal() throws IOException {
    if (index instanceof OpenIndex open) {
      index = SealedIndex.write(channel, first, open, end);
    }
  }

  /** Removes the index, so that records can be appended again. */
  void unseal() throws IOException {
    if (index instanceof SealedIndex) {
      OpenIndex open = new OpenIndex(first);
      List<SegmentEntry> some = after(0);
      while (!some.isEmpty()) {
        some.forEach(open::add);
        some = after(some.getLast().place());
      }
      index = open;
    }
    channel.truncate(end);
  }

  @Override
  public Optional<LogRecord> read(SegmentEntry entry) throws IOException {
    byte[] bytes = bytes(entry.offset(), entry.recordBytes());
    Optional<LogRecord> read = LogRecord.whole(bytes, 0, bytes.length);
    return read.filter(record -> record.id().equals(entry.id()));
  }

  private byte[] bytes(long at, int length) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(length);
    // A short file leaves zeros, which no checksum accepts.
    DiskFiles.read(channel, bytes, at);
    return bytes.array();
  }

  @Override
  public List<LogRecord> heads(List<SegmentEntry> entries) throws IOException {
    List<LogRecord> heads = new ArrayList<>(entries.size());
    byte[] window = new byte[0];
    long at = 0;
    for (int i = 0; i < entries.size(); i++) {
      SegmentEntry entry = entries.get(i);
      int from = (int) Math.min(entry.offset() - at, Integer.MAX_VALUE);
      if (from + (long) LogRecord.HEAD > window.length) {
        at = entry.offset();
        from = 0;
        // Small records follow each other closely; a large one would fill the window for nothing.
        window = bytes(at, entry.recordBytes() < 1 << 14 ? 1 << 16 : LogRecord.HEAD);
      }
      Optional<LogRecord> head = LogRecord.head(window, from);
      if (head.isPresent() && head.get().id().equals(entry.id())) {
        heads.add(head.get());
      } else {
        log.error(
            "{}: the head of transaction {} is DAMAGED; the node does not deliver it: check the"
                + " disk. Other transactions are not affected",
            file,
            entry.id());
      }
    }
    return heads;
  }

  @Override
  public void close() {
    try {
      channel.close();
    } catch (IOException written) {
      // Promised records were flushed.
    }
  }

  @Override
  public String toString() {
    return file.toString();
  }
}
