package dev.sorcha.peer.store.disk;

import dev.sorcha.peer.store.StoreException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Complete and durable operations on files. New files and folders are private to their owner. */
public final class DiskFiles {

  /**
   * The maximum number of bytes per write: the JDK keeps a native buffer of that size for the
   * thread.
   */
  private static final int MAX_WRITTEN = 1 << 18;

  private DiskFiles() {}

  /** The path of a file with a suffix behind its name. */
  public static Path beside(Path file, String suffix) {
    return file.resolveSibling(file.getFileName() + suffix);
  }

  public static Path folderOf(Path file) {
    Path absolute = file.toAbsolutePath().normalize();
    return Objects.requireNonNullElse(absolute.getParent(), absolute);
  }

  /** The path itself, or the nearest folder above it that exists. */
  static Path existing(Path path) {
    Path existing = path.toAbsolutePath();
    while (existing.getParent() != null && Files.notExists(existing)) {
      existing = existing.getParent();
    }
    return existing;
  }

  /** The files of a folder whose names match an expression, sorted; none without the folder. */
  public static List<Path> list(Path folder, String names) throws IOException {
    Pattern name = Pattern.compile(names);
    try (Stream<Path> files = Files.notExists(folder) ? Stream.empty() : Files.list(folder)) {
      return files
          .filter(it -> name.matcher(it.getFileName().toString()).matches())
          .sorted()
          .toList();
    }
  }

  /** Fills a cleared buffer, unless the file ends first. */
  public static void read(FileChannel file, ByteBuffer bytes, long at) throws IOException {
    while (bytes.hasRemaining() && file.read(bytes, at + bytes.position()) >= 0) {
      // A read may return fewer bytes than the file has.
    }
  }

  /** Reads some bytes. A short file leaves zeros, which no checksum accepts. */
  public static ByteBuffer read(FileChannel file, long at, int length) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(length);
    read(file, bytes, at);
    return bytes.rewind();
  }

  /** Writes the remaining bytes; returns the offset behind them. */
  public static long write(FileChannel file, ByteBuffer bytes, long at) throws IOException {
    int begin = bytes.position();
    for (int end = bytes.limit(); bytes.position() < end; ) {
      file.write(
          bytes.limit(Math.min(end, bytes.position() + MAX_WRITTEN)),
          at + bytes.position() - begin);
    }
    return at + bytes.position() - begin;
  }

  /** Writes and clears a buffer that is being filled; returns the offset behind its bytes. */
  public static long drain(FileChannel file, ByteBuffer buffer, long at) throws IOException {
    long end = write(file, buffer.flip(), at);
    buffer.clear();
    return end;
  }

  public static Path create(Path file) throws IOException {
    return Files.createFile(file, ownerOnly("rw-------", folderOf(file)));
  }

  /** Opens a file for writing, and creates it and its folder if they are missing. */
  public static FileChannel openOrCreate(Path file) throws IOException {
    try {
      return FileChannel.open(file, StandardOpenOption.WRITE);
    } catch (NoSuchFileException missing) {
      ensureFolder(folderOf(file));
      return FileChannel.open(create(file), StandardOpenOption.WRITE);
    }
  }

  /**
   * Creates a missing folder, but not its parent: a data folder that has vanished must stay away.
   */
  public static void ensureFolder(Path folder) throws IOException {
    if (!Files.isDirectory(folder)) {
      Files.createDirectory(folder, ownerOnly("rwx------", folderOf(folder)));
      force(folderOf(folder));
    }
  }

  /**
   * Creates a folder and its missing parents so that they survive a power cut right afterwards.
   *
   * @param kind the kind of folder in messages
   */
  public static void createFolder(String kind, Path folder) throws StoreException {
    String name = kind + " " + folder;
    try {
      Path existing = existing(folder);
      Files.createDirectories(folder, ownerOnly("rwx------", existing));
      for (Path made = folder.toAbsolutePath();
          !made.equals(existing) && made.getParent() != null;
          made = made.getParent()) {
        force(made.getParent());
      }
    } catch (FileAlreadyExistsException e) {
      throw new StoreException(
          name, "is not a folder", e.getFile() + " is a file", "move that away, or choose another");
    } catch (IOException e) {
      throw new StoreException(name, "cannot be made", e, "make it, or choose another");
    }
  }

  /** The permissions for a new file or folder, on file systems that support them. */
  private static FileAttribute<?>[] ownerOnly(String rights, Path near) {
    Set<PosixFilePermission> permissions = PosixFilePermissions.fromString(rights);
    return near.getFileSystem().supportedFileAttributeViews().contains("posix")
        ? new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(permissions)}
        : new FileAttribute<?>[0];
  }

  /** Renames a flushed file; the new name survives a power cut. */
  public static void rename(Path from, Path to) throws IOException {
    Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
    force(folderOf(to));
  }

  /** Flushes a file, or the names in a folder. */
  public static void force(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path)) {
      channel.force(true);
    }
  }

  /** Closes a file or a connection that may be broken. */
  public static void close(@Nullable AutoCloseable file) {
    try {
      if (file != null) {
        file.close();
      }
    } catch (Exception broken) {
      // No promise depends on a close: a flush came before each answer.
    }
  }

  /** Deletes a file, or a folder with its contents, if it exists. Links are not followed. */
  public static void deleteTree(Path root) throws IOException {
    if (!Files.exists(root, LinkOption.NOFOLLOW_LINKS)) {
      return;
    }
    try (Stream<Path> all = Files.walk(root)) {
      for (Path each : all.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(each);
      }
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }
}
