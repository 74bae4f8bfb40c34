package dev.sorcha.peer.store.check;

import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.backup.BackupManifest;
import dev.sorcha.peer.store.disk.BadBlocks;
import dev.sorcha.peer.store.disk.DiskFiles;
import dev.sorcha.peer.store.disk.FileNames;
import dev.sorcha.peer.store.disk.LockFile;
import dev.sorcha.peer.store.disk.SqliteLibrary;
import dev.sorcha.peer.store.events.EventFile;
import dev.sorcha.peer.store.log.LogFiles;
import dev.sorcha.peer.store.log.LogState;
import dev.sorcha.peer.store.log.SegmentEnds;
import dev.sorcha.peer.store.log.SegmentEntry;
import dev.sorcha.peer.store.outbox.PendingBodies;
import dev.sorcha.peer.store.sql.Database;
import dev.sorcha.peer.store.sql.Schema;
import dev.sorcha.peer.store.upgrade.Upgrade;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Examines the folder of a stopped node, or a backup. It reads every byte and changes nothing. */
public final class FolderCheck {

  /** Problems to list; further ones are only counted. */
  public static final int MAX_PROBLEMS = 1_000;

  private static final String UNREADABLE = "has blocks that the disk cannot read";

  static final String BACKUP_REMEDY = "take a new backup, or use another one";

  /**
   * A fault in one file.
   *
   * @param problem what is wrong, as the rest of a sentence that begins with the file
   * @param remedy what the operator should do
   * @param transactions how many transactions have lost their bytes, as far as that is known
   * @param firstSequence the first affected sequence, or 0
   * @param lastSequence the last affected sequence, or 0
   */
  public record Problem(
      Path file,
      String problem,
      String remedy,
      long transactions,
      long firstSequence,
      long lastSequence) {

    Problem(Path file, String problem, String remedy) {
      this(file, problem, remedy, 0, 0, 0);
    }
  }

  /**
   * The result of a check.
   *
   * @param transactions how many transactions were read
   * @param problemCount the number of all problems, including those beyond {@link #MAX_PROBLEMS}
   */
  public record Result(
      boolean isBackup, long transactions, long problemCount, List<Problem> problems) {
    public Result {
      problems = List.copyOf(problems);
    }
  }

  /** Is told often how far the check has come. */
  @FunctionalInterface
  public interface Progress {
    void onRead(long doneBytes, long totalBytes);
  }

  /** Examines the files of a folder that are not the store's. */
  @FunctionalInterface
  public interface OtherFiles {

    /** Returns the files that a start would refuse, each with the reason. */
    Map<Path, String> unusableIn(Path dataDir);

    /** Returns the files that a running node repairs from its peers, each with its problem. */
    default Map<Path, String> damagedIn(Path dataDir) {
      return Map.of();
    }

    /** Describes the damage of the topic index in a folder, if it has any. */
    default Optional<String> topicIndexDamage(Path folder) {
      return Optional.empty();
    }
  }

  private final Path dataDir;
  private final Path queueFile;
  private final Progress progress;
  private final boolean isBackup;
  private final List<Problem> problems = new ArrayList<>();
  private final Set<Path> reported = new HashSet<>();
  private long problemCount;
  private long doneBytes;
  private long totalBytes;

  private FolderCheck(Path dataDir, Path queueFile, Progress progress) {
    this.dataDir = dataDir;
    this.queueFile = queueFile;
    this.progress = progress;
    this.isBackup = Files.exists(dataDir.resolve(BackupManifest.FILE));
  }

