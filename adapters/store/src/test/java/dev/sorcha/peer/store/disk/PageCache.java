package dev.sorcha.peer.store.disk;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The changes on a {@link FaultyDisk} that no fsync has covered yet. An fsync of a file covers its
 * content, and one of a folder covers the names in it. A power cut undoes the latest of the other
 * changes, separately for each file and folder.
 */
public final class PageCache {

  /** The kinds of change. */
  public enum Kind {
    WRITE,
    COMMIT,
    CREATION,
    RENAME,
    DELETION
  }

  /** A change that a power cut has undone. */
  public record Loss(Kind kind, Path path) {}

  private interface Undo {
    void run() throws IOException;
  }

  private record Change(Kind kind, Path path, Undo undo) {}

  /** A file under its present name, or a folder. The changes of a folder concern its names. */
  static final class Inode {
    private Path path;
    private final List<Change> changes = new ArrayList<>();

    private Inode(Path path) {
      this.path = path;
    }
  }

  private final Map<Path, Inode> inodes = new HashMap<>();
  private @Nullable Kind neverFlushed;
  private boolean isPaused;
  private Consumer<Path> beforeRenameIsFlushed = _ -> {};

  /** Reports the new name of a file at the beginning of the fsync that follows its rename. */
  public synchronized void beforeRenameIsFlushed(Consumer<Path> listener) {
    beforeRenameIsFlushed = listener;
  }

  /** Plants a bug: an fsync is left out if the last change before it is of this kind. */
  public synchronized void skipFlushAfter(Kind change) {
    neverFlushed = change;
  }

  /** While paused, it ignores all changes and fsyncs, because the caller will discard them. */
  public synchronized void setPaused(boolean isPaused) {
    this.isPaused = isPaused;
  }

  synchronized Inode inodeOf(Path path) {
    return inodes.computeIfAbsent(path, Inode::new);
  }

  private void add(Inode inode, Kind kind, Path path, Undo undo) {
    if (!isPaused) {
      inode.changes.add(new Change(kind, path, undo));
    }
  }

  /** Must precede a change of the bytes between two offsets, in a file of this size. */
  synchronized void beforeWrite(Inode file, long size, long from, long to) throws IOException {
    if (isPaused || inodes.get(file.path) != file) {
      return;
    }
    byte[] old = new byte[Math.toIntExact(Math.max(0, Math.min(size, to) - from))];
    if (old.length > 0 && Files.exists(file.path)) {
      try (var in = new RandomAccessFile(file.path.toFile(), "r")) {
        in.seek(from);
        var _ = in.read(old);
      }
    }
    add(file, Kind.WRITE, file.path, () -> revert(file.path, size, from, old));
  }

  /** SQLite has written the last frame of a commit at this offset of its write-ahead log. */
  synchronized void onCommit(Path wal, long offset) {
    add(inodeOf(wal), Kind.COMMIT, wal, () -> revert(wal, offset, offset, new byte[0]));
  }

  private static void revert(Path file, long size, long from, byte[] old) throws IOException {
    if (Files.exists(file)) {
      try (var out = new RandomAccessFile(file.toFile(), "rw")) {
        out.setLength(size);
        out.seek(from);
        out.write(old);
      }
    }
  }

  synchronized void onCreated(Path path) {
    if (!isPaused) {
      inodes.remove(path);
      add(folderOf(path), Kind.CREATION, path, () -> DiskFiles.deleteTree(path));
    }
  }

  /** An operation on the real file system. */
  interface Operation {
    void run() throws IOException;
  }

  synchronized void delete(Path path, Operation deletion) throws IOException {
    Undo putBack = keep(path);
    deletion.run();
    if (!isPaused) {
      inodes.remove(path);
      add(folderOf(path), Kind.DELETION, path, putBack);
    }
  }

  /** A rename is atomic, and the fsync of the folder with the new name covers it. */
  synchronized void rename(Path from, Path to, Operation rename) throws IOException {
    Undo putBack = keep(to);
    rename.run();
    if (isPaused) {
      return;
    }
    Inode moved = inodeOf(from);
    inodes.remove(from);
    moved.path = to;
    inodes.put(to, moved);
    add(
        folderOf(to),
        Kind.RENAME,
        to,
        () -> {
          if (Files.exists(to) && Files.isDirectory(DiskFiles.folderOf(from))) {
            Files.move(to, from, StandardCopyOption.REPLACE_EXISTING);
          }
          putBack.run();
        });
  }

  /** Returns a step that puts the present file or empty folder back, if there is one. */
  private static Undo keep(Path path) throws IOException {
    boolean isFolder = Files.isDirectory(path);
    byte @Nullable [] content = Files.isRegularFile(path) ? Files.readAllBytes(path) : null;
    return () -> {
      if (isFolder) {
        Files.createDirectories(path);
      } else if (content != null && Files.isDirectory(DiskFiles.folderOf(path))) {
        Files.deleteIfExists(path);
        Files.write(DiskFiles.create(path), content);
      }
    };
  }

  private Inode folderOf(Path path) {
    return inodeOf(DiskFiles.folderOf(path));
  }

  synchronized void onFlush(Inode inode) {
    List<Change> changes = inode.changes;
    if (!changes.isEmpty() && changes.getLast().kind() == Kind.RENAME) {
      beforeRenameIsFlushed.accept(changes.getLast().path());
    }
    if (!isPaused && !changes.isEmpty() && changes.getLast().kind() != neverFlushed) {
      changes.clear();
    }
  }

  /** Counts the changes of one file or folder as flushed. */
  public synchronized void flush(Path file) {
    inodeOf(file).changes.clear();
  }

  /** Counts all changes as flushed. */
  public synchronized void flushAll() {
    inodes.values().forEach(it -> it.changes.clear());
  }

  /**
   * Undoes unflushed changes. No file may be open.
   *
   * @param survivors says how many of the changes of one file or folder stay
   */
  public synchronized List<Loss> cutPower(IntUnaryOperator survivors) throws IOException {
    List<Inode> changed =
        new TreeMap<>(inodes).values().stream().filter(it -> !it.changes.isEmpty()).toList();
    List<Loss> losses = new ArrayList<>();
    // Contents come first, while the files still have their present names.
    for (boolean isFolder : List.of(false, true)) {
      for (Inode inode : changed) {
        List<Change> changes = inode.changes;
        if (isFolder != List.of(Kind.WRITE, Kind.COMMIT).contains(changes.getFirst().kind())) {
          int kept = survivors.applyAsInt(changes.size());
          for (Change lost : changes.subList(kept, changes.size()).reversed()) {
            lost.undo().run();
            losses.add(new Loss(lost.kind(), lost.path()));
          }
        }
      }
    }
    inodes.clear();
    return losses;
  }
}
