package dev.sorcha.peer.store.disk;

import dev.sorcha.peer.base.facts.DiskSpace;
import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.store.StoreConfig;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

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
 *       StoreConfig#RESERVE_BYTES} bytes. It writes the reserve again when there is enough space.
 * </ul>
 */
public final class DiskSpaceMonitor {

  /**
   * Free space below which the node accepts nothing new; on a small disk, an eighth of it. A guess.
   */
  private static final long LOW_BYTES = 64L << 20;

  private static final int LOW_PART = 8;

  /** Free space above which the reserve is written; on a small disk, half of it. */
  private static final long AMPLE_BYTES = 512L << 20;

  private static final int AMPLE_PART = 2;

  /**
   * Space that the WAL must leave free; on a small disk, half of the low limit. The database grows
   * by some pages when the WAL is copied into it; without space for them, neither file can ever
   * shrink (measured). More than one commit takes on a full disk. A guess.
   */
  private static final long HEADROOM_BYTES = StoreConfig.RESERVE_BYTES / 2;

  /** Space for the WAL's index and the small files that a start writes. A guess. */
  private static final long START_BYTES = 4L << 20;

  private static final int WRITTEN_AT_ONCE = 1 << 20;
  private static final Logger log = LoggerFactory.getLogger(DiskSpaceMonitor.class);

  /** A number of bytes that the system reports; tests replace it. */
  public interface Space {
    long bytes() throws IOException;
  }

  /** Measures the free space of a disk; tests replace it. */
  public interface Volume {
    Volume REAL = FileStore::getUsableSpace;

    long usableBytes(FileStore disk) throws IOException;
  }

  private final Path reserve;
  private final long reserveBytes;
  private final Space usable;
  private final Space total;
  private volatile boolean low;
  private volatile DiskSpace latest;

  /**
   * @param database a file on the disk to watch; the reserve lies beside it
   * @param reserveBytes 0 for none
   * @param usable the bytes that this program may still write
   */
  public DiskSpaceMonitor(Path database, long reserveBytes, Space usable, Space total) {
    this.reserve = DiskFiles.beside(database, ".reserve");
    this.reserveBytes = reserveBytes;
    this.usable = usable;
    this.total = total;
    this.latest = new DiskSpace(DiskFiles.folderOf(database), Long.MAX_VALUE, 0, 0);
  }

  /** The result of the last check. Any thread. */
  public DiskSpace latest() {
    return latest;
  }

  /**
   * Deletes the reserve if a start has no other space: a node that cannot start cannot drain its
   * outbox.
   */
  public void onStart() throws IOException {
    if (usable.bytes() < START_BYTES) {
      release();
    }
  }

  /** Checks the free space. */
  public void check() {
    try {
      long size = total.bytes();
      latest =
          new DiskSpace(
              latest.folder(), usable.bytes(), size, Math.min(LOW_BYTES, size / LOW_PART));
    } catch (IOException gone) {
      // The next commit detects and reports the problem.
      return;
    }
    long free = latest.freeBytes();
    if (free > Math.min(AMPLE_BYTES, latest.totalBytes() / AMPLE_PART) && missingBytes() > 0) {
      writeReserve();
    }
    // A missing reserve reduces the free space, or it could never be written again.
    boolean isLow = free < latest.neededBytes() + missingBytes();
    if (isLow && !low) {
      log.error(
          "DISK_LOW: {} bytes are free beside {} (expected: at least {}); the node refuses"
              + " submissions and does not store peers' transactions: free disk space",
          free,
          reserve,
          latest.neededBytes());
    } else if (low && !isLow) {
      log.info("enough disk space again: {} bytes are free beside {}", free, reserve);
    }
    low = isLow;
  }

  private long missingBytes() {
    return Files.exists(reserve) ? 0 : reserveBytes;
  }

  /** Whether the node must accept nothing new. Any thread. */
  public boolean isLow() {
    return low;
  }

  /** Bytes that must be freed before the node accepts transactions again; 0 if there is room. */
  public long shortfallBytes() {
    return Math.max(0, latest.neededBytes() + missingBytes() - latest.freeBytes());
  }

  /** Whether the last check found too little space for a commit. */
  public boolean isTight() {
    return latest.freeBytes() < Math.min(HEADROOM_BYTES, latest.neededBytes() / 2);
  }

  /** Checks whether this disk is full after a write failed. */
  public boolean isFull() {
    check();
    return low;
  }

  /** The answer to a body for which there is no space. */
  public Input.OfStore refusal(Change.OfBody change) {
    String detail =
        "the disk is nearly full (" + latest.freeBytes() + " bytes are free); free disk space";
    return new Input.SaveRefused(change, Report.Refusal.DISK_LOW, detail);
  }

  /** Deletes the reserve, so that the outbox can drain. */
  public void release() {
    try {
      if (Files.deleteIfExists(reserve)) {
        log.warn(
            "disk full: deleted the reserve {} of {} bytes so that the outbox can drain; free"
                + " disk space",
            reserve,
            reserveBytes);
      }
    } catch (IOException e) {
      log.error(
          "disk full: cannot delete the reserve {}: {}; free disk space", reserve, e.toString());
    }
  }

  private void writeReserve() {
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
