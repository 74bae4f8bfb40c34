package dev.sorcha.peer.store.backup;

import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.disk.BadBlocks;
import dev.sorcha.peer.store.disk.DataDirectory;
import dev.sorcha.peer.store.disk.DiskFiles;
import dev.sorcha.peer.store.disk.FileNames;
import dev.sorcha.peer.store.disk.LockFile;
import dev.sorcha.peer.store.disk.ScratchFolder;
import dev.sorcha.peer.store.disk.SqliteLibrary;
import dev.sorcha.peer.store.events.EventFile;
import dev.sorcha.peer.store.log.Horizon;
import dev.sorcha.peer.store.log.LogState;
import dev.sorcha.peer.store.outbox.SpillRange;
import dev.sorcha.peer.store.sql.Database;
import dev.sorcha.peer.store.sql.Sql;
import dev.sorcha.peer.store.upgrade.Upgrade;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteErrorCode;

/**
 * Copies a node with its identity, running or stopped, into a folder or a tar archive.
 *
 * <p>Each database is copied as of one moment ({@code VACUUM INTO}) while the node continues.
 * {@link LogBackup} makes the log and the large bodies match the queue file's moment.
 *
 * <p>Any user who may read the node's folder may back it up. The key never passes over the API,
 * because applications have its token.
 */
public final class Backup {

  private static final byte[] SQLITE_HEADER = "SQLite format 3".getBytes(StandardCharsets.US_ASCII);

  private final Path dataDir;
  private final Path queueFile;
  private final LongConsumer onCopied;

  /** Writes the backup to its destination. */
  @FunctionalInterface
  private interface Output {
    BackupManifest write(Backup backup, Map<String, Path> files)
        throws IOException, SQLException, StoreException;
  }

  private Backup(Path dataDir, Path queueFile, LongConsumer onCopied) {
    this.onCopied = onCopied;
    this.dataDir = dataDir;
    this.queueFile = queueFile;
  }

  /**
   * Writes a backup as a folder, and passes the size of each copied piece to {@code onCopied}.
   *
   * @param queueFile the database of transactions, wherever it is
   * @param target the new folder; it must not exist, or be empty
   * @throws StoreException if the backup fails, with the reason; the folder is empty again then
   */
  public static BackupManifest write(
      Path dataDir, Path queueFile, Path target, LongConsumer onCopied) throws StoreException {
    return run(
        dataDir,
        queueFile,
        onCopied,
        "the backup " + target,
        (backup, files) -> {
          requireEmpty(target);
          DiskFiles.createFolder("folder", target);
          try {
            return backup.copy(files, target, new BackupWriter.Folder(target));
          } catch (IOException | SQLException | StoreException e) {
            for (Path written : contents(target)) {
              DiskFiles.deleteTree(written);
            }
            throw e;
          }
        });
  }

  /**
   * Writes a backup as a tar file with mode 0600. The file appears only when it is complete.
   *
   * @param target the new file; it must not exist
   * @param compressed whether to compress the archive with gzip
   * @param onCopied takes the size of each copied piece
   */
  public static BackupManifest writeArchive(
      Path dataDir, Path queueFile, Path target, boolean compressed, LongConsumer onCopied)
      throws StoreException {
    return run(
        dataDir,
        queueFile,
        onCopied,
        "the backup " + target,
        (backup, files) -> {
          if (Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
            throw new StoreException(target + " already exists; choose another, or move it away");
          }
          Path folder = DiskFiles.folderOf(target);
          DiskFiles.createFolder("folder", folder);
          try (ScratchFolder drafts = ScratchFolder.in(folder)) {
            Path draft = DiskFiles.create(drafts.empty().resolve("archive"));
            BackupManifest manifest;
            try (OutputStream file = Files.newOutputStream(draft, StandardOpenOption.WRITE);
                OutputStream out = compressed ? new GZIPOutputStream(file, 1 << 16) : file) {
              manifest = backup.copy(files, folder, TarBackup.writer(out));
            }
            DiskFiles.force(draft);
            DiskFiles.rename(draft, target);
            return manifest;
          }
        });
  }

  /**
   * Writes a backup as a tar archive to a stream, which stays open. After a failure the archive has
   * no manifest, so a restore refuses it.
   */
  public static BackupManifest writeArchive(
      Path dataDir, Path queueFile, OutputStream out, LongConsumer onCopied) throws StoreException {
    return run(
        dataDir,
        queueFile,
        onCopied,
        "the backup",
        (backup, files) -> backup.copy(files, dataDir, TarBackup.writer(out)));
  }

  private static BackupManifest run(
      Path dataDir, Path queueFile, LongConsumer onCopied, String subject, Output output)
      throws StoreException {
    try (LockFile _ = lockUnlessRunning(dataDir)) {
      requireNode(dataDir, queueFile);
      SqliteLibrary.load(dataDir);
      LogBackup.requireRoom(queueFile);
      return output.write(
          new Backup(dataDir, queueFile, onCopied), BackupContents.list(dataDir, queueFile));
    } catch (AccessDeniedException e) {
      throw new StoreException(
          subject, "cannot be written", e, "run as a user who may read the node and write there");
    } catch (IOException e) {
      throw new StoreException(
          subject, "cannot be written", e, "free disk space, or choose another destination");
    } catch (SQLException e) {
      throw StoreException.unreadable(queueFile, e);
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
      return LockFile.take(dataDir.resolve(FileNames.LOCK), "data directory " + dataDir);
    } catch (StoreException running) {
      return null;
    }
  }

