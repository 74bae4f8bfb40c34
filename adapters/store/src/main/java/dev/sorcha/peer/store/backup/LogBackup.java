package dev.sorcha.peer.store.backup;

import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.disk.BadBlocks;
import dev.sorcha.peer.store.disk.DiskFiles;
import dev.sorcha.peer.store.disk.FileNames;
import dev.sorcha.peer.store.disk.ScratchFolder;
import dev.sorcha.peer.store.large.LargeFiles;
import dev.sorcha.peer.store.log.Horizon;
import dev.sorcha.peer.store.log.LogCursor;
import dev.sorcha.peer.store.log.LogFiles;
import dev.sorcha.peer.store.log.LogRecord;
import dev.sorcha.peer.store.log.LogState;
import dev.sorcha.peer.store.log.Segment;
import dev.sorcha.peer.store.log.SegmentEntry;
import dev.sorcha.peer.store.log.TransactionLog;
import dev.sorcha.peer.store.outbox.PendingBodies;
import dev.sorcha.peer.store.sql.Database;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies the log and the large bodies of a node that may be running. It works on one segment at a
 * time, so a backup that goes to a stream needs no room for a second log.
 *
 * <p>The backup shows the node at the moment when its database is copied. {@link #copyOlder} runs
 * before that moment, so the database knows of everything that was pruned meanwhile. The remaining
 * files are {@linkplain #hold held open} from that moment until {@link #copyRest} has them.
 */
final class LogBackup implements AutoCloseable {

  private static final Logger logger = LoggerFactory.getLogger(LogBackup.class);

  private static final String LARGE = ".large";

  /** The names in a backup of the folders that this class copies. */
  static final Set<String> FOLDERS =
      Set.of(
          FileNames.QUEUE + HeldSegment.TABLES,
          FileNames.QUEUE + HeldSegment.LOG,
          FileNames.QUEUE + LARGE);

  /** Large bodies to hold open: the oldest, which are pruned first. Systems allow 4,096 files. */
  private static final int MAX_HELD = 3_000;

  /**
   * The bodies of a copied segment.
   *
   * @param marks what was pruned when they were counted
   * @param pending bodies at or before those marks that the outbox or a dead letter keeps
   */
  private record Count(
      Horizon.Marks marks, long first, long last, long own, long peers, long pending) {

    /** Never counts too many: each position that a mark has passed since is taken for a body. */
    long leftBy(Horizon.Marks later) {
      return pending
          + Math.max(0, own - positionsBetween(marks.own(), later.own()))
          + Math.max(0, peers - positionsBetween(marks.peers(), later.peers()));
    }

    private long positionsBetween(long after, long through) {
      return Math.max(0, Math.min(through, last) - Math.max(after, first - 1));
    }
  }

  private final Path queueFile;
  private final LargeFiles largeFiles;
  private final ScratchFolder scratch;
  private final BackupWriter writer;

  private final Set<String> copiedSegments = new HashSet<>();
  private final Set<Long> copiedLarge = new HashSet<>();
  private final NavigableMap<String, HeldSegment> heldSegments = new TreeMap<>();
  private final Map<Long, FileChannel> heldLarge = new HashMap<>();
  private final List<Count> counts = new ArrayList<>();

  /** The large transactions of the copied segments that await their files, by file number. */
  private final Map<Long, SegmentEntry> awaited = new TreeMap<>();

  /** Large transactions whose files were not there. */
  private final List<SegmentEntry> absent = new ArrayList<>();

  private Predicate<SegmentEntry> isPending = _ -> false;

  LogBackup(Path queueFile, ScratchFolder scratch, BackupWriter writer) {
    this.queueFile = queueFile;
    this.largeFiles = LargeFiles.of(queueFile);
    this.scratch = scratch;
    this.writer = writer;
  }

  /** Refuses a node with more files than a manifest can list. */
  static void requireRoom(Path queueFile) throws IOException, StoreException {
    int files =
        DiskFiles.list(LogFiles.folderOf(queueFile), LogFiles.SEGMENT_NAME).size()
            + DiskFiles.list(LargeFiles.folderOf(queueFile), LargeFiles.NAME).size();
    if (files > BackupManifest.MAX_FILES) {
      String max = "expected: at most " + BackupManifest.MAX_FILES;
      throw new StoreException(
          "the transactions take", files + " files", max, "stop the node and copy its folder");
    }
  }

  /** Copies the complete segments and their large bodies. */
  void copyOlder() throws IOException, StoreException {
    NavigableSet<String> numbers = uncopiedSegments();
    numbers.pollLast();
    Horizon horizon = new Horizon(numbers.isEmpty() ? Horizon.Marks.NONE : currentMarks());
    for (String number : numbers) {
      try (HeldSegment segment = HeldSegment.open(queueFile, number)) {
        copySegment(segment, horizon, false);
      }
      copiedSegments.add(number);
    }
  }

  private Horizon.Marks currentMarks() {
    try (Connection source = Database.connect(queueFile, true)) {
      readPending(source);
      return LogState.read(source).marks();
    } catch (SQLException unreadable) {
      // Copying the database reports this, with its remedy.
      return Horizon.Marks.NONE;
    }
  }

  /** Learns which bodies outlive the marks, to count them in the segments that follow. */
  void readPending(Connection database) {
    try {
      isPending = PendingBodies.read(database);
    } catch (SQLException | IllegalArgumentException damagedOrOld) {
      // Only the count depends on it, and that must not cost the backup.
      isPending = _ -> false;
    }
  }

  /** A table without its segment counts, too: it tells the restored node what to repair. */
  private NavigableSet<String> uncopiedSegments() throws IOException {
    NavigableSet<String> numbers = new TreeSet<>();
    for (Path file : LogFiles.expectedFiles(LogFiles.folderOf(queueFile)).values()) {
      numbers.add(file.getFileName().toString().split("\\.", 2)[0]);
    }
    numbers.removeAll(copiedSegments);
    return numbers;
  }

  /**
   * Opens the remaining files. Call this before the database is copied, to keep all that is pruned
   * later, and afterwards, to add all that has arrived.
   */
  void hold() throws IOException {
    for (String number : uncopiedSegments()) {
      if (!heldSegments.containsKey(number)) {
        heldSegments.put(number, HeldSegment.open(queueFile, number));
      }
    }
    for (Map.Entry<String, HeldSegment> held : heldSegments.entrySet()) {
      held.setValue(held.getValue().extended());
    }
    // Large bodies come last, because the log refers to them.
    for (long stage : largeFiles.present()) {
      if (heldLarge.size() < MAX_HELD
          && !copiedLarge.contains(stage)
          && !heldLarge.containsKey(stage)) {
        openLarge(stage).ifPresent(file -> heldLarge.put(stage, file));
      }
    }
  }

  /**
   * Copies the remaining files, and returns the number of transactions whose bytes the backup has.
   *
   * @param marks what the copied database knows to be pruned
   */
  long copyRest(Horizon.Marks marks) throws IOException, StoreException {
    for (Map.Entry<String, HeldSegment> held : heldSegments.entrySet()) {
      copySegment(
          held.getValue(), new Horizon(marks), held.getKey().equals(heldSegments.lastKey()));
    }
    // No intact record may name these, but a repair or a migration can use them.
    NavigableSet<Long> others = largeFiles.present();
    others.addAll(heldLarge.keySet());
    for (long stage : others) {
      var _ = copyLarge(stage);
    }
    long transactions = counts.stream().mapToLong(it -> it.leftBy(marks)).sum();
    // The backup is still needed for all other transactions, and a restored node reports these.
    for (SegmentEntry missing : absent) {
      if (marks.hasBody(missing)) {
        transactions--;
        logger.error(
            "the bytes of transaction {} are missing in {}, so the backup lacks them: check the"
                + " disk",
            missing.id(),
            largeFiles.folder());
      }
    }
    return Math.max(0, transactions);
  }

  private void copySegment(HeldSegment segment, Horizon horizon, boolean isNewest)
      throws IOException, StoreException {
    Path queue = scratch.empty().resolve(FileNames.QUEUE);
    for (HeldSegment.Part part : segment.parts()) {
      Path copy = DiskFiles.beside(queue, part.suffix());
      Files.createDirectories(DiskFiles.folderOf(copy));
      if (!BadBlocks.copy(part.channel(), part.bytes(), copy)) {
        reportUnreadable(DiskFiles.beside(queueFile, part.suffix()));
      }
    }
    // Counting also completes a segment. The newest needs that; the others stay as they were.
    if (segment.hasRecords() && isNewest) {
      completeAndCount(queue, horizon);
    }
    for (String folder : List.of(HeldSegment.TABLES, HeldSegment.LOG)) {
      for (Path copy : DiskFiles.list(DiskFiles.beside(queue, folder), ".*")) {
        writer.add(FileNames.QUEUE + folder + "/" + copy.getFileName(), copy);
      }
    }
    if (segment.hasRecords() && !isNewest) {
      completeAndCount(queue, horizon);
    }
    for (Map.Entry<Long, SegmentEntry> large : awaited.entrySet()) {
      if (!copyLarge(large.getKey())) {
        absent.add(large.getValue());
      }
    }
    awaited.clear();
  }

  private void completeAndCount(Path queue, Horizon horizon) throws IOException, StoreException {
    Path folder = LogFiles.folderOf(queue);
    try (TransactionLog log =
        TransactionLog.open(folder, Long.MAX_VALUE, horizon, Segment.Disk.REAL)) {
      Horizon.Marks marks = horizon.marks();
      long first = Long.MAX_VALUE;
      long own = 0;
      long peers = 0;
      long pending = 0;
      for (LogCursor at = log.reads().after(0); at.next(); ) {
        SegmentEntry entry = at.entry();
        first = Math.min(first, entry.position());
        if (!entry.is(LogRecord.PRUNED)) {
          if (!marks.hasBody(entry)) {
            pending += isPending.test(entry) ? 1 : 0;
          } else if (marks.countsAsOwn(entry)) {
            own++;
          } else {
            peers++;
          }
        }
        if (entry.is(LogRecord.LARGE) && horizon.hasBody(entry)) {
          at.stage().ifPresent(stage -> awaited.put(stage, entry));
        }
      }
      counts.add(new Count(marks, first, log.last(), own, peers, pending));
      log.complete();
    }
  }

  /** Copies the file of a large body once; returns false if there is none. */
  private boolean copyLarge(long stage) throws IOException, StoreException {
    if (copiedLarge.contains(stage)) {
      return true;
    }
    FileChannel held = heldLarge.remove(stage);
    try (FileChannel source = held != null ? held : openLarge(stage).orElse(null)) {
      if (source == null) {
        return false;
      }
      BadBlocks.Input in = new BadBlocks.Input(source);
      writer.add(FileNames.QUEUE + LARGE + "/" + stage, in, source.size());
      if (!in.wasReadable()) {
        reportUnreadable(largeFiles.file(stage));
      }
    }
    return copiedLarge.add(stage);
  }

  private Optional<FileChannel> openLarge(long stage) throws IOException {
    try {
      return Optional.of(FileChannel.open(largeFiles.file(stage)));
    } catch (NoSuchFileException pruned) {
      return Optional.empty();
    }
  }

  private static void reportUnreadable(Path file) {
    logger.error("{} has unreadable blocks, so the backup lacks them: check the disk", file);
  }

  @Override
  public void close() {
    heldSegments.values().forEach(HeldSegment::close);
    heldLarge.values().forEach(DiskFiles::close);
  }
}
