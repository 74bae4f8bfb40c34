package dev.sorcha.peer.store.log;

import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.disk.BadBlocks;
import dev.sorcha.peer.store.disk.DiskFiles;
import dev.sorcha.peer.store.disk.FileIdentity;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One file of the {@link TransactionLog}, with its {@link SegmentToc table of contents}. Records
 * are only appended. A complete segment also has a {@link SealedIndex}, and changes only when a
 * damaged record is written again.
 *
 * <p>The store thread writes. Any thread that is never interrupted may read: an interrupt would
 * close the file.
 */
public final class Segment implements LogPart {

  private static final Logger log = LoggerFactory.getLogger(Segment.class);

  /** Flushes files to disk; tests replace it. */
  public interface Disk {

    Disk REAL = file -> file.force(false);

    void force(FileChannel file) throws IOException;
  }

  private final Path file;
  private final Disk disk;
  private final SegmentToc toc;
  private final Damage damage;
  private volatile FileIdentity identity;
  private volatile FileChannel channel;

  /** The file before {@link #makeWritable} replaced it. Readers may still be using it. */
  private @Nullable FileChannel replaced;

  /** A draft gets its table only when it has replaced the segment. */
  private final boolean isDraft;

  private volatile SegmentIndex index;

  /** Where the records end. */
  private volatile long end;

  /** Whether another thread may be replacing both files. Used only by the store thread. */
  private boolean isCompacting;

  public Segment(
      Path file,
      Disk disk,
      FileChannel channel,
      SegmentToc toc,
      Damage damage,
      SegmentSurvey.Contents contents) {
    this.file = file;
    this.disk = disk;
    this.channel = channel;
    this.toc = toc;
    this.damage = damage;
    this.identity = FileIdentity.of(file);
    this.isDraft = file.toString().endsWith(LogFiles.DRAFT);
    this.index = contents.index();
    this.end = contents.end();
  }

  public SegmentToc toc() {
    return toc;
  }

  public boolean isCompacting() {
    return isCompacting;
  }

  public void setCompacting(boolean compacting) {
    isCompacting = compacting;
  }

  public Path file() {
    return file;
  }

  /** The lowest position that may be in this segment. */
  public long first() {
    return index.first;
  }

  private interface IndexQuery<T> {
    T at(SegmentIndex index) throws IOException;
  }

  private <T> T query(IndexQuery<T> query) throws IOException {
    SegmentIndex known = index;
    try {
      return query.at(known);
    } catch (SegmentIndex.Damaged e) {
      return query.at(rebuildIndex(known));
    }
  }

  /** Replaces a damaged index by one that is built from the table and the records. */
  private synchronized SegmentIndex rebuildIndex(SegmentIndex damaged) throws IOException {
    if (index == damaged) {
      log.error("{}: its index is corrupt, so its records are scanned: check the disk", file);
      SegmentSurvey survey = SegmentSurvey.of(channel, toc, first(), damage);
      SegmentSurvey.Contents rebuilt = survey.rebuild(end);
      if (rebuilt.end() < end) {
        survey.lostNext(damaged.count() - rebuilt.index().count());
      }
      index = rebuilt.index();
      damage.onFileRebuilt();
    }
    return index;
  }

  /** Reads the parts of the index that look-ups trust, and rebuilds it if they are damaged. */
  public void checkIndex() throws IOException {
    if (index instanceof SealedIndex sealed && !sealed.isIntact()) {
      var _ = rebuildIndex(sealed);
    }
  }

  /** Whether the index is in the file. */
  public boolean isSealed() {
    return index instanceof SealedIndex;
  }

  /** The entries from one number to another. */
  List<SegmentEntry> entries(int from, int to) throws IOException {
    return query(all -> all.range(Math.min(from, all.count()), Math.min(to, all.count())));
  }

  /** Visits the ID of every record. Unlike other reads, it fails if the index is damaged. */
  void forEachId(Consumer<TxId> visitor) throws IOException {
    SegmentIndex current = index;
    for (int from = 0; from < current.count(); from += BLOCK) {
      for (SegmentEntry entry : current.range(from, Math.min(current.count(), from + BLOCK))) {
        visitor.accept(entry.id());
      }
    }
  }

