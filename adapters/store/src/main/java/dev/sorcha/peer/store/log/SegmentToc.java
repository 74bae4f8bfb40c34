package dev.sorcha.peer.store.log;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.disk.BadBlocks;
import dev.sorcha.peer.store.disk.DiskFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The table of contents of a segment, in a folder beside the log. It says that the segment exists,
 * where it ends, and what each record is. With a transaction's bytes from any source, an item is
 * enough to write the record again exactly as it was.
 *
 * <pre>
 *   item = head of the record : 101, offset : 4, stage of a large transaction : 8, crc32c : 4
 * </pre>
 *
 * <p>Items are written after the fsync of their records and need none of their own. A table may
 * therefore lag behind its segment, but it never lists a record that a power cut can tear. Missing
 * and damaged items are written again from the segment.
 *
 * <p>Any thread may read; one thread at a time writes.
 */
public final class SegmentToc {

  public static final int ITEM = LogRecord.HEAD + Integer.BYTES + Long.BYTES + Integer.BYTES;

  /** The stage of a small transaction, and of a large one whose record could not be read. */
  static final long NO_STAGE = 0;

  private static final Logger log = LoggerFactory.getLogger(SegmentToc.class);

  /**
   * What the table knows about a record.
   *
   * @param head the record without its content
   */
  public record Item(LogRecord head, long offset, long stage) {

    public SegmentEntry entry() {
      return SegmentEntry.of(head, offset);
    }

    /** The item of a record of which only the index entry is left: time and sender are unknown. */
    public static Item guessedFrom(SegmentEntry entry) {
      Optional<PeerId> nobody = Optional.of(new PeerId("0".repeat(2 * TxId.BYTES)));
      LogRecord head =
          new LogRecord(
              entry.flags(),
              entry.position(),
              entry.position(),
              entry.id(),
              entry.sizeBytes(),
              Instant.EPOCH,
              entry.is(LogRecord.OWN) ? Optional.empty() : nobody,
              new byte[0]);
      return new Item(head, entry.offset(), NO_STAGE);
    }
  }

  private final Path file;
  private final long first;

  /** Items of records that wait for their fsync. */
  private ByteBuffer pending = ByteBuffer.allocate(0);

  private int firstPending;

  /** The number of items from the start that are known to be written. */
  private int listed;

  private boolean isFailing;

  /** Stays open between appends, because opening the file costs more than writing a batch. */
  private @Nullable FileChannel writer;

  private SegmentToc(Path file, long first) {
    this.file = file;
    this.first = first;
  }

  /** The table of a segment; neither file has to exist. */
  public static SegmentToc of(Path segment) {
    long first = LogFiles.firstOf(segment);
    String name = LogFiles.segmentName(first).replace(".log", ".toc");
    return new SegmentToc(LogFiles.tocFolderOf(DiskFiles.folderOf(segment)).resolve(name), first);
  }

  static long stageOf(LogRecord record) {
    return record.is(LogRecord.LARGE) && record.content().length > 0 ? record.stage() : NO_STAGE;
  }

  public Path file() {
    return file;
  }

  /** The number of items in the file, intact or not. */
  public int count() {
    return (int) Math.min(file.toFile().length() / ITEM, Integer.MAX_VALUE);
  }

  /** The number of items from the start that are known to be written. */
  public int listed() {
    return listed;
  }

  /** Notes that the items from one number to another are in the file. */
  void onListed(int from, int to) {
    listed = from <= listed ? Math.max(listed, to) : listed;
  }

  /** Notices a file that was cut or deleted. */
  public void checkLength() {
    closeWriter();
    listed = Math.min(listed, count());
  }

  /** The items from one number to another; missing, damaged and unreadable ones are empty. */
  public List<Optional<Item>> read(int from, int to) {
    ByteBuffer bytes = ByteBuffer.allocate((to - from) * ITEM);
    try (FileChannel channel = FileChannel.open(file)) {
      BadBlocks.read(channel, bytes, (long) from * ITEM);
    } catch (IOException unreadable) {
      // The rest stays zero, which no checksum accepts.
    }
    List<Optional<Item>> items = new ArrayList<>(to - from);
    for (int at = 0; at < bytes.capacity(); at += ITEM) {
      items.add(item(bytes, at));
    }
    return items;
  }

