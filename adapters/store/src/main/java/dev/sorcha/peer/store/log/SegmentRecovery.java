package dev.sorcha.peer.store.log;

import dev.sorcha.peer.store.disk.DiskFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the segments at a start, in whatever state they are. A missing file is created empty, and a
 * wrong one is set aside. Either way the segment has all its entries afterwards, and {@link Damage}
 * has those whose records must be restored.
 */
record SegmentRecovery(Segment.Disk disk, Horizon horizon, Damage damage, Quarantine quarantine) {

  private static final Logger log = LoggerFactory.getLogger(SegmentRecovery.class);

  Segment open(Path file, Horizon.Range positions, boolean isLast) throws IOException {
    if (Files.notExists(file)) {
      log.error("{} is missing; the node restores its transactions: check the disk", file);
      DiskFiles.force(DiskFiles.folderOf(DiskFiles.create(file)));
    }
    FileChannel channel = LogFiles.openForWriting(file);
    try {
      SegmentToc toc = SegmentToc.of(file);
      SegmentSurvey survey = new SegmentSurvey(channel, toc, positions, damage);
      Optional<SealedIndex> sealed = survey.sealed(isLast);
      switch (survey.match(sealed, horizon)) {
        case SAME -> {}
        case OUTDATED_TOC -> toc.delete();
        case WRONG_FILE -> {
          channel.close();
          log.error("{} holds the wrong records; it is now {}", file, quarantine.move(file));
          return open(file, positions, isLast);
        }
      }
      Segment segment =
          new Segment(file, disk, channel, toc, damage, survey.contents(sealed, isLast));
      if (sealed.isPresent()) {
        toc.onListed(0, Math.min(toc.count(), segment.count()));
      } else {
        keepTail(segment, channel.size());
      }
      return segment;
    } catch (IOException e) {
      DiskFiles.close(channel);
      throw e;
    }
  }

  /**
   * Saves the bytes after the last record, which the next write replaces. They are a torn write or
   * a damaged index, unless the table is missing too. A full disk must not prevent the start.
   */
  private void keepTail(Segment segment, long size) {
    try {
      if (quarantine.copy(segment, segment.bytes(), size)) {
        log.warn(
            "{} ends with {} bytes that are no complete record or index; they are kept in {}",
            segment.file(),
            size - segment.bytes(),
            quarantine.folder());
      }
    } catch (IOException e) {
      log.error("cannot keep the unreadable end of {}: {}", segment.file(), e.toString());
    }
  }
}
