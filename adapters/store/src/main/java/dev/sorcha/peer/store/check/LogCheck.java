package dev.sorcha.peer.store.check;

import dev.sorcha.peer.store.check.FolderCheck.Problem;
import dev.sorcha.peer.store.disk.DiskFiles;
import dev.sorcha.peer.store.large.LargeFiles;
import dev.sorcha.peer.store.large.RecordCheck;
import dev.sorcha.peer.store.log.Damage;
import dev.sorcha.peer.store.log.Horizon;
import dev.sorcha.peer.store.log.LogCursor;
import dev.sorcha.peer.store.log.LogFiles;
import dev.sorcha.peer.store.log.LogPart;
import dev.sorcha.peer.store.log.LogRecord;
import dev.sorcha.peer.store.log.RecordStamps;
import dev.sorcha.peer.store.log.SealedIndex;
import dev.sorcha.peer.store.log.Segment;
import dev.sorcha.peer.store.log.SegmentEnds.End;
import dev.sorcha.peer.store.log.SegmentEntry;
import dev.sorcha.peer.store.log.SegmentSurvey;
import dev.sorcha.peer.store.log.SegmentToc;
import dev.sorcha.peer.store.upgrade.LegacyDatabase;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;

/**
 * The part of a {@link FolderCheck} that reads segments, tables of contents and large files. It
 * judges them as a start and the scrub would, but only reports.
 */
final class LogCheck {

  private static final String FETCH =
      "start the node: it fetches these transactions from its peers; without a peer that has them,"
          + " submit them again (messages under a new idempotency key) or import an export";

  private static final String REWRITE =
      "start the node and let it run: it writes this again in the background and loses nothing";

  /**
   * Which bodies the log must still have.
   *
   * @param pending transactions of the outbox and dead letters, which outlive the marks
   * @param ends what {@code SegmentEnds} has saved
   */
  record Kept(Horizon.Marks marks, Predicate<SegmentEntry> pending, Map<Long, End> ends) {}

  private final Path folder;
  private final LargeFiles large;
  private final RecordCheck check;
  private final Consumer<Problem> problems;
  private final LongConsumer bytesRead;
  private Optional<Kept> kept = Optional.empty();
  private RecordStamps stamps = new RecordStamps(Map.of());
  private long transactions;

  LogCheck(Path queueFile, Consumer<Problem> problems, LongConsumer bytesRead) {
    this.folder = LogFiles.folderOf(queueFile);
    this.large = LargeFiles.of(queueFile);
    this.check = new RecordCheck(large);
    this.problems = problems;
    this.bytesRead = bytesRead;
  }

  /** The size of the files that {@link #examine} reads. */
  long bytes() throws IOException {
    long bytes = 0;
    for (Path file : DiskFiles.list(folder, LogFiles.SEGMENT_NAME)) {
      bytes += Files.size(file);
    }
    for (long stage : large.present()) {
      bytes += Files.size(large.file(stage));
    }
    return bytes;
  }

  /**
   * Examines all segments, and returns the number of transactions that were read.
   *
   * @param known empty if it is unknown what was pruned
   */
  long examine(Optional<Kept> known) throws IOException {
    kept = known;
    stamps = new RecordStamps(ends());
    NavigableMap<Long, Path> files = LogFiles.expectedFiles(folder);
    for (Map.Entry<Long, Path> file : files.entrySet()) {
      if (Files.notExists(file.getValue())) {
        reportListed(file.getValue(), "is missing");
      } else {
        Horizon.Range positions = LogFiles.positionsOf(file.getKey(), files);
        examine(file.getValue(), positions, file.getKey().equals(files.lastKey()));
      }
    }
    ends()
        .forEach((first, end) -> {
          if (!files.containsKey(first)) {
            reportUnidentified(
                folder.resolve(LogFiles.segmentName(first)),
                "is missing",
                first,
                end.lastDelivery());
          }
        });
    return transactions;
  }

  /**
   * Examines a database of the version that kept all transactions in rows.
   *
   * @param file the name of the database in reports
   */
  void examineOld(Path copy, Path file) throws IOException, SQLException {
    kept = Optional.of(new Kept(Horizon.Marks.NONE, _ -> false, Map.of()));
    LongSummaryStatistics damaged = new LongSummaryStatistics();
    try (LegacyDatabase rows = new LegacyDatabase(copy, new Damage())) {
      for (LogCursor at = new LogCursor(rows, 0); at.next(); ) {
        if (isNeeded(at.entry())) {
          transactions++;
          Optional<LogRecord> record = at.read();
          if (at.entry().is(LogRecord.LARGE)) {
            // A backup of that version has the chunks in rows, and no record names a file.
            record.ifPresent(this::examineFile);
          } else if (record.isEmpty()) {
            damaged.accept(at.entry().position());
          }
        }
      }
    }
    if (damaged.getCount() > 0) {
      report(file, "has damaged transactions", damaged);
    }
  }

  private Map<Long, End> ends() {
    return kept.map(Kept::ends).orElse(Map.of());
  }

  private void reportUnidentified(Path file, String problem, long first, long last) {
    String remedy = "put the file back from a backup; otherwise subscribers are told of a gap";
    problems.accept(new Problem(file, problem, remedy, 0, first, last));
  }