  /**
   * Examines a folder, or a file with the archive of a backup.
   *
   * @throws StoreException if the check is impossible, for example because the node is running
   */
  public static Result examine(Path dataDir, Path queueFile, OtherFiles others, Progress progress)
      throws StoreException {
    if (Files.isRegularFile(dataDir)) {
      return ArchiveCheck.examine(dataDir, others, progress);
    }
    FolderCheck check = new FolderCheck(dataDir, queueFile, progress);
    if (!check.isBackup
        && Files.notExists(queueFile)
        && !LogFiles.exists(LogFiles.folderOf(queueFile))) {
      throw new StoreException(
          dataDir
              + " is neither a node's folder nor a backup; name the folder, and the database with"
              + " --queue-file if that is elsewhere");
    }
    try {
      if (LockFile.isHeld(dataDir.resolve(FileNames.LOCK))) {
        throw new StoreException(
            "a node is running in "
                + dataDir
                + " and checks its files itself; see 'sorcha-peer health', or stop it first");
      }
      return check.run(others);
    } catch (IOException e) {
      throw new StoreException(
          dataDir, "cannot be checked", e, "check the disk, and run as the node's user");
    }
  }

  private Result run(OtherFiles others) throws IOException, StoreException {
    Optional<BackupManifest> manifest = manifest();
    List<BackupManifest.Entry> entries = manifest.map(BackupManifest::files).orElse(List.of());
    LogCheck log = new LogCheck(queueFile, this::add, this::onRead);
    totalBytes = log.bytes() + entries.stream().mapToLong(BackupManifest.Entry::bytes).sum();
    long transactions = log.examine(examineDatabase(log, others));
    for (BackupManifest.Entry entry : entries) {
      examine(entry);
    }
    others
        .unusableIn(dataDir)
        .forEach((file, reason) -> {
          if (!reported.contains(file)) {
            add(new Problem(file, "is unusable: " + reason, "copy it from a backup"));
          }
        });
    others
        .damagedIn(dataDir)
        .forEach((file, problem) -> {
          if (!reported.contains(file)) {
            add(
                new Problem(
                    file,
                    problem,
                    "check the disk, and start the node: other members send what is missing"));
          }
        });
    if (Files.exists(dataDir.resolve(FileNames.UNFINISHED_RESTORE))) {
      add(new Problem(dataDir, "holds an unfinished restore", "empty it, and restore again"));
    }
    return new Result(isBackup, transactions, problemCount, problems);
  }

  private Optional<BackupManifest> manifest() {
    try {
      return isBackup ? Optional.of(BackupManifest.read(dataDir)) : Optional.empty();
    } catch (StoreException e) {
      add(
          new Problem(
              dataDir.resolve(BackupManifest.FILE), "cannot be used: " + e.getMessage(), ""));
      return Optional.empty();
    }
  }

  private void examine(BackupManifest.Entry entry) throws IOException {
    Path file = dataDir.resolve(entry.name());
    if (!reported.contains(file)) {
      if (!Files.isRegularFile(file)) {
        add(new Problem(file, "is missing", ""));
      } else if (BadBlocks.existIn(file, 0, Long.MAX_VALUE)) {
        add(new Problem(file, UNREADABLE, ""));
      } else if (!BackupManifest.Entry.of(entry.name(), file).equals(entry)) {
        add(new Problem(file, "differs from the hash in " + BackupManifest.FILE, ""));
      }
    }
    onRead(entry.bytes());
  }

  /**
   * Examines a copy of the database, because even a reader of SQLite creates files beside it.
   *
   * @return what is pruned and what the outbox keeps; empty if the database does not tell
   */
  private Optional<LogCheck.Kept> examineDatabase(LogCheck log, OtherFiles others)
      throws IOException, StoreException {
    Path scratch = Files.createTempDirectory("sorcha-peer-check");
    Path copy = scratch.resolve(FileNames.QUEUE);
    try {
      SqliteLibrary.load(scratch);
      copyDatabase(queueFile, copy);
      for (DatabaseCheck.Problem found : DatabaseCheck.examine(dataDir, copy)) {
        Path file = found.file().equals(copy) ? queueFile : found.file();
        String description = found.problem().replace(copy.toString(), queueFile.toString());
        add(new Problem(file, description, found.remedy()));
      }
      if (Upgrade.isOldFile(copy)) {
        examineOld(copy, log);
      }
      examineSmall(
          scratch.resolve(FileNames.PEERS),
          Optional.of(Schema.PEERS),
          "copy it from a backup, or delete it: the node then finds its peers again");
      examineSmall(
          scratch.resolve(EventFile.NAME),
          Optional.of(Schema.EVENTS),
          "check the disk, and start the node: it begins a new history of events");
      examineSmall(
          scratch.resolve(FileNames.VALUES),
          Optional.empty(),
          "delete it, and start the node: it applies its stored messages again, and pauses its own"
              + " tables of values");
      examineTopicIndex(scratch, others);
      return Files.exists(copy) ? kept(copy) : Optional.empty();
    } finally {
      for (Path file : DiskFiles.list(scratch, ".*")) {
        Files.delete(file);
      }
      Files.delete(scratch);
    }
  }

