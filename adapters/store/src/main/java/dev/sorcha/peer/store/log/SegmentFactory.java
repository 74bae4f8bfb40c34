package dev.sorcha.peer.store.log;

import dev.sorcha.peer.store.disk.DiskFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;

/** Creates and opens the files of segments. */
public final class SegmentFactory {

  private SegmentFactory() {}

  /** Writes the records of a new segment. */
  public interface Source {
    void writeTo(Segment draft) throws IOException;
  }

  /** Writes a complete segment. Its file appears, or changes, as a whole. */
  public static Segment write(Path file, long first, Damage damage, Source records)
      throws IOException {
    Path draft = DiskFiles.beside(file, LogFiles.DRAFT);
    Files.deleteIfExists(draft);
    try {
      try (Segment segment = create(draft, first, Segment.Disk.REAL, damage)) {
        records.writeTo(segment);
        segment.seal();
        segment.force();
      }
      // After a crash from here on, the table is written again from whichever file is there.
      SegmentToc.of(file).delete();
      DiskFiles.rename(draft, file);
    } finally {
      // Has no effect after the move. A full disk needs the space.
      Files.deleteIfExists(draft);
    }
    Segment written = open(file, LogFiles.openForWriting(file), damage);
    TocUpdater.catchUp(written, true);
    return written;
  }

  /**
   * Creates an empty segment, whose name survives a power cut. It takes over the empty file of an
   * attempt that failed.
   */
  static Segment create(Path file, long first, Segment.Disk disk, Damage damage)
      throws IOException {
    if (Files.notExists(file) || Files.size(file) > 0) {
      DiskFiles.create(file);
    }
    DiskFiles.force(DiskFiles.folderOf(file));
    var empty = new SegmentSurvey.Contents(new OpenIndex(first), 0);
    return new Segment(
        file, disk, LogFiles.openForWriting(file), SegmentToc.of(file), damage, empty);
  }

  /** Opens a segment as it is, and changes no file. A start uses {@link SegmentRecovery}. */
  static Segment open(Path file, FileChannel channel, Damage damage) throws IOException {
    try {
      SegmentToc toc = SegmentToc.of(file);
      SegmentSurvey survey = SegmentSurvey.of(channel, toc, LogFiles.firstOf(file), damage);
      SegmentSurvey.Contents contents = survey.contents(survey.sealed(true), true);
      return new Segment(file, Segment.Disk.REAL, channel, toc, damage, contents);
    } catch (IOException e) {
      DiskFiles.close(channel);
      throw e;
    }
  }
}
