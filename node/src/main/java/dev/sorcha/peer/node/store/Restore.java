package dev.sorcha.peer.node.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;

/**
 * Creates a node's folder from a backup. Everything is checked before the first write, and a node
 * does not start in a folder whose restore was interrupted.
 *
 * <p>Sequences continue after a gap of {@value #GAP}. The node may have assigned sequences after
 * the backup; an application that saw one of them would otherwise skip a new transaction.
 */
public final class Restore {

  /** A file that exists until the restore is complete. */
  static final String UNFINISHED = "restore.unfinished";

  /** Three years at 10,000 transactions a second; 2^53 has room for 9,000 restores. */
  static final long GAP = 1_000_000_000_000L;

  private Restore() {}

  /**
   * Restores a backup.
   *
   * @param dataDir the new folder; it must not exist, or be empty
   * @param queueFile the new database of transactions; it must not exist
   * @throws StoreException if the backup is damaged, unfinished or from a newer program, or if a
   *     file is in the way
   */
  public static BackupManifest into(Path backup, Path dataDir, Path queueFile)
      throws StoreException {
    BackupManifest manifest = BackupManifest.read(backup);
    SqliteLibrary.load(dataDir);
    try {
      for (BackupManifest.Entry entry : manifest.files()) {
        requireWhole(backup.resolve(entry.name()), entry);
      }
      Backup.requireEmpty(dataDir);
      if (Files.exists(queueFile)) {
        throw new StoreException(queueFile + " already exists; move it away");
      }
      LocalDisk.create("data directory", dataDir);
      // Prevents a node from starting here until the end.
      Files.createFile(dataDir.resolve(UNFINISHED));
      DiskFiles.force(dataDir);
      for (BackupManifest.Entry entry : manifest.files()) {
        Path to = BackupManifest.placeOf(entry.name(), dataDir, queueFile);
        DiskFiles.createFolder("folder", DiskFiles.folderOf(to));
        DiskFiles.copy(backup.resolve(entry.name()), to);
        DiskFiles.force(DiskFiles.folderOf(to));
      }
      try (Connection queue = Database.connect(queueFile, false)) {
        Sql.commit(queue, true, Restore::leaveGap);
      }
      DiskFiles.force(DiskFiles.folderOf(queueFile));
      Files.delete(dataDir.resolve(UNFINISHED));
      DiskFiles.force(dataDir);
      return manifest;
    } catch (IOException | SQLException e) {
      throw new StoreException("the backup " + backup, "cannot be restored", e, "check both disks");
    }
  }

  private static void requireWhole(Path file, BackupManifest.Entry entry)
      throws StoreException, IOException {
    if (!Files.isRegularFile(file)) {
      throw new StoreException(file + " is missing; take another backup");
    }
    if (!BackupManifest.Entry.of(entry.name(), file).equals(entry)) {
      throw new StoreException(
          file + " is damaged: its hash differs from the manifest; take another backup");
    }
    boolean isQueue = entry.name().equals(SqliteStore.QUEUE_FILE);
    if (isQueue || entry.name().equals(SqliteStore.PEERS_FILE)) {
      try (Connection frozen = Database.connect(file, true)) {
        (isQueue ? Schema.QUEUE : Schema.PEERS).check(frozen, file);
        Database.requireIntact(frozen, file, "take another backup");
      } catch (SQLException e) {
        throw new StoreException(file, "cannot be read", e, "take another backup");
      }
    }
  }

  private static void leaveGap(Connection queue) throws SQLException {
    if (Upgrade.isOld(queue)) {
      Sql.execute(
          queue,
          "INSERT INTO sqlite_sequence (name, seq) SELECT 'transactions', 0"
              + " WHERE NOT EXISTS (SELECT 1 FROM sqlite_sequence WHERE name = 'transactions')");
      Sql.update(
          queue, "UPDATE sqlite_sequence SET seq = seq + ? WHERE name = 'transactions'", GAP);
    } else {
      Sql.update(queue, "UPDATE retention SET given_through = given_through + ?", GAP);
    }
  }
}