  private static void requireNode(Path dataDir, Path queueFile) throws StoreException {
    DataDirectory.requireRestored(dataDir);
    requireFile(queueFile);
    // A node with a certificate of its own company has neither file.
    if (Files.exists(dataDir.resolve("node.key")) || Files.exists(dataDir.resolve("node.crt"))) {
      requireFile(dataDir.resolve("node.key"));
      requireFile(dataDir.resolve("node.crt"));
    }
    if (Upgrade.isUnfinished(queueFile)) {
      throw new StoreException(
          "the node is migrating the transactions of an older version; its log says when that is"
              + " done: back it up then");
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
    List<Path> inTheWay = contents(folder);
    if (!inTheWay.isEmpty()) {
      String first = inTheWay.getFirst().getFileName() + " is in it";
      throw new StoreException(folder, "is not empty", first, "choose another, or move that away");
    }
  }

  /** Lists a folder without {@code lost+found}, which the root of a file system has. */
  static List<Path> contents(Path folder) throws IOException {
    return DiskFiles.list(folder, "(?s)(?!lost\\+found$).*");
  }

  private BackupManifest copy(Map<String, Path> files, Path scratchIn, BackupWriter.Target target)
      throws IOException, SQLException, StoreException {
    BackupWriter writer = new BackupWriter(target, onCopied);
    try (ScratchFolder scratch = ScratchFolder.in(scratchIn);
        LogBackup log = new LogBackup(queueFile, scratch, writer)) {
      for (Map.Entry<String, Path> file : files.entrySet()) {
        copyFile(file.getKey(), file.getValue(), scratch, writer);
      }
      log.copyOlder();
      log.hold();
      Path queue = snapshot(queueFile, scratch);
      log.hold();
      writer.add(FileNames.QUEUE, queue);
      long queued;
      long transactions = 0;
      Horizon.Marks marks = Horizon.Marks.NONE;
      try (Connection copy = Database.connect(queue, true)) {
        Database.requireIntact(copy, queueFile, "check the disk");
        queued = Sql.number(copy, "SELECT count(*) FROM transaction_queue");
        queued += SpillRange.readAll(copy).values().stream().mapToLong(SpillRange::count).sum();
        if (Upgrade.isOld(copy)) {
          transactions = Sql.number(copy, "SELECT count(*) FROM transactions");
        } else {
          marks = LogState.read(copy).marks();
          log.readPending(copy);
        }
      }
      transactions += log.copyRest(marks);
      return writer.finish(transactions, queued);
    }
  }

  private void copyFile(String name, Path file, ScratchFolder scratch, BackupWriter writer)
      throws IOException, StoreException {
    try {
      boolean isPeers = name.equals(FileNames.PEERS);
      Path source = file;
      try {
        source = isPeers || isDatabase(file) ? snapshot(file, scratch) : file;
      } catch (StoreException unreadable) {
        boolean isDamage = Database.isDamage(unreadable.getCause());
        if ((name.equals(EventFile.NAME) || name.equals(FileNames.TOPICS))
            && (isDamage || Database.code(unreadable.getCause()) == SQLiteErrorCode.SQLITE_IOERR)) {
          // The next start would replace it, and it must not cost the backup.
          return;
        }
        // A restore would refuse damaged peers.
        if (isPeers || !isDamage) {
          throw unreadable;
        }
      }
      if (BadBlocks.existIn(source, 0, Long.MAX_VALUE)) {
        throw new StoreException(
            file
                + " has blocks that the disk cannot read; check the disk, then stop the node and"
                + " run 'sorcha-peer check'");
      }
      writer.add(name, source);
    } catch (NoSuchFileException changed) {
      throw new StoreException(
          "%s in %s changed during the backup; back the node up again".formatted(name, dataDir),
          changed);
    }
  }

  private static boolean isDatabase(Path file) throws IOException {
    if (!file.toString().endsWith(".db")) {
      return false;
    }
    // Closing a database file would drop the locks of a node in this process, so one that is in
    // use is recognized by its journal.
    if (Files.exists(DiskFiles.beside(file, "-wal"))) {
      return true;
    }
    try (InputStream in = Files.newInputStream(file)) {
      return Arrays.equals(in.readNBytes(SQLITE_HEADER.length), SQLITE_HEADER);
    }
  }

  /** Returns a consistent copy of a database, which lasts until the scratch folder is reused. */
  private static Path snapshot(Path database, ScratchFolder scratch)
      throws StoreException, IOException {
    Path copy = DiskFiles.create(scratch.empty().resolve("snapshot.db"));
    try (Connection source = Database.connect(database, true)) {
      Sql.update(source, "VACUUM INTO ?", copy.toAbsolutePath().toString());
    } catch (SQLException e) {
      String remedy =
          Database.isDamage(e)
              ? "start the node again: it then saves all intact transactions"
              : "check the disk, and run as the node's user";
      throw new StoreException(database, "cannot be copied", e, remedy);
    }
    return copy;
  }
}
