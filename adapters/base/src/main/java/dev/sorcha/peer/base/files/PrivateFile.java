package dev.sorcha.peer.base.files;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Objects;
import java.util.Set;

/** Files that only their owner may read (threat L4). */
public final class PrivateFile {

  private PrivateFile() {}

  /**
   * Writes a draft beside the file, forces it to disk and renames it: a crash never leaves half a
   * secret.
   */
  public static void write(Path file, String text) throws IOException {
    write(file, text.getBytes(StandardCharsets.UTF_8));
  }

  /** Writes bytes in the same way as text. */
  public static void write(Path file, byte[] content) throws IOException {
    Path draft = file.resolveSibling(file.getFileName() + ".new");
    Path folder = Objects.requireNonNull(file.toAbsolutePath().getParent());
    Files.deleteIfExists(draft);
    if (hasModes(folder)) {
      Files.createFile(
          draft,
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    }
    try (FileChannel channel =
        FileChannel.open(draft, StandardOpenOption.WRITE, StandardOpenOption.CREATE)) {
      ByteBuffer bytes = ByteBuffer.wrap(content);
      while (bytes.hasRemaining()) {
        channel.write(bytes);
      }
      channel.force(true);
    }
    Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    forceNames(folder);
  }

  /** Creates a folder and its missing parents, so that a power cut cannot take the files in it. */
  public static Path createFolder(Path folder) throws IOException {
    Path parent = folder.toAbsolutePath().getParent();
    if (parent != null && !Files.isDirectory(folder)) {
      createFolder(parent);
      Files.createDirectories(folder);
      forceNames(parent);
    }
    return folder;
  }

  /** Deletes a file if it exists, so that a power cut cannot bring it back. */
  public static void delete(Path file) throws IOException {
    if (Files.deleteIfExists(file)) {
      forceNames(Objects.requireNonNull(file.toAbsolutePath().getParent()));
    }
  }

  private static void forceNames(Path folder) throws IOException {
    try (FileChannel names = FileChannel.open(folder)) {
      names.force(true);
    }
  }

  /**
   * Refuses a secret that is not private.
   *
   * @param what the subject of the message, such as {@code api token}
   * @throws IOException if other users may read the file; the message has the remedy
   */
  public static void require(String what, Path file) throws IOException {
    if (isShared(file)) {
      throw new IOException(
          what + ": others may read " + file + " (expected: mode 0600; run chmod 600 on it)");
    }
  }

  private static boolean isShared(Path file) throws IOException {
    if (!hasModes(file)) {
      return false;
    }
    Set<PosixFilePermission> others = Files.getPosixFilePermissions(file);
    others.remove(PosixFilePermission.OWNER_READ);
    others.remove(PosixFilePermission.OWNER_WRITE);
    return !others.isEmpty();
  }

  private static boolean hasModes(Path path) {
    return path.getFileSystem().supportedFileAttributeViews().contains("posix");
  }
}
