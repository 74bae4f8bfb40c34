package dev.sorcha.peer.node.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Copies a node with its identity, running or stopped. A backup is a folder with mode 0700, of
 * files with mode 0600.
 *
 * <p>Each database is copied as of one moment, in one transaction ({@code VACUUM INTO}); the node
 * continues. The files of the log and of large bodies follow: they have everything that the
 * database refers to.
 *
 * <p>Any user who may read the node's folder may back it up. The key never passes over the API,
 * because applications have its token.
 */
public final class Backup {

  private final Path target;
  private final Path queue;
  private final List<Path> written = new ArrayList<>();

  private Backup(Path target) {
    this.target = target;
    this.queue = target.resolve(SqliteStore.QUEUE_FILE);
  }

  /**
   * Writes a backup.
   *
   * @param queueFile the database of transactions, wherever it is
   * @param target the new folder; it must not exist, or be empty
   * @throws StoreException if the backup fails, with the reason; an unfinished one has no manifest
   */
  public static BackupManifest write(Path dataDir, Path queueFile, Path target)
      throws StoreException {
    try (LockFile _ = lockUnlessRunning(dataDir)) {
      requireFile(queueFile);
      // A node with a certificate of its own company has neither file.
      if (Files.exists(dataDir.resolve("node.key")) || Files.exists(dataDir.resolve("node.crt"))) {
        requireFile(dataDir.resolve("node.key"));
        requireFile(dataDir.resolve("node.crt"));
      }
      SqliteLibrary.load(dataDir);
      requireEmpty(target);
      DiskFiles.createFolder("folder", target);
      Backup backup = new Backup(target);
      backup.copyQueue(queueFile);
      backup.copyRest(dataDir);
      return backup.finish(queueFile);
    } catch (IOException e) {
      throw new StoreException(
          "the backup " + target,
          "cannot be written",
          e,
          "free disk space, or choose another folder");
    } catch (SQLException e) {
      throw StoreException.unreadable(target.resolve(SqliteStore.QUEUE_FILE), e);
    }
  }

  /**
   * Keeps a stopped node from starting until the copy is complete. Returns null if the node runs.
   */
  private static @Nullable LockFile lockUnlessRunning(Path dataDir) throws StoreException {
    if (!Files.isDirectory(dataDir)) {
      throw new StoreException(
          "data directory " + dataDir + " is not there; name the node's folder with --data-dir");
    }
    try {
      return LockFile.take(dataDir.resolve(DataDirectory.LOCK), "data directory " + dataDir);
    } catch (StoreException running) {
      return null;
    }
  }

  private static void requireFile(Path file) throws StoreException {
    if (!Files.isRegularFile(file)) {
      throw new StoreException(
          file
              + " is not there, but every node has it; name the node's folder with"
              + " --data-dir, and its database with --queue-file if that is elsewhere");
    }
  }

  /** Refuses to overwrite files. */
  static void requireEmpty(Path folder) throws StoreException, IOException {
    if (Files.exists(folder) && !Files.isDirectory(folder)) {
      throw new StoreException(folder + " is a file (expected: no such folder, or an empty one)");
    }
    // The root of a file system contains the folder lost+found.
    List<Path> inTheWay = DiskFiles.list(folder, "(?s)(?!lost\\+found$).*");
    if (!inTheWay.isEmpty()) {
      String first = inTheWay.getFirst().getFileName() + " is in it";
      throw new StoreException(folder, "is not empty", first, "choose another, or move that away");
    }
  }

  private void copyQueue(Path from) throws StoreException, IOException {
    if (Upgrade.isUnfinished(from)) {
      throw new StoreException(
          "the node is taking over the transactions of an older version; its log says when that is"
              + " done: back it up then");
    }
    Path log = TransactionLog.folderOf(from);
    Path large = LargeFiles.folderOf(from);
    int files =
        DiskFiles.list(log, Segment.NAME).size() + DiskFiles.list(large, LargeFiles.NAME).size();
    if (files > BackupManifest.MOST_FILES) {
      String most = "expected: at most " + BackupManifest.MOST_FILES;
      throw new StoreException(
          "the transactions take", files + " files", most, "stop the node and copy its folder");
    }
    // First, because an older node moves its contents into the database.
    if (Files.exists(Upgrade.tailOf(from))) {
      written.add(DiskFiles.copy(Upgrade.tailOf(from), Upgrade.tailOf(queue)));
    }
    copyDatabase(from, queue);
    copyAll(DiskFiles.list(log, Segment.NAME), TransactionLog.folderOf(queue));
    // Last, because the log refers to them.
    copyAll(DiskFiles.list(large, LargeFiles.NAME), LargeFiles.folderOf(queue));
  }

  private void copyAll(List<Path> files, Path to) throws StoreException, IOException {
    DiskFiles.createFolder("folder", to);
    for (Path file : files) {
      try {
        written.add(DiskFiles.copy(file, to.resolve(file.getFileName())));
      } catch (NoSuchFileException pruned) {
        // The node has pruned its transactions.
      }
    }
    DiskFiles.force(to);
  }

