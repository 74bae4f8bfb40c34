package dev.sorcha.peer.node.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.SQLException;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.sqlite.SQLiteErrorCode;

/**
 * Watches the free space on the disk of a database, and keeps a reserve for a full disk. Used only
 * by the store thread.
 *
 * <p>SQLite cannot even delete on a full disk, so a full outbox could not drain (measured). Two
 * measures prevent that:
 *
 * <ul>
 *   <li>the node accepts nothing new while little space is left;
 *   <li>if another program fills the disk, the node deletes a reserve file of {@value
 *       #RESERVE_BYTES} bytes. It writes the reserve again when there is enough space.
 * </ul>
 */
final class DiskRoom {

  /** Size of the reserve: more than the largest group and its WAL take. */
  static final long RESERVE_BYTES = 16L << 20;

  /**
   * Free space below which the node accepts nothing new; on a small disk, an eighth of it. A guess.
   */
  private static final long LOW_BYTES = 64L << 20;

  private static final int LOW_PART = 8;

  /** Free space above which the reserve is written; on a small disk, half of it. */
  private static final long ROOMY_BYTES = 512L << 20;

  private static final int ROOMY_PART = 2;

  /**
   * Longest time between two checks. A fast disk writes less in that time than is kept free. A
   * guess.
   */
  static final Duration LOOK = Duration.ofMillis(200);

  /**
   * Space that the WAL must leave free; on a small disk, half of the low limit. The database grows
   * by some pages when the WAL is copied into it; without space for them, neither file can ever
   * shrink (measured). More than one commit takes on a full disk. A guess.
   */
  private static final long HEADROOM_BYTES = RESERVE_BYTES / 2;

  /** Space for the WAL's index and the small files that a start writes. A guess. */
  private static final long START_BYTES = 4L << 20;

  private static final int WRITTEN_AT_ONCE = 1 << 20;
  private static final Logger log = LoggerFactory.getLogger(DiskRoom.class);

  /** The free space that the system reports; tests replace it. */
  interface Space {

    /** Bytes that this program may still write. */
    long usable() throws IOException;

    /** Size of the disk in bytes. */
    long total() throws IOException;
  }

  private final Path reserve;
  private final long reserveBytes;
  private final Space space;
  private long nextLookNanos = System.nanoTime();
  private long usable = Long.MAX_VALUE;
  private long lowBytes;
  private volatile boolean low;
  private volatile DiskSpace latest;

  /**
   * @param database a file on the disk to watch; the reserve lies beside it
   * @param reserveBytes 0 for none
   */
  DiskRoom(Path database, long reserveBytes, Space space) {
    this.reserve = database.resolveSibling(database.getFileName() + ".reserve");
    this.reserveBytes = reserveBytes;
    this.space = space;
    this.latest = DiskSpace.unknown(DiskFiles.folderOf(database));
  }

  /** The result of the last check. Any thread. */
  DiskSpace latest() {
    return latest;
  }

  /** The disk of a file, which need not exist. */
  static Space spaceOf(Path file) throws StoreException {
    Path folder = DiskFiles.folderOf(file);
    try {
      FileStore store = Files.getFileStore(folder);
      return new Space() {
        @Override
        public long usable() throws IOException {
          return store.getUsableSpace();
        }

        @Override
        public long total() throws IOException {
          return store.getTotalSpace();
        }
      };
    } catch (IOException e) {
      throw new StoreException(
          "folder " + folder + " cannot be read (" + e + "); check the disk", e);
    }
  }

  /**
   * Deletes the reserve if a start has no other space: a node that cannot start cannot drain its
   * outbox.
   */
  void onStart() {
    try {
      if (space.usable() < START_BYTES) {
        release();
      }
    } catch (IOException unreadable) {
      // Opening the database reports the problem.
    }
  }

  /** Checks the disk if the last check is too old, and empties the WAL if space is short. */
  void lookIfDue(QueueTables open) {
    if (System.nanoTime() - nextLookNanos >= 0) {
      look();
      if (isTight() && emptiedWal(open)) {
        look();
      }
    }
  }

