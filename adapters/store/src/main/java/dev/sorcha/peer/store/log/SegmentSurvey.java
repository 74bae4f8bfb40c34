package dev.sorcha.peer.store.log;

import dev.sorcha.peer.store.disk.BadBlocks;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.util.List;
import java.util.Optional;

/**
 * Compares the file of a segment with its {@link SegmentToc table of contents}, and changes
 * neither. The resulting index has every record that either of them knows, so a listed record keeps
 * its position even if none of its bytes is left.
 */
public final class SegmentSurvey {

  /** How a file relates to its table. */
  public enum Match {
    /** The file is the listed segment, although it may be cut or damaged. */
    SAME,

    /** The table describes the segment before a compaction that did not update it. */
    OUTDATED_TOC,

    /** The file is another segment, or an old copy of this one. */
    WRONG_FILE
  }

  /**
   * What a segment should contain.
   *
   * @param end where its records end
   */
  public record Contents(SegmentIndex index, long end) {}

  private final FileChannel channel;
  private final SegmentToc toc;

  /** The positions that can be in this segment. */
  private final Horizon.Range positions;

  private final Damage damage;

  /** The last record that is in the index so far. */
  private long position;

  public SegmentSurvey(
      FileChannel channel, SegmentToc toc, Horizon.Range positions, Damage damage) {
    this.channel = channel;
    this.toc = toc;
    this.positions = positions;
    this.damage = damage;
  }

  /** Surveys a segment without knowing where the next one begins. */
  static SegmentSurvey of(FileChannel channel, SegmentToc toc, long first, Damage damage) {
    return new SegmentSurvey(
        channel, toc, new Horizon.Range(first - 1, LogFiles.highestPosition(first)), damage);
  }

  /**
   * The index at the end of the file; empty if there is none, or if it is damaged.
   *
   * @param isLast whether the file may end with a body, which can look like an index
   */
  public Optional<SealedIndex> sealed(boolean isLast) throws IOException {
    Optional<SealedIndex> sealed = SealedIndex.open(channel, positions.after() + 1);
    return sealed.isPresent() && isLast && new SegmentScan(channel).passes(sealed.get().end())
        ? Optional.empty()
        : sealed;
  }

  /** Compares the two files. For an intact segment this reads one item and one entry. */
  public Match match(Optional<SealedIndex> sealed, Horizon horizon) throws IOException {
    if (sealed.isEmpty()) {
      return beginsWithOtherRecords() ? Match.WRONG_FILE : Match.SAME;
    }
    try {
      int last = toc.count() - 1;
      Optional<SegmentToc.Item> item = last < 0 ? Optional.empty() : toc.read(last);
      if (last < 0
          || (last < sealed.get().count()
              && (item.isEmpty() || item.get().entry().equals(sealed.get().entry(last))))) {
        return Match.SAME;
      }
      return hasAllNeeded(sealed.get(), horizon) ? Match.OUTDATED_TOC : Match.WRONG_FILE;
    } catch (SegmentIndex.Damaged e) {
      // The first look-up rebuilds the index.
      return Match.SAME;
    }
  }

  private boolean beginsWithOtherRecords() throws IOException {
    Optional<SegmentEntry> first = entryAt(0);
    if (first.isPresent() && !positions.has(first.get().position())) {
      return true;
    }
    Optional<SegmentEntry> listed = toc.read(0).map(SegmentToc.Item::entry);
    // A table that was rebuilt from the file lacks the damaged records, which may be the first.
    long offset = listed.map(SegmentEntry::offset).orElse(0L);
    Optional<SegmentEntry> found = offset == 0 ? first : entryAt(offset);
    return listed.isPresent() && found.isPresent() && !listed.equals(found);
  }

  private Optional<SegmentEntry> entryAt(long offset) throws IOException {
    byte[] bytes = BadBlocks.read(channel, offset, LogRecord.HEAD).array();
    return LogRecord.head(bytes, 0).map(it -> SegmentEntry.of(it, offset));
  }

  private boolean hasAllNeeded(SealedIndex sealed, Horizon horizon) throws IOException {
    for (int from = 0; from < toc.count(); from += LogPart.BLOCK) {
      for (SegmentEntry listed : listed(from)) {
        int count = sealed.countThrough(listed.position());
        SegmentEntry held = count == 0 ? null : sealed.entry(count - 1);
        boolean hasId =
            held != null && held.position() == listed.position() && held.id().equals(listed.id());
        boolean hasBody = hasId && held != null && !held.is(LogRecord.PRUNED);
        boolean needsId = horizon.hasId(listed) && !listed.is(LogRecord.RETURNED);
        if (horizon.hasBody(listed) ? !hasBody : needsId && !hasId) {
          return false;
        }
      }
    }
    return true;
  }

  /** The entries of the intact items in one block of the table. */
  private List<SegmentEntry> listed(int from) {
    return toc.read(from, from + LogPart.BLOCK).stream()
        .flatMap(Optional::stream)
        .map(SegmentToc.Item::entry)
        .toList();
  }

  /** What the segment should contain: its index says so, or else its table and its records. */
  public Contents contents(Optional<SealedIndex> sealed, boolean isLast) throws IOException {
    if (sealed.isPresent()) {
      return new Contents(sealed.get(), sealed.get().end());
    }
    Contents contents = rebuild(Long.MAX_VALUE);
    if (!isLast) {
      damage.onFileRebuilt();
    }
    if (!isLast && toc.count() == 0) {
      // A complete segment has lost its index, and nothing says where it ended.
      lostThrough(positions.through());
    }
    return contents;
  }

  /**
   * Reads all records, and reports those that are listed but not intact. The file is searched only
   * where the table has no items.
   *
   * @param limit the offset at which the records end at the latest
   */
  Contents rebuild(long limit) throws IOException {
    OpenIndex index = new OpenIndex(positions.after() + 1);
    SegmentScan scan = new SegmentScan(channel);
    long end = 0;
    position = positions.after();
    for (int from = 0; from < toc.count(); from += LogPart.BLOCK) {
      for (SegmentEntry listed : listed(from)) {
        if (listed.offset() < end || listed.position() <= position || listed.offset() >= limit) {
          continue;
        }
        if (search(scan, end, listed.offset(), listed.position() - 1, index) < listed.offset()) {
          lostThrough(listed.position() - 1);
        }
        if (scan.record(listed.offset()).filter(listed::describes).isEmpty()) {
          damage.suspect(listed.position());
        }
        index.add(listed);
        position = listed.position();
        end = listed.offset() + listed.recordBytes();
      }
    }
    end = search(scan, end, limit, positions.through(), index);
    if (index.count() == 0 && !scan.wasReadable() && toc.count() > 0) {
      // The whole disk may be away for a moment. An empty index would lose the records for good.
      throw new IOException("the disk can read neither " + toc.file() + " nor its segment");
    }
    return new Contents(index, end);
  }

  private long search(SegmentScan scan, long from, long to, long through, OpenIndex index)
      throws IOException {
    return scan.visit(
        from,
        to,
        new Horizon.Range(position, through),
        (record, offset, followsDamage) -> {
          if (followsDamage) {
            lostThrough(record.position() - 1);
          }
          index.add(SegmentEntry.of(record, offset));
          position = record.position();
        });
  }

  /** Reports a number of records after the last one that was found as lost without a trace. */
  void lostNext(int records) {
    lostThrough(position + records);
  }

  /** Reports the positions after the last record that was found as lost without a trace. */
  private void lostThrough(long through) {
    if (through > position) {
      damage.addUnidentified(position, through);
    }
  }
}
