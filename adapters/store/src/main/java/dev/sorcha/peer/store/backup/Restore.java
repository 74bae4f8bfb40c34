package dev.sorcha.peer.store.backup;

import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.disk.DiskFiles;
import dev.sorcha.peer.store.disk.FileNames;
import dev.sorcha.peer.store.disk.SqliteLibrary;
import dev.sorcha.peer.store.location.DatabaseLocation;
import dev.sorcha.peer.store.sequence.RestoredHistory;
import dev.sorcha.peer.store.sql.Database;
import dev.sorcha.peer.store.sql.Schema;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongConsumer;

/**
 * Creates a node's folder from a backup. Files are checked against the manifest while they are
 * written, and a restore that fails removes them again. If the process is killed instead, a node
 * does not start in the folder.
 *
 * <p>{@link RestoredHistory} chooses where the sequences continue.
 */
public final class Restore {

  private static final String REMEDY = "take another backup";

  /** The name of the backup in messages. */
  private final String backup;

  private final Path dataDir;
  private final Path queueFile;
  private final InstantSource clock;
  private final LongConsumer onCopied;
  private final Map<String, BackupManifest.Entry> written = new LinkedHashMap<>();

  /** Writes all files of a backup, and returns its manifest. */
  @FunctionalInterface
  private interface Unpacking {
    BackupManifest run() throws IOException, StoreException;
  }

  private Restore(
      String backup, Path dataDir, Path queueFile, InstantSource clock, LongConsumer onCopied) {
    this.onCopied = onCopied;
    this.clock = clock;
    this.backup = backup;
    this.dataDir = dataDir;
    this.queueFile = queueFile;
  }

  /**
   * Restores a backup, and passes the size of each copied piece to {@code onCopied}.
   *
   * @param backup a folder, or a file with a tar archive
   * @param dataDir the new folder; it must not exist, or be empty
   * @param queueFile the new database of transactions; it must not exist
   * @throws StoreException if the backup is damaged, unfinished or from a newer program, or if a
   *     file is in the way
   */
  public static BackupManifest into(
      Path backup, Path dataDir, Path queueFile, LongConsumer onCopied) throws StoreException {
    if (Files.exists(backup) && !Files.isDirectory(backup)) {
      try (InputStream archive = Files.newInputStream(backup)) {
        return fromArchive(archive, backup.toString(), dataDir, queueFile, onCopied);
      } catch (IOException e) {
        throw new StoreException(backup, "cannot be read", e, "check its permissions and the disk");
      }
    }
    return fromFolder(backup, dataDir, queueFile, InstantSource.system(), onCopied);
  }

  /** Restores a backup that is a folder. The clock decides where sequences continue. */
  public static BackupManifest fromFolder(
      Path backup, Path dataDir, Path queueFile, InstantSource clock, LongConsumer onCopied)
      throws StoreException {
    BackupManifest manifest = BackupManifest.read(backup);
    Restore restore = new Restore(backup.toString(), dataDir, queueFile, clock, onCopied);
    return restore.run(() -> restore.copyFolder(backup, manifest));
  }

  /**
   * Restores a backup from a tar archive, which may be compressed with gzip.
   *
   * @param name the name of the stream in messages
   * @param onCopied takes the size of each copied piece
   */
  public static BackupManifest fromArchive(
      InputStream archive, String name, Path dataDir, Path queueFile, LongConsumer onCopied)
      throws StoreException {
    Restore restore = new Restore(name, dataDir, queueFile, InstantSource.system(), onCopied);
    return restore.run(() -> restore.unpack(archive));
  }

  /**
   * Unpacks an archive into an empty folder as it is, without comparing hashes.
   *
   * @throws DamagedArchiveException if the archive is cut off, malformed or has unlisted files
   */
  public static void extract(Path archive, Path folder, LongConsumer onCopied)
      throws IOException, StoreException {
    Restore restore =
        new Restore(
            archive.toString(),
            folder,
            folder.resolve(FileNames.QUEUE),
            InstantSource.system(),
            onCopied);
    try (InputStream in = Files.newInputStream(archive)) {
      BackupManifest manifest = restore.unpack(in);
      manifest.files().forEach(entry -> restore.written.remove(entry.name()));
      if (!restore.written.isEmpty()) {
        String name = restore.written.keySet().iterator().next();
        throw new DamagedArchiveException(name + " is not in the manifest");
      }
      Files.write(folder.resolve(BackupManifest.FILE), manifest.toJson());
    }
  }

  private BackupManifest run(Unpacking unpacking) throws StoreException {
    SqliteLibrary.load(dataDir);
    try (RestoreTarget target = RestoreTarget.claim(dataDir, queueFile)) {
      BackupManifest manifest = unpacking.run();
      requireSame(manifest);
      requireUsable(FileNames.QUEUE, Schema.QUEUE);
      requireUsable(FileNames.PEERS, Schema.PEERS);
      RestoredHistory.begin(dataDir, queueFile, clock.instant(), new SecureRandom());
      DatabaseLocation.recordRestored(dataDir, queueFile);
      target.commit();
      return manifest;
    } catch (DamagedArchiveException e) {
      throw new StoreException(
          backup,
          "is cut off, damaged or not a backup",
          String.valueOf(e.getMessage()),
          "copy it again, or " + REMEDY);
    } catch (IOException | SQLException | InvalidPathException e) {
      throw new StoreException(
          "the backup " + backup,
          "cannot be restored",
          e,
          "check both disks and this user's permissions");
    }
  }