  public Optional<Item> read(int number) {
    return read(number, number + 1).getFirst();
  }

  private Optional<Item> item(ByteBuffer bytes, int at) {
    if (bytes.getInt(at + ITEM - Integer.BYTES) != checksum(bytes, at)) {
      return Optional.empty();
    }
    long offset = Integer.toUnsignedLong(bytes.getInt(at + LogRecord.HEAD));
    long stage = bytes.getLong(at + LogRecord.HEAD + Integer.BYTES);
    return LogRecord.head(bytes.array(), bytes.arrayOffset() + at)
        .map(head -> new Item(head, offset, stage));
  }

  /** Includes the segment's name, so that the table of another segment has no valid item. */
  private int checksum(ByteBuffer bytes, int at) {
    return LogRecord.checksum(bytes.array(), bytes.arrayOffset() + at, ITEM - Integer.BYTES)
        ^ Long.hashCode(first);
  }

  private void put(byte[] head, long offset, long stage, ByteBuffer out) {
    int at = out.position();
    out.put(head).putInt((int) offset).putLong(stage);
    out.putInt(checksum(out, at));
  }

  /** Remembers the item of an appended record until {@link #writePending}. */
  void add(int number, byte[] head, long offset, long stage) {
    firstPending = pending.position() == 0 ? number : firstPending;
    if (!pending.hasRemaining()) {
      pending = ByteBuffer.allocate(4 * pending.capacity() + ITEM).put(pending.flip());
    }
    put(head, offset, stage, pending);
  }

  /** Lists the records that were just flushed. They are safe, so a failure here fails nothing. */
  void writePending() {
    ByteBuffer items = pending.flip();
    pending = ByteBuffer.allocate(0);
    try {
      if (items.hasRemaining()) {
        write(firstPending, items);
      }
    } catch (IOException e) {
      onFailure(e);
    }
  }

  /** Overwrites the items from a number on. */
  void replace(int from, List<Item> items) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(items.size() * ITEM);
    items.forEach(item -> put(item.head().head().array(), item.offset(), item.stage(), bytes));
    closeWriter();
    if (BadBlocks.existIn(file, (long) from * ITEM - 1, (long) (from + items.size()) * ITEM)) {
      try (FileChannel original = FileChannel.open(file)) {
        BadBlocks.replace(file, original);
      }
    }
    try {
      write(from, bytes.flip());
    } finally {
      closeWriter();
    }
  }

  private void write(int from, ByteBuffer items) throws IOException {
    int to = from + items.remaining() / ITEM;
    if (writer == null) {
      writer = DiskFiles.openOrCreate(file);
    }
    DiskFiles.write(writer, items, (long) from * ITEM);
    onListed(from, to);
    isFailing = false;
  }

  /** The next write opens the file again, which may have been deleted or replaced. */
  void closeWriter() {
    if (writer != null) {
      DiskFiles.close(writer);
      writer = null;
    }
  }

  /** Ends the table after a number of items, and flushes it. */
  void complete(int count) throws IOException {
    closeWriter();
    try (FileChannel channel = DiskFiles.openOrCreate(file)) {
      channel.truncate((long) count * ITEM).force(false);
    }
    DiskFiles.force(DiskFiles.folderOf(file));
  }

  /** Flushes the written items, because one of them has become the only copy of a record's ID. */
  public void flush() {
    try {
      DiskFiles.force(file);
      DiskFiles.force(DiskFiles.folderOf(file));
    } catch (IOException e) {
      onFailure(e);
    }
  }

  /** Logs the first of a series of failed writes. */
  void onFailure(IOException failure) {
    closeWriter();
    if (!isFailing) {
      log.warn("cannot write {}: {}; the node tries again later", file, failure.toString());
    }
    isFailing = true;
  }

  /** Deletes the table for good. That must precede any planned removal of its records. */
  public void delete() throws IOException {
    closeWriter();
    if (Files.deleteIfExists(file)) {
      DiskFiles.force(DiskFiles.folderOf(file));
    }
    listed = 0;
  }
}