  private boolean isNeeded(SegmentEntry entry) {
    return !entry.is(LogRecord.PRUNED)
        && kept.map(it -> it.marks().hasBody(entry) || it.pending().test(entry)).orElse(true);
  }

  private void examine(Path file, Horizon.Range positions, boolean isLast) throws IOException {
    try (FileChannel channel = FileChannel.open(file)) {
      Damage damage = new Damage();
      SegmentToc toc = SegmentToc.of(file);
      SegmentSurvey survey = new SegmentSurvey(channel, toc, positions, damage);
      Optional<SealedIndex> sealed = survey.sealed(isLast);
      Horizon horizon = new Horizon(kept.map(Kept::marks).orElse(Horizon.Marks.NONE));
      if (survey.match(sealed, horizon) == SegmentSurvey.Match.WRONG_FILE) {
        reportListed(file, "holds the records of another segment, or is an old copy");
        bytesRead.accept(channel.size());
        return;
      }
      Segment segment =
          new Segment(file, _ -> {}, channel, toc, damage, survey.contents(sealed, isLast));
      segment.checkIndex();
      if (stamps.isForeign(segment)) {
        problems.accept(new Problem(file, "belongs to another node", RecordStamps.remedy(segment)));
        bytesRead.accept(channel.size());
        return;
      }
      LongSummaryStatistics damaged = examineRecords(segment);
      bytesRead.accept(Math.max(0, channel.size() - segment.bytes()));
      if (damaged.getCount() > 0) {
        report(file, channel.size() < segment.bytes() ? "is cut" : "has damaged records", damaged);
      } else if (!segment.isSealed() && (sealed.isPresent() || !isLast)) {
        problems.accept(new Problem(file, "has a damaged index", REWRITE));
      }
      List<Horizon.Range> unidentified = damage.takeUnidentified();
      long last = Math.max(segment.last(), positions.after());
      long end = Optional.ofNullable(ends().get(segment.first())).map(End::lastDelivery).orElse(0L);
      if (unidentified.isEmpty() && last < end) {
        unidentified = List.of(new Horizon.Range(last, end));
      }
      for (Horizon.Range lost : unidentified) {
        String problem = "has lost records whose IDs are unknown";
        reportUnidentified(file, problem, lost.after() + 1, lost.through());
      }
      if (!isIntact(toc)) {
        problems.accept(new Problem(toc.file(), "is damaged", REWRITE));
      }
    }
  }

  /** Returns the sequences of the damaged records. Large files are reported one by one. */
  private LongSummaryStatistics examineRecords(Segment segment) throws IOException {
    LongSummaryStatistics damaged = new LongSummaryStatistics();
    for (LogCursor at = new LogCursor(segment, 0); at.next(); ) {
      SegmentEntry entry = at.entry();
      bytesRead.accept(entry.recordBytes());
      if (!isNeeded(entry)) {
        continue;
      }
      transactions++;
      Optional<LogRecord> record = at.read();
      if (record.isPresent() && entry.is(LogRecord.LARGE)) {
        examineFile(record.get());
      } else if (record.filter(check::isIntact).isEmpty()) {
        damaged.accept(sequenceOf(at));
      }
    }
    return damaged;
  }

  private static long sequenceOf(LogCursor at) throws IOException {
    return at.entry().is(LogRecord.RETURNED)
        ? at.head().map(LogRecord::sequence).orElse(at.entry().position())
        : at.entry().position();
  }

  private void examineFile(LogRecord record) {
    Path file = large.file(record.stage());
    boolean isMissing = Files.notExists(file);
    bytesRead.accept(file.toFile().length());
    // Without the marks, a missing file may have been pruned.
    if ((kept.isPresent() || !isMissing) && !check.isIntact(record)) {
      String problem = isMissing ? "is missing" : "does not match its hash";
      long sequence = record.sequence();
      problems.accept(new Problem(file, problem, FETCH, 1, sequence, sequence));
    }
  }

  private static boolean isIntact(SegmentToc toc) {
    for (int from = 0; from < toc.count(); from += LogPart.BLOCK) {
      if (toc.read(from, Math.min(toc.count(), from + LogPart.BLOCK)).contains(Optional.empty())) {
        return false;
      }
    }
    return true;
  }

  /** Reports everything that the table of a segment lists as lost. */
  private void reportListed(Path file, String problem) {
    SegmentToc toc = SegmentToc.of(file);
    LongSummaryStatistics lost = new LongSummaryStatistics();
    for (int from = 0; from < toc.count(); from += LogPart.BLOCK) {
      List<Optional<SegmentToc.Item>> items = toc.read(from, from + LogPart.BLOCK);
      items.stream()
          .flatMap(Optional::stream)
          .filter(item -> isNeeded(item.entry()))
          .forEach(item -> lost.accept(item.head().sequence()));
    }
    if (lost.getCount() > 0) {
      report(file, problem, lost);
    } else if (Files.exists(file)) {
      problems.accept(new Problem(file, problem, "start the node: it sets the file aside"));
    }
  }

  private void report(Path file, String problem, LongSummaryStatistics lost) {
    problems.accept(
        new Problem(file, problem, FETCH, lost.getCount(), lost.getMin(), lost.getMax()));
  }
}