  /** The index can be large, so it is copied only if a crash has left a write-ahead log. */
  private void examineTopicIndex(Path scratch, OtherFiles others) throws IOException {
    Path file = dataDir.resolve(FileNames.TOPICS);
    boolean needsCopy = Files.exists(DiskFiles.beside(file, "-wal"));
    if (needsCopy) {
      copyDatabase(file, scratch.resolve(FileNames.TOPICS));
    }
    String remedy =
        "delete it, and start the node: it rebuilds the index from the log, and readers of"
            + " topics may get stored messages again";
    others
        .topicIndexDamage(needsCopy ? scratch : dataDir)
        .ifPresent(damage -> add(new Problem(file, "is damaged: " + damage, remedy)));
  }

  private void examineSmall(Path copy, Optional<Schema> schema, String remedy) throws IOException {
    Path file = dataDir.resolve(String.valueOf(copy.getFileName()));
    if (Files.notExists(file)) {
      return;
    }
    copyDatabase(file, copy);
    try (Connection on = Database.connect(copy, true)) {
      Database.requireIntact(on, file, remedy);
      if (schema.isPresent()) {
        schema.get().check(on, file);
      }
    } catch (StoreException | SQLException e) {
      boolean isDamage = Database.isDamage(e) || Database.isDamage(e.getCause());
      add(new Problem(file, isDamage ? "is damaged" : "cannot be used: " + e.getMessage(), remedy));
    }
  }

  private void copyDatabase(Path file, Path copy) throws IOException {
    for (String suffix : List.of("", "-wal")) {
      if (Files.exists(DiskFiles.beside(file, suffix))) {
        copyReadable(DiskFiles.beside(file, suffix), DiskFiles.beside(copy, suffix));
      }
    }
  }

  private void copyReadable(Path file, Path copy) throws IOException {
    try (FileChannel source = FileChannel.open(file)) {
      if (!BadBlocks.copy(source, source.size(), copy)) {
        add(new Problem(file, UNREADABLE, "check the disk, and start the node: it saves the rest"));
      }
    }
  }

  private void examineOld(Path copy, LogCheck log) {
    try {
      log.examineOld(copy, queueFile);
    } catch (IOException | SQLException e) {
      String remedy = "put it back from a backup, or start the node: it migrates what it can read";
      add(new Problem(queueFile, "has unreadable transactions: " + e.getMessage(), remedy));
    }
  }

  private static Optional<LogCheck.Kept> kept(Path database) {
    try (Connection on = Database.connect(database, true)) {
      Predicate<SegmentEntry> isPending = PendingBodies.read(on);
      return Optional.of(
          new LogCheck.Kept(LogState.read(on).marks(), isPending, SegmentEnds.read(on)));
    } catch (SQLException | IllegalArgumentException damagedOrOld) {
      return Optional.empty();
    }
  }

  private void onRead(long bytes) {
    doneBytes += bytes;
    progress.onRead(Math.min(doneBytes, totalBytes), totalBytes);
  }

  /** No node runs in a backup, so nothing repairs it. */
  private void add(Problem found) {
    if (problemCount++ < MAX_PROBLEMS) {
      reported.add(found.file());
      problems.add(
          new Problem(
              found.file(),
              found.problem(),
              isBackup ? BACKUP_REMEDY : found.remedy(),
              found.transactions(),
              found.firstSequence(),
              found.lastSequence()));
    }
  }
}