  /** The number of a record within this segment. */
  public int numberOf(SegmentEntry entry) throws IOException {
    return countThrough(entry.position() - 1);
  }

  /** The highest position; 0 without records. */
  public long last() throws IOException {
    return count() == 0 ? 0 : query(entries -> entries.entry(entries.count() - 1).position());
  }

  /** Number of records. */
  public int count() {
    return index.count();
  }

  /** Number of records up to a position. */
  int countThrough(long position) throws IOException {
    return query(it -> it.countThrough(position));
  }

  @Override
  public List<SegmentEntry> after(long position) throws IOException {
    return query(entries -> {
      int from = entries.countThrough(position);
      return entries.range(from, Math.min(entries.count(), from + BLOCK));
    });
  }

  @Override
  public Optional<SegmentEntry> find(TxId id) throws IOException {
    return query(entries -> entries.find(id));
  }

  @Override
  public void addCandidates(TxId[] ids, Set<TxId> candidates) {
    SegmentIndex current = index;
    for (TxId id : ids) {
      if (current.mightContain(id)) {
        candidates.add(id);
      }
    }
  }

  /** Sums of all records. */
  public LogSums sums() {
    return index.sums();
  }

  /** Estimated share of unknown IDs that cost a read from disk. */
  double falsePositiveRate() {
    return index instanceof SealedIndex sealed ? sealed.falsePositiveRate() : 0;
  }

  /** Bytes of all records. */
  public long bytes() {
    return end;
  }

  /**
   * Appends records. When this returns, they survive the end of this process.
   *
   * @param flushes whether they must also survive a power cut
   * @param buffer free for use
   * @throws IOException if nothing may count as written
   */
  public void append(List<LogRecord> records, boolean flushes, ByteBuffer buffer)
      throws IOException {
    append(records, flushes, buffer, () -> {});
  }

  void append(List<LogRecord> records, boolean flushes, ByteBuffer buffer, Runnable onWritten)
      throws IOException {
    List<byte[]> heads = new ArrayList<>(records.size());
    long at = end;
    buffer.clear();
    LogRecord previous = null;
    byte[] senderKey = {};
    for (LogRecord record : records) {
      if (previous == null || !previous.hasSenderOf(record)) {
        senderKey = record.senderKey();
      }
      previous = record;
      heads.add(record.head(senderKey).array());
      at = put(heads.getLast(), buffer, at);
      at = put(record.content(), buffer, at);
    }
    DiskFiles.drain(channel, buffer, at);
    onWritten.run();
    if (flushes) {
      disk.force(channel);
    }
    long offset = end;
    for (int i = 0; i < records.size(); i++) {
      LogRecord record = records.get(i);
      if (!isDraft) {
        toc.add(count(), heads.get(i), offset, SegmentToc.stageOf(record));
      }
      ((OpenIndex) index).add(SegmentEntry.of(record, offset));
      offset += LogRecord.HEAD + record.content().length;
    }
    end = offset;
    if (flushes) {
      toc.writePending();
    }
  }

  /** Appends a record whose content is lost. It fails its checksum until it is repaired. */
  public void appendDamaged(LogRecord head, ByteBuffer buffer) throws IOException {
    long contentAt = end + LogRecord.HEAD;
    byte[] zeros = new byte[LogRecord.contentBytes(head.sizeBytes(), head.flags())];
    append(List.of(head.with(zeros)), false, buffer);
    DiskFiles.write(channel, ByteBuffer.wrap(new byte[] {1}), contentAt);
  }

  /** Writes a damaged record again. It survives a power cut after {@link #force}. */
  public void overwrite(SegmentEntry entry, LogRecord record) throws IOException {
    if (!SegmentEntry.of(record, entry.offset()).equals(entry)
        || LogRecord.HEAD + record.content().length != entry.recordBytes()) {
      throw new IOException(file + ": transaction " + record.id() + " does not fit its place");
    }
    makeWritable(entry.offset(), entry.offset() + entry.recordBytes());
    long contentAt = DiskFiles.write(channel, record.head(), entry.offset());
    DiskFiles.write(channel, ByteBuffer.wrap(record.content()), contentAt);
  }

