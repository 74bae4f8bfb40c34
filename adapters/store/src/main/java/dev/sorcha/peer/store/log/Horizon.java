package dev.sorcha.peer.store.log;

import dev.sorcha.peer.core.model.TxId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * The valid part of the {@link TransactionLog}: marks in its order, up to which bodies and IDs are
 * pruned. Pruning moves a mark; {@code Compaction} frees the space later.
 *
 * <p>Only the store thread changes it; any thread may read it.
 */
public final class Horizon {

  /** Positions after {@code after}, up to {@code through}. */
  public record Range(long after, long through) {

    boolean has(long position) {
      return position > after && position <= through;
    }
  }

  /**
   * The marks.
   *
   * @param ids up to here neither IDs nor bodies are stored
   * @param own up to here no own bodies are stored
   * @param peers up to here no bodies of peers are stored
   * @param kept ranges whose bodies are kept as long as own ones: those of the latest partitions,
   *     in order. The range of a partition that goes on has no end
   */
  public record Marks(long ids, long own, long peers, List<Range> kept) {

    public static final Marks NONE = new Marks(0, 0, 0, List.of());

    public Marks {
      kept = List.copyOf(kept);
    }

    /** Whether a body is kept as long as own ones. */
    public boolean countsAsOwn(SegmentEntry entry) {
      if (entry.is(LogRecord.OWN)) {
        return true;
      }
      for (int i = kept.size() - 1; i >= 0; i--) {
        if (entry.position() > kept.get(i).after()) {
          return kept.get(i).has(entry.position());
        }
      }
      return false;
    }

    public boolean isInPartition() {
      return !kept.isEmpty() && kept.getLast().through() == Long.MAX_VALUE;
    }

    /** These marks with a partition that begins after a position. */
    public Marks withPartitionBegun(long after) {
      List<Range> ranges = new ArrayList<>(kept);
      ranges.add(new Range(after, Long.MAX_VALUE));
      return new Marks(ids, own, peers, ranges);
    }

    /** These marks with the current partition, if there is one, ended at a position. */
    public Marks withPartitionEnded(long through) {
      if (!isInPartition()) {
        return this;
      }
      List<Range> ranges = new ArrayList<>(kept);
      long after = ranges.removeLast().after();
      if (through > after) {
        ranges.add(new Range(after, through));
      }
      return new Marks(ids, own, peers, ranges);
    }

    public boolean hasBody(SegmentEntry entry) {
      return entry.position() > (countsAsOwn(entry) ? own : peers);
    }

    /** These marks moved forward. */
    public Marks through(long newIds, long newOwn, long newPeers) {
      long owns = Math.max(own, Math.max(newOwn, newIds));
      long others = Math.max(peers, Math.max(newPeers, newIds));
      List<Range> rest =
          kept.stream().filter(range -> range.through() > Math.min(owns, others)).toList();
      return new Marks(Math.max(ids, newIds), owns, others, rest);
    }
  }

  private volatile Marks marks;

  /** Transactions at or before a mark that still count, because they wait for peers. */
  private final Map<TxId, SegmentEntry> exempted = new ConcurrentHashMap<>();

  /** The positions of those after the mark of IDs. Used only by the store thread. */
  private final NavigableSet<Long> exemptAfterIds = new TreeSet<>();

  /** The positions of those that no longer count. Used only by the store thread. */
  private final NavigableSet<Long> dropped = new TreeSet<>();

  /** Further exempt transactions, which are too many to list: the spill of the outbox. */
  private Predicate<SegmentEntry> spill = _ -> false;

  private long spillIds;

  public Horizon(Marks marks) {
    this.marks = marks;
  }

  public Marks marks() {
    return marks;
  }

  /**
   * Moves marks. Transactions in between that still count must be {@link #exempt exempted} first.
   */
  public void move(Marks next) {
    marks = next;
    exemptAfterIds.headSet(next.ids(), true).clear();
  }

  public synchronized void exempt(SegmentEntry entry) {
    if (spill.test(entry)) {
      return;
    }
    SegmentEntry earlier = exempted.put(entry.id(), entry);
    if (earlier != null) {
      exemptAfterIds.remove(earlier.position());
    }
    if (entry.position() > marks.ids()) {
      exemptAfterIds.add(entry.position());
    }
  }

  /**
   * Replaces the spill. Transactions that move into or out of it stay exempt without a gap.
   *
   * @param isInSpill a test that never changes
   * @param ids the number of transactions that pass the test
   */
  public synchronized void setSpill(
      Predicate<SegmentEntry> isInSpill,
      long ids,
      List<SegmentEntry> joined,
      List<SegmentEntry> left) {
    spill = isInSpill;
    spillIds = ids;
    for (SegmentEntry entry : joined) {
      if (exempted.remove(entry.id()) != null) {
        exemptAfterIds.remove(entry.position());
      }
    }
    left.stream().filter(entry -> !marks.hasBody(entry)).forEach(this::exempt);
  }

  /** The number of IDs that are stored only because they are exempt, and those of the spill. */
  public synchronized long exemptIds() {
    return exempted.size() - exemptAfterIds.size() + spillIds;
  }

  /** The record of a transaction that is exempt. */
  public Optional<SegmentEntry> exempted(TxId id) {
    return Optional.ofNullable(exempted.get(id));
  }

  /** Ends the exemption for a transaction; returns its record if there was one. */
  public Optional<SegmentEntry> drop(TxId id) {
    SegmentEntry entry = exempted.remove(id);
    if (entry != null) {
      dropped.add(entry.position());
      exemptAfterIds.remove(entry.position());
    }
    return Optional.ofNullable(entry);
  }

  /** Whether an exemption ended in a range since the last call for it. */
  public boolean hasDropped(Range range) {
    NavigableSet<Long> inside = dropped.subSet(range.after(), false, range.through(), true);
    boolean hasSome = !inside.isEmpty();
    inside.clear();
    return hasSome;
  }

  /** Whether the bytes of a record are stored. */
  public boolean hasBody(SegmentEntry entry) {
    return hasBody(entry, marks);
  }

  public boolean hasBody(SegmentEntry entry, Marks by) {
    return !entry.is(LogRecord.PRUNED) && (by.hasBody(entry) || isExempt(entry));
  }

  /** Whether the ID of a record is stored. */
  public boolean hasId(SegmentEntry entry) {
    return hasId(entry, marks);
  }

  public boolean hasId(SegmentEntry entry, Marks by) {
    return entry.position() > by.ids() || isExempt(entry);
  }

  private synchronized boolean isExempt(SegmentEntry entry) {
    SegmentEntry kept = exempted.get(entry.id());
    return (kept != null && kept.position() == entry.position()) || spill.test(entry);
  }
}
