package dev.sorcha.peer.node.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;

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
    try {
      requireWhole(backup, manifest);
      SqliteLibrary.load(dataDir);
      requireReadable(backup.resolve(SqliteStore.QUEUE_FILE), Schema.QUEUE);
      if (manifest.has(SqliteStore.PEERS_FILE)) {
        requireReadable(backup.resolve(SqliteStore.PEERS_FILE), Schema.PEERS);
      }
      Backup.requireEmpty(dataDir);
      if (Files.exists(queueFile)) {
        throw new StoreException(queueFile + " already exists; move it away");
      }
      DataDirectory.create(dataDir, "data directory " + dataDir);
      LocalDisk.require(dataDir, "data directory " + dataDir);
      // Prevents a node from starting here until the end.
      Files.createFile(dataDir.resolve(UNFINISHED));
      DataDirectory.forceToDisk(dataDir);
      for (BackupManifest.Entry entry : manifest.files()) {
        copy(
            backup.resolve(entry.name()),
            BackupManifest.besideQueue(entry.name(), queueFile)
                .orElse(dataDir.resolve(entry.name())));
      }
      leaveGap(queueFile);
      DataDirectory.forceToDisk(DataDirectory.folderOf(queueFile));
      DataDirectory.forceToDisk(dataDir);
      Files.delete(dataDir.resolve(UNFINISHED));
      DataDirectory.forceToDisk(dataDir);
      return manifest;
    } catch (IOException e) {
      throw new StoreException(
          "the backup " + backup + " cannot be restored (" + e + "); check both disks", e);
    }
  }

  private static void requireWhole(Path backup, BackupManifest manifest)
      throws StoreException, IOException {
    for (BackupManifest.Entry entry : manifest.files()) {
      Path file = backup.resolve(entry.name());
      if (!Files.isRegularFile(file)) {
        throw new StoreException(file + " is missing; take another backup");
      }
      if (!BackupManifest.Entry.of(entry.name(), file).equals(entry)) {
        throw new StoreException(
            file + " is damaged: its hash differs from the manifest; take another backup");
      }
    }
  }

  private static void requireReadable(Path database, Schema schema) throws StoreException {
    try (Connection frozen = Database.readOnly(database)) {
      schema.check(frozen, database.toString());
      String verdict = Database.quickCheck(frozen);
      if (!verdict.equals("ok")) {
        throw new StoreException(database + " is damaged (" + verdict + "); take another backup");
      }
    } catch (SQLException e) {
      throw new StoreException(
          database + " cannot be read (" + e.getMessage() + "); take another backup", e);
    }
  }

  private static void copy(Path from, Path to) throws StoreException, IOException {
    Path folder = DataDirectory.folderOf(to);
    DataDirectory.create(folder, "folder " + folder);
    DiskFiles.copy(from, to);
    DataDirectory.forceToDisk(folder);
  }

  private static void leaveGap(Path queueFile) throws StoreException {
    try (Connection queue =
            DriverManager.getConnection("jdbc:sqlite:" + queueFile.toAbsolutePath());
        Statement statement = queue.createStatement()) {
      if (Upgrade.isOld(queue)) {
        statement.execute(
            "INSERT INTO sqlite_sequence (name, seq) SELECT 'transactions', 0"
                + " WHERE NOT EXISTS (SELECT 1 FROM sqlite_sequence WHERE name = 'transactions')");
        statement.execute(
            "UPDATE sqlite_sequence SET seq = seq + " + GAP + " WHERE name = 'transactions'");
      } else {
        statement.execute("UPDATE retention SET given_through = given_through + " + GAP);
      }
    } catch (SQLException e) {
      throw new StoreException(
          queueFile + " cannot be written (" + e.getMessage() + "); check the disk", e);
    }
  }
}