  private void copyDatabase(Path from, Path to) throws StoreException, IOException {
    try (Connection source = Database.connect(from, true)) {
      Sql.update(source, "VACUUM INTO ?", DiskFiles.create(to).toAbsolutePath().toString());
    } catch (SQLException e) {
      String remedy =
          Database.isDamage(e)
              ? "start the node again: it then saves all intact transactions"
              : "check the disk, and run as the node's user";
      throw new StoreException(from, "cannot be copied", e, remedy);
    }
    DiskFiles.force(to);
    written.add(to);
  }

  /** Copies peers, identity, and the membership in a private network with the authority's key. */
  private void copyRest(Path dataDir) throws StoreException, IOException {
    if (Files.exists(dataDir.resolve(SqliteStore.PEERS_FILE))) {
      copyDatabase(dataDir.resolve(SqliteStore.PEERS_FILE), target.resolve(SqliteStore.PEERS_FILE));
    }
    // The network's folder comes first: a prepared key in it also fits an older node.key.
    List<String> names = new ArrayList<>();
    Path network = dataDir.resolve(BackupManifest.NETWORK);
    try (Stream<Path> files =
        Files.isDirectory(network) ? Files.walk(network, 2) : Stream.empty()) {
      files
          .filter(Files::isRegularFile)
          .map(file -> BackupManifest.name(dataDir, file))
          .filter(BackupManifest::isOfNetwork)
          .sorted()
          .forEach(names::add);
    }
    BackupManifest.SECRETS.stream()
        .filter(it -> Files.exists(dataDir.resolve(it)))
        .forEach(names::add);
    for (String name : names) {
      Path copy = target.resolve(name);
      DiskFiles.createFolder("folder", DiskFiles.folderOf(copy));
      try {
        written.add(DiskFiles.copy(dataDir.resolve(name), copy));
      } catch (NoSuchFileException changed) {
        throw new StoreException(
            dataDir.resolve(name) + " changed during the backup; back the node up again", changed);
      }
      DiskFiles.force(DiskFiles.folderOf(copy));
    }
  }

  /** Checks the copy, and writes its manifest. */
  private BackupManifest finish(Path original) throws StoreException, IOException, SQLException {
    long transactions;
    long queued;
    try (Connection copy = Database.connect(queue, true)) {
      Database.requireIntact(copy, queue, "check the disk");
      queued = Sql.number(copy, "SELECT count(*) FROM transaction_queue");
      transactions =
          Upgrade.isOld(copy)
              ? Sql.number(copy, "SELECT count(*) FROM transactions")
              : completeLog(new Horizon(LogState.read(copy).marks()), original);
    }
    List<BackupManifest.Entry> entries = new ArrayList<>();
    for (Path file : written) {
      entries.add(BackupManifest.Entry.of(BackupManifest.name(target, file), file));
    }
    BackupManifest manifest =
        new BackupManifest(System.currentTimeMillis(), transactions, queued, entries);
    Path draft = DiskFiles.create(target.resolve(BackupManifest.FILE + ".new"));
    DiskFiles.force(Files.write(draft, manifest.toJson(), StandardOpenOption.WRITE));
    DiskFiles.force(target);
    DiskFiles.rename(draft, target.resolve(BackupManifest.FILE));
    return manifest;
  }

  /**
   * Counts the transactions of a copy, whose last segment it completes.
   *
   * @throws StoreException if the bytes of a large transaction are missing
   */
  private long completeLog(Horizon horizon, Path original)
      throws StoreException, IOException, SQLException {
    Set<Long> files = LargeFiles.of(queue).present();
    long count = 0;
    Path folder = TransactionLog.folderOf(queue);
    try (TransactionLog log =
        TransactionLog.open(folder, Long.MAX_VALUE, horizon, Segment.Disk.REAL)) {
      for (LogCursor at = log.reads().after(0); at.next(); ) {
        SegmentEntry entry = at.entry();
        count += horizon.hasId(entry) && !entry.is(LogRecord.RETURNED) ? 1 : 0;
        if (entry.is(LogRecord.LARGE)
            && horizon.hasBody(entry)
            && at.read().filter(it -> !files.contains(it.stage())).isPresent()) {
          requirePruned(entry, original);
        }
      }
      log.complete();
    }
    return count;
  }

  /** A running node may prune large transactions during the copy. */
  private static void requirePruned(SegmentEntry missing, Path original)
      throws SQLException, StoreException {
    try (Connection source = Database.connect(original, true)) {
      if (LogState.read(source).marks().hasBody(missing)) {
        throw new StoreException(
            "the bytes of transaction %s are missing in %s; check the disk"
                .formatted(missing.id(), LargeFiles.folderOf(original)));
      }
    }
  }
}
