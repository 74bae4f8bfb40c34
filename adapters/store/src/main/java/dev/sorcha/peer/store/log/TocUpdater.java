package dev.sorcha.peer.store.log;

import dev.sorcha.peer.store.log.SegmentToc.Item;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Writes the missing and damaged items of a {@link SegmentToc} from the records of its segment. */
public final class TocUpdater {

  private TocUpdater() {}

  /**
   * Checks the items from one number to another against the segment, whose records must be flushed,
   * and writes those that are missing or wrong.
   *
   * @return whether any had to be written
   */
  public static boolean update(Segment segment, int from, int to) throws IOException {
    SegmentToc toc = segment.toc();
    List<SegmentEntry> entries = segment.entries(from, to);
    List<Optional<Item>> found = toc.read(from, from + entries.size());
    List<Item> wanted = new ArrayList<>(entries.size());
    HeadReader heads = new HeadReader(segment);
    boolean differs = false;
    for (int i = 0; i < entries.size(); i++) {
      Item present = found.get(i).orElse(null);
      wanted.add(itemFor(segment, heads, entries.get(i), present));
      differs |= !wanted.getLast().equals(present);
    }
    if (differs) {
      toc.replace(from, wanted);
    }
    toc.onListed(from, from + entries.size());
    return differs;
  }

  /** Only an intact record outranks an intact item. */
  private static Item itemFor(
      Segment segment, HeadReader heads, SegmentEntry entry, @Nullable Item present)
      throws IOException {
    boolean isLarge = entry.is(LogRecord.LARGE);
    boolean fits = present != null && present.entry().equals(entry);
    Optional<LogRecord> record =
        isLarge ? segment.read(entry) : fits ? Optional.empty() : heads.head(entry);
    if (present != null
        && (record.isEmpty() || (fits && SegmentToc.stageOf(record.get()) == present.stage()))) {
      return present;
    }
    return (record.isPresent() ? record : segment.head(entry))
        .map(it -> new Item(it.with(new byte[0]), entry.offset(), SegmentToc.stageOf(it)))
        .orElseGet(() -> Item.guessedFrom(entry));
  }

  /**
   * Lists all records of the segment, which must be flushed. A failure is left to the scrub.
   *
   * @param isComplete whether the segment is complete, so that the table is flushed too
   */
  public static void catchUp(Segment segment, boolean isComplete) {
    SegmentToc toc = segment.toc();
    toc.checkLength();
    try {
      for (int from = toc.listed(); from < segment.count(); from += LogPart.BLOCK) {
        update(segment, from, from + LogPart.BLOCK);
      }
      if (isComplete) {
        toc.complete(segment.count());
      }
    } catch (IOException e) {
      toc.onFailure(e);
    }
  }
}
