package dev.sorcha.peer.store.log;

import dev.sorcha.peer.store.disk.BadBlocks;
import dev.sorcha.peer.store.disk.DiskFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The folder beside the log for damaged data. Whatever a repair would overwrite or delete goes here
 * first, and only an operator removes it.
 *
 * <p>Only the store thread uses this class.
 */
public final class Quarantine {

  /** Ends the names of files that collect pieces of a segment. */
  private static final String PIECES = ".pieces";

  private static final int BUFFER = 1 << 18;

  private static final Logger log = LoggerFactory.getLogger(Quarantine.class);

  private final Path folder;
  private boolean isUsed;

  public Quarantine(Path logFolder) {
    this.folder = folderOf(logFolder);
  }

  public static Path folderOf(Path logFolder) {
    return LogFiles.besideLog(logFolder, ".damaged");
  }

  Path folder() {
    return folder;
  }

  /** Whether anything was set aside since the start. */
  public boolean isUsed() {
    return isUsed;
  }

  /** The whole files in the folder, including any that an operator has put there. */
  public List<Path> files() throws IOException {
    return DiskFiles.list(folder, ".*(?<!\\" + PIECES + ")").stream()
        .filter(Files::isRegularFile)
        .toList();
  }

  /** Moves a file here under a name that is free, and returns its new path. */
  public Path move(Path file) throws IOException {
    Path target = freeName(file);
    // Not an atomic move, because the large files may be on another disk.
    Files.move(file, target);
    DiskFiles.force(target);
    DiskFiles.force(folder);
    isUsed = true;
    return target;
  }

  private Path freeName(Path file) throws IOException {
    DiskFiles.ensureFolder(folder);
    Path target = folder.resolve(file.getFileName());
    for (int copy = 2; Files.exists(target); copy++) {
      target = folder.resolve(file.getFileName() + "." + copy);
    }
    return target;
  }

  /**
   * Replaces a file that has {@link BadBlocks} by a copy with zeros in their place. The original
   * stays here: the error may pass, and otherwise its blocks must not be given to another file.
   */
  public void replaceByCopy(Path file) throws IOException {
    Path real = file.toRealPath();
    Path kept = freeName(file);
    try {
      // A link, because a crash must find a file under the old name at any moment.
      Files.createLink(kept, real);
      DiskFiles.force(folder);
    } catch (IOException | UnsupportedOperationException noLinks) {
      log.warn("cannot keep {} in {}: {}", file, folder, noLinks.toString());
    }
    try (FileChannel original = FileChannel.open(real)) {
      BadBlocks.replace(real, original);
    } catch (IOException e) {
      if (Files.exists(kept) && Files.isSameFile(kept, real)) {
        Files.delete(kept);
      }
      throw e;
    }
    log.error("{} had unreadable blocks and was replaced by a copy: check the disk", file);
  }

  /** Does an {@link #append} and flushes it. */
  boolean copy(Segment segment, long from, long to) throws IOException {
    boolean hasData = append(segment, from, to);
    if (hasData) {
      flush(segment);
    }
    return hasData;
  }

  /**
   * Appends a part of a segment to the file of its pieces. Zeros are left out: a hole holds no
   * data. {@link #flush} must precede any change of that part.
   *
   * @return whether there was anything to keep
   */
  public boolean append(Segment segment, long from, long to) throws IOException {
    Path target = piecesOf(segment);
    boolean hasData = false;
    for (long at = from; at < to; at += BUFFER) {
      byte[] piece = segment.bytesAt(at, (int) Math.min(BUFFER, to - at));
      if (!Arrays.equals(piece, new byte[piece.length])) {
        try (FileChannel pieces = DiskFiles.openOrCreate(target)) {
          DiskFiles.write(pieces, ByteBuffer.wrap(piece), pieces.size());
        }
        hasData = true;
      }
    }
    return hasData;
  }

  /** Flushes the pieces of a segment. */
  public void flush(Segment segment) throws IOException {
    DiskFiles.force(piecesOf(segment));
    DiskFiles.force(folder);
    isUsed = true;
  }

  private Path piecesOf(Segment segment) {
    return folder.resolve(segment.file().getFileName() + PIECES);
  }
}
