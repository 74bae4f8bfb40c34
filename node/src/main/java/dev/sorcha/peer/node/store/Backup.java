package dev.sorcha.peer.node.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.PreparedStatement;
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

  private Backup() {}

  /**
   * Writes a backup.
   *
   * @param queueFile the database of transactions, wherever it is
   * @param target the new folder; it must not exist, or be empty
   * @throws StoreException if the backup fails, with the reason; an unfinished one has no manifest
   */
  public static BackupManifest write(Path dataDir, Path queueFile, Path target)
      throws StoreException {
    LockFile alone = lockUnlessRunning(dataDir);
    try {
      requireFile(queueFile);
      // A node with a certificate of its own company has neither file.
      if (Files.exists(dataDir.resolve("node.key")) || Files.exists(dataDir.resolve("node.crt"))) {
        requireFile(dataDir.resolve("node.key"));
        requireFile(dataDir.resolve("node.crt"));
      }
      SqliteLibrary.load(dataDir);
      requireEmpty(target);
      DataDirectory.create(target, "folder " + target);
      List<Path> written = new ArrayList<>();
      copyQueue(queueFile, target.resolve(SqliteStore.QUEUE_FILE), written);
      Path peers = dataDir.resolve(SqliteStore.PEERS_FILE);
      if (Files.exists(peers)) {
        written.add(copyDatabase(peers, target.resolve(SqliteStore.PEERS_FILE)));
      }
      // The network's folder comes first: a prepared key in it also fits an older node.key.
      copyNetwork(dataDir, target, written);
      for (String name : List.of("node.crt", "node.key", "api.token")) {
        if (Files.exists(dataDir.resolve(name))) {
          written.add(DiskFiles.copy(dataDir.resolve(name), target.resolve(name)));
        }
      }
      return finish(queueFile, target, written);
    } catch (IOException e) {
      throw new StoreException(
          "the backup "
              + target
              + " cannot be written ("
              + e
              + "); free disk space, or choose another folder",
          e);
    } finally {
      if (alone != null) {
        alone.close();
      }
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
    if (Files.notExists(folder)) {
      return;
    }
    if (!Files.isDirectory(folder)) {
      throw new StoreException(folder + " is a file (expected: no such folder, or an empty one)");
    }
    try (Stream<Path> found = Files.list(folder)) {
      // The root of a file system contains this folder.
      List<Path> inTheWay =
          found.filter(path -> !path.getFileName().toString().equals("lost+found")).toList();
      if (!inTheWay.isEmpty()) {
        throw new StoreException(
            folder
                + " is not empty ("
                + inTheWay.getFirst().getFileName()
                + " is in it); choose another, or move that away");
      }
    }
  }

  private static void copyQueue(Path from, Path to, List<Path> written)
      throws StoreException, IOException {
    if (Upgrade.isUnfinished(from)) {
      throw new StoreException(
          "the node is taking over the transactions of an older version; its log says when that is"
              + " done: back it up then");
    }
    long files =
        filesOf(TransactionLog.folderOf(from)).size()
            + (long) filesOf(LargeFiles.folderOf(from)).size();
    if (files > BackupManifest.MOST_FILES) {
      throw new StoreException(
          "the transactions take "
              + files
              + " files (expected: at most "
              + BackupManifest.MOST_FILES
              + "); stop the node and copy its folder");
    }
    // First, because an older node moves its contents into the database.
    Path tail = Upgrade.tailOf(from);
    if (Files.exists(tail)) {
      written.add(DiskFiles.copy(tail, Upgrade.tailOf(to)));
    }
    written.add(copyDatabase(from, to));
    copyAll(TransactionLog.folderOf(from), TransactionLog.folderOf(to), written);
    // Last, because the log refers to them.
    copyAll(LargeFiles.folderOf(from), LargeFiles.folderOf(to), written);
  }

  private static void copyAll(Path from, Path to, List<Path> written)
      throws StoreException, IOException {
    if (!Files.isDirectory(from)) {
      return;
    }
    DataDirectory.create(to, "folder " + to);
    for (Path file : filesOf(from)) {
      try {
        written.add(DiskFiles.copy(file, to.resolve(file.getFileName())));
      } catch (NoSuchFileException pruned) {
        // The node has pruned its transactions.
      }
    }
    DataDirectory.forceToDisk(to);
  }

  private static List<Path> filesOf(Path folder) throws IOException {
    if (!Files.isDirectory(folder)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(folder)) {
      return files.filter(file -> BackupManifest.isOfQueue(folder, file)).sorted().toList();
    }
  }

  private static Path copyDatabase(Path from, Path to) throws StoreException, IOException {
    DiskFiles.create(to);
    try (Connection source = Database.readOnly(from);
        PreparedStatement vacuum = source.prepareStatement("VACUUM INTO ?")) {
      vacuum.setString(1, to.toAbsolutePath().toString());
      vacuum.execute();
    } catch (SQLException e) {
      throw new StoreException(
          from
              + " cannot be copied ("
              + e.getMessage()
              + "); "
              + (Salvage.isDamage(e)
                  ? "start the node again: it then saves all intact transactions"
                  : "check the disk, and run as the node's user"),
          e);
    }
    DiskFiles.force(to);
    return to;
  }

  /** Copies the membership in a private network, on the authority's node with its key. */
  private static void copyNetwork(Path dataDir, Path target, List<Path> written)
      throws StoreException, IOException {
    Path folder = dataDir.resolve(BackupManifest.NETWORK);
    if (!Files.isDirectory(folder)) {
      return;
    }
    List<Path> found;
    try (Stream<Path> files = Files.walk(folder, 2)) {
      found =
          files
              .filter(Files::isRegularFile)
              .filter(file -> BackupManifest.isOfNetwork(BackupManifest.name(dataDir, file)))
              .sorted()
              .toList();
    }
    for (Path file : found) {
      Path copy = target.resolve(BackupManifest.name(dataDir, file));
      DataDirectory.create(DataDirectory.folderOf(copy), "folder " + copy.getParent());
      try {
        written.add(DiskFiles.copy(file, copy));
      } catch (NoSuchFileException changed) {
        throw new StoreException(
            file + " changed during the backup; back the node up again", changed);
      }
    }
  }

  /** Checks the copy, and writes its manifest. */
  private static BackupManifest finish(Path queueFile, Path target, List<Path> written)
      throws StoreException, IOException {
    Path queue = target.resolve(SqliteStore.QUEUE_FILE);
    long transactions = transactions(queue, queueFile);
    List<BackupManifest.Entry> entries = new ArrayList<>();
    for (Path file : written) {
      entries.add(BackupManifest.Entry.of(BackupManifest.name(target, file), file));
    }
    BackupManifest manifest;
    try (Connection copy = Database.readOnly(queue)) {
      String verdict = Database.quickCheck(copy);
      if (!verdict.equals("ok")) {
        throw new StoreException(queue + " is damaged (" + verdict + "); check the disk");
      }
      manifest =
          new BackupManifest(
              System.currentTimeMillis(),
              transactions,
              Sql.number(copy, "SELECT count(*) FROM transaction_queue"),
              entries);
    } catch (SQLException e) {
      throw new StoreException(
          queue + " cannot be read (" + e.getMessage() + "); check the disk", e);
    }
    Path draft = target.resolve(BackupManifest.FILE + ".new");
    DiskFiles.create(draft);
    Files.write(draft, manifest.toJson(), StandardOpenOption.WRITE);
    DiskFiles.force(draft);
    DataDirectory.forceToDisk(target);
    Files.move(draft, target.resolve(BackupManifest.FILE), StandardCopyOption.ATOMIC_MOVE);
    DataDirectory.forceToDisk(target);
    return manifest;
  }

  /**
   * Counts the transactions of a copy, whose last segment it completes.
   *
   * @throws StoreException if the bytes of a large transaction are missing
   */
  private static long transactions(Path queue, Path original) throws StoreException, IOException {
    try (Connection copy = Database.readOnly(queue)) {
      if (Upgrade.isOld(copy)) {
        return Sql.number(copy, "SELECT count(*) FROM transactions");
      }
      Horizon horizon = new Horizon(QueueTables.log(copy).marks());
      Set<Long> files = LargeFiles.of(queue).present();
      List<SegmentEntry> missing = new ArrayList<>();
      long[] count = {0};
      try (TransactionLog log =
          TransactionLog.open(
              TransactionLog.folderOf(queue), Long.MAX_VALUE, horizon, Segment.Disk.REAL)) {
        LogReads reads = log.reads();
        reads.each(
            0,
            Long.MAX_VALUE,
            entry -> {
              count[0] += horizon.hasId(entry) && !entry.is(LogRecord.RETURNED) ? 1 : 0;
              if (entry.is(LogRecord.LARGE)
                  && horizon.hasBody(entry)
                  && !reads.read(entry).map(it -> files.contains(it.stage())).orElse(true)) {
                missing.add(entry);
              }
              return true;
            });
        log.complete();
      }
      requirePruned(missing, original);
      return count[0];
    } catch (SQLException e) {
      throw new StoreException(
          queue + " cannot be read (" + e.getMessage() + "); check the disk", e);
    }
  }

  /** A running node may prune large transactions during the copy. */
  private static void requirePruned(List<SegmentEntry> missing, Path original)
      throws SQLException, StoreException {
    if (missing.isEmpty()) {
      return;
    }
    try (Connection source = Database.readOnly(original)) {
      Horizon.Marks marks = QueueTables.log(source).marks();
      for (SegmentEntry entry : missing) {
        if (marks.hasBody(entry)) {
          throw new StoreException(
              "the bytes of transaction "
                  + entry.id()
                  + " are missing in "
                  + LargeFiles.folderOf(original)
                  + "; check the disk");
        }
      }
    }
  }
}