  /** Checks the free space. */
  void look() {
    nextLookNanos = System.nanoTime() + LOOK.toNanos();
    try {
      usable = space.usable();
      long total = space.total();
      lowBytes = Math.min(LOW_BYTES, total / LOW_PART);
      latest = new DiskSpace(latest.folder(), usable, total, lowBytes);
      if (usable > Math.min(ROOMY_BYTES, total / ROOMY_PART)) {
        keepReserve();
      }
    } catch (IOException gone) {
      // The next commit detects and reports the problem.
      return;
    }
    // A missing reserve reduces the free space, or it could never be written again.
    long missing = Files.exists(reserve) ? 0 : reserveBytes;
    say(usable < lowBytes + missing || usable < headroom());
  }

  private long headroom() {
    return Math.min(HEADROOM_BYTES, lowBytes / 2);
  }

  private void say(boolean nowLow) {
    if (nowLow && !low) {
      log.error(
          "DISK_LOW: {} bytes are free beside {} (expected: at least {}); the node refuses"
              + " submissions and does not store peers' transactions: free disk space",
          usable,
          reserve,
          lowBytes);
    } else if (low && !nowLow) {
      log.info("enough disk space again: {} bytes are free beside {}", usable, reserve);
    }
    low = nowLow;
  }

  /** Whether the node must accept nothing new. Any thread. */
  boolean isLow() {
    return low;
  }

  /** Bytes to free while space is low. */
  long wantedBytes() {
    return 2 * lowBytes + (Files.exists(reserve) ? 0 : reserveBytes);
  }

  /** Whether the space is too small for a commit at this moment. */
  boolean isTight() {
    if (!low) {
      return false;
    }
    try {
      return space.usable() < headroom();
    } catch (IOException gone) {
      // The next commit detects and reports the problem.
      return false;
    }
  }

  /** Checks whether this disk is full after SQLite ran out of space. */
  boolean isFull() {
    look();
    return low;
  }

  /**
   * Whether an error means that this disk is full. The file's own size limit has the same code, but
   * does not concern the disk.
   */
  boolean isFull(SQLException failure) {
    return Database.code(failure) == SQLiteErrorCode.SQLITE_FULL && isFull();
  }

  /** The reason of a refusal. */
  String words() {
    return "the disk is nearly full (" + usable + " bytes are free); free disk space";
  }

  /**
   * Makes space for entries to leave the outbox, which needs writes. Deletes the reserve, and
   * empties a WAL that grew while another program read the file.
   *
   * @return whether there is more space than before
   */
  boolean free(QueueTables open) {
    boolean isReleased = release();
    return emptiedWal(open) || isReleased;
  }

  private static boolean emptiedWal(QueueTables open) {
    try {
      return open.emptyWal();
    } catch (SQLException stillFull) {
      log.debug("the WAL could not be emptied", stillFull);
      return false;
    }
  }

  /**
   * Deletes the reserve, so that the outbox can drain.
   *
   * @return whether there was one
   */
  boolean release() {
    try {
      boolean released = Files.deleteIfExists(reserve);
      if (released) {
        log.warn(
            "disk full: deleted the reserve {} of {} bytes so that the outbox can drain; free"
                + " disk space",
            reserve,
            reserveBytes);
      }
      return released;
    } catch (IOException e) {
      log.error(
          "disk full: cannot delete the reserve {}: {}; free disk space", reserve, e.toString());
      return false;
    }
  }

  private void keepReserve() {
    if (reserveBytes == 0 || Files.exists(reserve)) {
      return;
    }
    try (FileChannel file =
        FileChannel.open(reserve, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      // Written in full, because a sparse file reserves nothing.
      ByteBuffer zeros = ByteBuffer.allocate(WRITTEN_AT_ONCE);
      for (long written = 0; written < reserveBytes; written += zeros.limit()) {
        DiskFiles.write(file, zeros.rewind(), written);
      }
      file.force(true);
    } catch (IOException e) {
      log.warn(
          "cannot write the reserve {}: {}; check disk and permissions", reserve, e.toString());
    }
  }
}
