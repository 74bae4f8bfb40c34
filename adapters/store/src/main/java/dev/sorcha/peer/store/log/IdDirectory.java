package dev.sorcha.peer.store.log;

import dev.sorcha.peer.core.model.TxId;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Tells which parts of the log may have an ID, without asking each of them. Consecutive sealed
 * segments share an {@link IdFilter} that is sized for a quarter of the log, so a few filters rule
 * nearly all segments out.
 *
 * <p>A filter answers for a segment only after it has taken in every entry of that very segment.
 * All other parts are asked directly. The filters are not stored. Appends pay for filling them, so
 * neither a start nor an idle node reads anything for them.
 *
 * <p>Only the store thread changes the directory; any thread may ask it.
 */
final class IdDirectory {

  /** Entries that may be read for each appended record. */
  private static final int PACE = 64;

  /** The smallest filter takes 96 KiB, and the largest 24 MiB. */
  private static final int MIN_CAPACITY = 1 << 16;

  private static final int MAX_CAPACITY = 1 << 24;

  /** Consecutive parts, newest first, with their filter if they have one. */
  private record Run(@Nullable IdFilter filter, List<LogPart> parts) {

    boolean mightContain(TxId id) {
      return filter == null || filter.mightContain(id);
    }
  }

  private final Damage damage;
  private NavigableMap<Long, LogPart> parts = new TreeMap<>();

  /** The filters by the first positions of segments. A compacted segment keeps its filter. */
  private final Map<Long, IdFilter> filters = new HashMap<>();

  /** The segments that a filter answers for. */
  private final Set<LogPart> covered = new HashSet<>();

  /** The segments that are left without a filter, because their entries could not be read. */
  private final Set<LogPart> unreadable = new HashSet<>();

  /** The other sealed segments, oldest first. */
  private final Deque<Segment> waiting = new ArrayDeque<>();

  private @Nullable IdFilter newest;
  private long room;
  private long credit;

  /** All parts, newest first. */
  private volatile List<Run> runs = List.of();

  /** An index that was rebuilt after the filters were begun may have IDs that they lack. */
  private volatile long rebuiltFiles;

  IdDirectory(Damage damage) {
    this.damage = damage;
  }

  /** Returns the parts that may have an ID, newest first. */
  List<LogPart> partsFor(TxId id) {
    boolean isStale = isStale();
    List<LogPart> found = new ArrayList<>();
    for (Run run : runs) {
      if (isStale || run.mightContain(id)) {
        found.addAll(run.parts());
      }
    }
    return found;
  }

  /** Returns those IDs that no part can rule out without reading the disk. */
  Set<TxId> candidates(List<TxId> ids) {
    boolean isStale = isStale();
    Set<TxId> candidates = new HashSet<>();
    for (Run run : runs) {
      TxId[] possible =
          ids.stream().filter(id -> isStale || run.mightContain(id)).toArray(TxId[]::new);
      if (possible.length > 0) {
        run.parts().forEach(part -> part.addCandidates(possible, candidates));
      }
    }
    return candidates;
  }

  private boolean isStale() {
    return rebuiltFiles != damage.rebuiltFiles();
  }

  void onChange(NavigableMap<Long, LogPart> changed) {
    parts = changed;
    Set<LogPart> present = new HashSet<>(changed.values());
    filters.keySet().retainAll(changed.keySet());
    covered.retainAll(present);
    unreadable.retainAll(present);
    arrange();
  }

  /** Covers the oldest waiting segment, once enough records were appended to pay for that. */
  void onAppend(int records) {
    if (isStale()) {
      long rebuilt = damage.rebuiltFiles();
      covered.clear();
      arrange();
      rebuiltFiles = rebuilt;
    }
    Segment oldest = waiting.peekFirst();
    credit = oldest == null ? 0 : credit + (long) PACE * records;
    if (oldest != null && credit >= oldest.count()) {
      credit = 0;
      // A start may have opened the last segment again.
      if (oldest.isSealed()) {
        cover(oldest);
      }
      arrange();
    }
  }

  private void cover(Segment segment) {
    IdFilter filter = filters.computeIfAbsent(segment.first(), _ -> filterFor(segment.count()));
    try {
      segment.forEachId(filter::add);
      covered.add(segment);
    } catch (IOException _) {
      // Its own filter goes on answering. Reads and the scrub report the damage.
      unreadable.add(segment);
    }
  }

  private IdFilter filterFor(int ids) {
    if (newest == null || room < ids) {
      long total =
          parts.values().stream().mapToLong(it -> it instanceof Segment s ? s.count() : 0).sum();
      int capacity = Math.max(ids, Math.clamp(total / 4, MIN_CAPACITY, MAX_CAPACITY));
      newest = new IdFilter(capacity);
      room = capacity;
    }
    room -= ids;
    return newest;
  }

  private void arrange() {
    List<Run> arranged = new ArrayList<>();
    waiting.clear();
    parts
        .descendingMap()
        .forEach((first, part) -> {
          IdFilter filter = covered.contains(part) ? filters.get(first) : null;
          if (arranged.isEmpty() || !Objects.equals(arranged.getLast().filter(), filter)) {
            arranged.add(new Run(filter, new ArrayList<>()));
          }
          arranged.getLast().parts().add(part);
          if (filter == null
              && part instanceof Segment segment
              && segment.isSealed()
              && !unreadable.contains(segment)) {
            waiting.addFirst(segment);
          }
        });
    runs = arranged;
  }
}