  /** Replaces the file by a copy if a block between two offsets is unreadable. */
  private void makeWritable(long from, long to) throws IOException {
    if (isDraft || isDisplaced() || !BadBlocks.existIn(file, from, to)) {
      return;
    }
    if (isCompacting) {
      throw new IOException(file + " has an unreadable block and is being compacted");
    }
    new Quarantine(DiskFiles.folderOf(file)).replaceByCopy(file);
    useFile(LogFiles.openForWriting(file));
    for (LogCursor at = new LogCursor(this, 0); at.next(); ) {
      if (!damage.has(at.entry().position()) && at.read().isEmpty()) {
        damage.suspect(at.entry().position());
      }
    }
  }

  private synchronized void useFile(FileChannel copy) {
    DiskFiles.close(replaced);
    replaced = channel;
    channel = copy;
    identity = FileIdentity.of(file);
    index = index instanceof SealedIndex sealed ? sealed.in(copy) : index;
  }

  private long put(byte[] bytes, ByteBuffer buffer, long at) throws IOException {
    long offset = at;
    for (int done = 0; done < bytes.length; ) {
      int part = Math.min(buffer.remaining(), bytes.length - done);
      buffer.put(bytes, done, part);
      done += part;
      offset = buffer.hasRemaining() ? offset : DiskFiles.drain(channel, buffer, offset);
    }
    return offset;
  }

  /** Flushes all records to disk, and then lists them in the table. */
  public void force() throws IOException {
    disk.force(channel);
    toc.writePending();
  }

  /**
   * Opens the file again after a failed write, which it undoes.
   *
   * @param flushed where the flushed records end. The rest is written once more: a disk may forget
   *     it after a failed fsync
   */
  Segment reopened(long flushed) throws IOException {
    makeWritable(flushed - 1, Long.MAX_VALUE);
    FileChannel again = LogFiles.openForWriting(file);
    try {
      again.truncate(end);
      for (long at = flushed; at < end; ) {
        at =
            DiskFiles.write(
                again, DiskFiles.read(again, at, (int) Math.min(end - at, 1 << 18)), at);
      }
      disk.force(again);
      return new Segment(file, disk, again, toc, damage, new SegmentSurvey.Contents(index, end));
    } catch (IOException e) {
      DiskFiles.close(again);
      throw e;
    }
  }

  /** The size of the open file, which is less than {@link #bytes} if it was cut. */
  public long fileBytes() throws IOException {
    return channel.size();
  }

  /** Whether the path leads to another file than the open one, or to none. */
  public boolean isDisplaced() {
    return identity.lost().isPresent();
  }

  /** Copies the open file back to its path, which must be free; returns the segment there. */
  Segment copiedBack() throws IOException {
    BadBlocks.replace(file, channel);
    FileChannel again = LogFiles.openForWriting(file);
    SegmentIndex same = index instanceof SealedIndex sealed ? sealed.in(again) : index;
    return new Segment(file, disk, again, toc, damage, new SegmentSurvey.Contents(same, end));
  }

  /** Writes the index: the segment is complete. */
  public void seal() throws IOException {
    if (index instanceof OpenIndex open) {
      makeWritable(end - 1, Long.MAX_VALUE);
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
    makeWritable(end - 1, Long.MAX_VALUE);
    channel.truncate(end);
  }

  /** Some bytes of the file; zeros where it ends or cannot be read. */
  byte[] bytesAt(long offset, int length) throws IOException {
    return BadBlocks.read(channel, offset, length).array();
  }

  @Override
  public Optional<LogRecord> read(SegmentEntry entry) throws IOException {
    byte[] bytes = bytesAt(entry.offset(), entry.recordBytes());
    return LogRecord.whole(bytes, 0, bytes.length).filter(entry::describes);
  }

  @Override
  public Optional<LogRecord> head(SegmentEntry entry) throws IOException {
    return LogRecord.head(bytesAt(entry.offset(), LogRecord.HEAD), 0).filter(entry::describes);
  }

  @Override
  public Optional<SegmentToc.Item> listed(SegmentEntry entry) throws IOException {
    Optional<SegmentToc.Item> item = toc.read(numberOf(entry));
    return item.filter(it -> it.entry().equals(entry))
        .or(() -> Optional.of(SegmentToc.Item.guessedFrom(entry)));
  }

  @Override
  public void close() {
    toc.closeWriter();
    DiskFiles.close(channel);
    DiskFiles.close(replaced);
  }
}