  private BackupManifest copyFolder(Path folder, BackupManifest manifest)
      throws IOException, StoreException {
    for (BackupManifest.Entry entry : manifest.files()) {
      Path file = folder.resolve(entry.name());
      if (Files.isRegularFile(file)) {
        try (InputStream in = Files.newInputStream(file)) {
          write(entry.name(), Files.size(file), in);
        }
      }
    }
    return manifest;
  }

  private BackupManifest unpack(InputStream archive) throws IOException, StoreException {
    TarBackup.Reader tar = new TarBackup.Reader(archive, backup);
    Optional<BackupManifest> manifest = Optional.empty();
    Optional<TarBackup.Member> next = tar.next();
    String enclosing = tar.enclosingFolder();
    for (; next.isPresent(); next = tar.next()) {
      if (!next.get().name().startsWith(enclosing)) {
        moveWrittenInto(enclosing);
        enclosing = "";
      }
      String name = next.get().name().substring(enclosing.length());
      if (name.equals(BackupManifest.FILE) && manifest.isEmpty()) {
        manifest = Optional.of(BackupManifest.read(tar, subject(BackupManifest.FILE)));
      } else {
        write(name, next.get().bytes(), tar);
      }
    }
    return manifest.orElseThrow(
        () -> new DamagedArchiveException("it ends without " + BackupManifest.FILE));
  }

  /**
   * Corrects a guess: the first folder of the archive does not enclose the backup, but is one of
   * the node's folders. A stream tells them apart only by a later entry outside that folder.
   */
  private void moveWrittenInto(String folder) throws IOException, StoreException {
    List<BackupManifest.Entry> entries = List.copyOf(written.values());
    written.clear();
    for (BackupManifest.Entry entry : entries) {
      String name = folder + entry.name();
      requireRestorable(name);
      written.put(name, new BackupManifest.Entry(name, entry.bytes(), entry.sha256()));
    }
    if (entries.isEmpty()) {
      return;
    }
    Path draft = dataDir.resolve("folder.new");
    DiskFiles.ensureFolder(draft);
    for (String top : entries.stream().map(it -> it.name().split("/", 2)[0]).distinct().toList()) {
      Files.move(BackupNames.pathOf(top, dataDir, queueFile), draft.resolve(top));
    }
    DiskFiles.force(draft);
    DiskFiles.createFolder("folder", DiskFiles.folderOf(dataDir.resolve(folder)));
    DiskFiles.rename(draft, dataDir.resolve(folder));
  }

  private void requireRestorable(String name) throws StoreException {
    if (!BackupNames.isRestorable(name)) {
      throw new StoreException(subject(name) + " is a file that no node has; " + REMEDY);
    }
  }

  private void write(String name, long bytes, InputStream in) throws IOException, StoreException {
    requireRestorable(name);
    if (written.containsKey(name)) {
      throw new StoreException(subject(name) + " is there twice; " + REMEDY);
    }
    BackupManifest.requireRoomFor(written.size() + 1);
    Path file = BackupNames.pathOf(name, dataDir, queueFile);
    Path folder = DiskFiles.folderOf(file);
    DiskFiles.createFolder("folder", folder);
    long free = Files.getFileStore(folder).getUsableSpace();
    if (bytes > free) {
      throw new StoreException(
          "%s has %d bytes, but only %d are free in %s; free disk space, or choose another folder"
              .formatted(subject(name), bytes, free, folder));
    }
    try (OutputStream out =
        Files.newOutputStream(DiskFiles.create(file), StandardOpenOption.WRITE)) {
      written.put(name, BackupManifest.Entry.copy(name, in, bytes, out, onCopied));
    }
    DiskFiles.force(file);
    DiskFiles.force(folder);
  }

  private String subject(String name) {
    return BackupNames.printable(name) + " in " + backup;
  }

  private void requireSame(BackupManifest manifest) throws StoreException {
    Map<String, BackupManifest.Entry> unlisted = new LinkedHashMap<>(written);
    for (BackupManifest.Entry expected : manifest.files()) {
      BackupManifest.Entry found = unlisted.remove(expected.name());
      if (found == null) {
        throw new StoreException(subject(expected.name()) + " is missing; " + REMEDY);
      }
      if (!found.equals(expected)) {
        throw new StoreException(
            subject(expected.name())
                + " is damaged: its hash differs from the manifest; "
                + REMEDY);
      }
    }
    if (!unlisted.isEmpty()) {
      String name = unlisted.keySet().iterator().next();
      throw new StoreException(subject(name) + " is not in the manifest; " + REMEDY);
    }
  }

  private void requireUsable(String name, Schema schema) throws StoreException {
    if (!written.containsKey(name)) {
      return;
    }
    Path shown = Path.of(backup, name);
    try (Connection database =
        Database.connect(BackupNames.pathOf(name, dataDir, queueFile), true)) {
      schema.check(database, shown);
      Database.requireIntact(database, shown, REMEDY);
    } catch (SQLException e) {
      throw new StoreException(subject(name), "cannot be read", e, REMEDY);
    }
  }
}
