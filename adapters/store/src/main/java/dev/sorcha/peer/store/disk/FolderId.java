package dev.sorcha.peer.store.disk;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;

/**
 * A file that contains its own inode number and time of creation, and so shows whether its data
 * folder is a copy. A rename keeps both. So does a snapshot of a block device, which only a peer
 * can reveal.
 *
 * <p>The node replaces the file when it starts and stops. An older copy therefore differs even if
 * it is written over the existing files.
 */
public final class FolderId {

  /** The file's name in the data folder. */
  public static final String FILE = "folder.id";

  private static final int MAX_BYTES = 128;

  private FolderId() {}

  /** Whether the folder was copied since {@link #renew}. One without the file is no known copy. */
  public static boolean isCopy(Path dataDir) {
    Path file = dataDir.resolve(FILE);
    try (InputStream in = Files.newInputStream(file)) {
      String stored = new String(in.readNBytes(MAX_BYTES), StandardCharsets.US_ASCII);
      return !stored.equals(identityOf(file));
    } catch (NoSuchFileException missing) {
      return false;
    } catch (IOException unreadable) {
      return true;
    }
  }

  /** Declares the folder an original. */
  public static void renew(Path dataDir) throws IOException {
    Path draft = dataDir.resolve(FILE + ".new");
    Files.deleteIfExists(draft);
    FileTime created = creationTimeOf(DiskFiles.create(draft));
    Files.writeString(draft, identityOf(draft), StandardCharsets.US_ASCII);
    // A file system without times of creation reports that of the last change instead.
    Files.setLastModifiedTime(draft, created);
    DiskFiles.force(draft);
    DiskFiles.rename(draft, dataDir.resolve(FILE));
  }

  /** Inode numbers alone are reused at once, and device numbers can change with a reboot. */
  private static String identityOf(Path file) throws IOException {
    boolean hasInodes = file.getFileSystem().supportedFileAttributeViews().contains("unix");
    return (hasInodes ? Files.getAttribute(file, "unix:ino") : 0)
        + " "
        + creationTimeOf(file)
        + "\n";
  }

  private static FileTime creationTimeOf(Path file) throws IOException {
    return Files.readAttributes(file, BasicFileAttributes.class).creationTime();
  }
}
