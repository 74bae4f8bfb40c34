package dev.sorcha.peer.store.disk;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_INT_UNALIGNED;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import dev.sorcha.peer.store.StoreException;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.LoggerFactory;
import org.sqlite.SQLiteConfig;
import org.sqlite.SQLiteConnection;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.core.NativeDB;

/**
 * Tells a {@link PageCache} of the commits and fsyncs in the write-ahead logs of a folder. SQLite
 * does not use Java's file systems, so this class wraps three functions of its own file layer, the
 * VFS. SQLite writes a main file only in a checkpoint, which flushes it before it returns.
 */
@SuppressWarnings("restricted")
public final class SqliteFlushes implements AutoCloseable {

  // The offsets in sqlite3_vfs and sqlite3_io_methods, which are part of SQLite's stable interface.
  private static final long X_OPEN = 40;
  private static final long X_WRITE = 24;
  private static final long X_SYNC = 40;
  private static final long METHODS_BYTES = 152;

  private static final int SQLITE_OPEN_WAL = 0x80000;
  private static final int FRAME_HEADER_BYTES = 24;

  private static final FunctionDescriptor OPEN =
      FunctionDescriptor.of(JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_INT, JAVA_LONG);
  private static final FunctionDescriptor WRITE =
      FunctionDescriptor.of(JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_INT, JAVA_LONG);
  private static final FunctionDescriptor SYNC =
      FunctionDescriptor.of(JAVA_INT, JAVA_LONG, JAVA_INT);

  private static final Linker LINKER = Linker.nativeLinker();
  private static final MethodHandle CALL_OPEN = LINKER.downcallHandle(OPEN);
  private static final MethodHandle CALL_WRITE = LINKER.downcallHandle(WRITE);
  private static final MethodHandle CALL_SYNC = LINKER.downcallHandle(SYNC);
  private static final MemorySegment MEMORY = MemorySegment.NULL.reinterpret(Long.MAX_VALUE);

  /** The watchers by the real paths of their folders. */
  private static final Map<Path, SqliteFlushes> WATCHERS = new ConcurrentHashMap<>();

  /** The watched logs by the addresses of their sqlite3_file. */
  private static final Map<Long, Wal> WALS = new ConcurrentHashMap<>();

  private static volatile MemorySegment realOpen = MemorySegment.NULL;
  private static volatile MemorySegment realMethods = MemorySegment.NULL;
  private static volatile MemorySegment watchingMethods = MemorySegment.NULL;

  private final Path folder;
  private final PageCache cache;

  private static final class Wal {
    final SqliteFlushes watcher;
    final Path file;
    boolean wasFlushed;

    Wal(SqliteFlushes watcher, Path file) {
      this.watcher = watcher;
      this.file = file;
    }
  }

  /** Watches the databases that are opened in this folder until {@link #close}. */
  public SqliteFlushes(Path folder, PageCache cache) throws StoreException {
    this.folder = folder;
    this.cache = cache;
    SqliteLibrary.load(folder);
    try {
      install();
      WATCHERS.put(folder.toRealPath(), this);
    } catch (IOException | SQLException | ReflectiveOperationException e) {
      throw new IllegalStateException("cannot watch SQLite in " + folder, e);
    }
  }

  private static synchronized void install() throws SQLException, ReflectiveOperationException {
    if (realOpen.address() != 0) {
      return;
    }
    // The driver exports no sqlite3_vfs_find, but a connection begins with the address of its VFS.
    try (var any = (SQLiteConnection) new SQLiteConfig().createConnection("jdbc:sqlite:")) {
      Field pointer = NativeDB.class.getDeclaredField("pointer");
      pointer.setAccessible(true);
      long vfs = MEMORY.get(JAVA_LONG, pointer.getLong(any.getDatabase()));
      realOpen = MEMORY.get(ADDRESS, vfs + X_OPEN);
      MEMORY.set(ADDRESS, vfs + X_OPEN, callback("open", OPEN));
    }
  }

  private static MemorySegment callback(String name, FunctionDescriptor type)
      throws ReflectiveOperationException {
    MethodHandle method =
        MethodHandles.lookup().findStatic(SqliteFlushes.class, name, type.toMethodType());
    return LINKER.upcallStub(method, type, Arena.global());
  }

  static int open(long vfs, long name, long file, int flags, long outFlags) {
    try {
      int result = (int) CALL_OPEN.invokeExact(realOpen, vfs, name, file, flags, outFlags);
      if (result == 0 && (flags & SQLITE_OPEN_WAL) != 0 && !WATCHERS.isEmpty()) {
        Path path = Path.of(MEMORY.getString(name));
        SqliteFlushes watcher = WATCHERS.get(DiskFiles.folderOf(path));
        if (watcher != null) {
          WALS.put(file, new Wal(watcher, watcher.folder.resolve(path.getFileName())));
          MEMORY.set(ADDRESS, file, watching(MEMORY.get(ADDRESS, file)));
        }
      }
      return result;
    } catch (Throwable defect) {
      return failed(defect);
    }
  }

  /** All write-ahead logs have the same methods. */
  private static synchronized MemorySegment watching(MemorySegment methods)
      throws ReflectiveOperationException {
    if (watchingMethods.address() == 0) {
      realMethods = methods.reinterpret(METHODS_BYTES);
      watchingMethods = Arena.global().allocate(METHODS_BYTES, Long.BYTES).copyFrom(realMethods);
      watchingMethods.set(ADDRESS, X_WRITE, callback("write", WRITE));
      watchingMethods.set(ADDRESS, X_SYNC, callback("sync", SYNC));
    }
    return watchingMethods;
  }

  static int write(long file, long bytes, int length, long offset) {
    try {
      // The second word of a frame's header is set only in the last frame of a commit.
      Wal wal = WALS.get(file);
      if (wal != null
          && length == FRAME_HEADER_BYTES
          && MEMORY.get(JAVA_INT_UNALIGNED, bytes + Integer.BYTES) != 0) {
        wal.watcher.cache.onCommit(wal.file, offset);
      }
      MemorySegment real = realMethods.get(ADDRESS, X_WRITE);
      return (int) CALL_WRITE.invokeExact(real, file, bytes, length, offset);
    } catch (Throwable defect) {
      return failed(defect);
    }
  }

  static int sync(long file, int flags) {
    try {
      Wal wal = WALS.get(file);
      if (wal != null) {
        PageCache cache = wal.watcher.cache;
        cache.onFlush(cache.inodeOf(wal.file));
        if (!wal.wasFlushed) {
          // SQLite flushes the folder with the first fsync of a log that it has opened.
          cache.onFlush(cache.inodeOf(wal.watcher.folder));
          wal.wasFlushed = true;
        }
      }
      MemorySegment real = realMethods.get(ADDRESS, X_SYNC);
      return (int) CALL_SYNC.invokeExact(real, file, flags);
    } catch (Throwable defect) {
      return failed(defect);
    }
  }

  /** An exception must not reach native code, where it would end the JVM. */
  private static int failed(Throwable defect) {
    LoggerFactory.getLogger(SqliteFlushes.class).error("cannot watch SQLite", defect);
    return SQLiteErrorCode.SQLITE_IOERR.code;
  }

  @Override
  public void close() {
    WATCHERS.values().remove(this);
    WALS.values().removeIf(it -> it.watcher == this);
  }
}
