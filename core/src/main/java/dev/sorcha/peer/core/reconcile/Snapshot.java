package dev.sorcha.peer.core.reconcile;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Coverage;
import dev.sorcha.peer.core.boundary.Held;
import dev.sorcha.peer.core.reconcile.sketch.ShortIds;
import dev.sorcha.peer.core.reconcile.sketch.Sketch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/** This node's set in one round, as it was when the round began. */
final class Snapshot {

  private final Held held;
  private final Sketch sketch;

  /** The positions of the sketch's IDs after {@link #start}, in the sketch's order. */
  private final BitSet positions;

  private final long start;

  /** The end of the set in this node's delivery log. */
  private final long cut;

  private boolean isWithheld;

  private Snapshot(Held held, Sketch sketch, BitSet positions, long start, long cut) {
    this.held = held;
    this.sketch = sketch;
    this.positions = positions;
    this.start = start;
    this.cut = cut;
  }

  /**
   * Takes the newest transactions since the agreement.
   *
   * @param window limit for their number
   */
  static Snapshot take(Held held, Agreement since, int window, ShortIds shortIds) {
    long end = held.end();
    long from = Math.max(Math.max(held.first(), since.cut()), end - window);
    int max = (int) (end - from);
    long[] names = new long[max];
    BitSet positions = new BitSet(max);
    int size = 0;
    for (long position = from; position < end; position++) {
      var what = held.at(position);
      if (what.isPresent() && !since.theirs().contains(what.get().id())) {

        names[size] = shortIds.of(what.get().id());
        positions.set((int) (position - from));
        size++;
      }
    }
    Sketch sketch = new Sketch(size == max ? names : Arrays.copyOf(names, size));
    return new Snapshot(held, sketch, positions, from, end);
  }

  /**
   * The positions of a round's set, which outlive the round.
   *
   * @param offeredFrom the first position that was named to the peer if it lacked it
   */
  record Compared(long round, long start, long offeredFrom, long cut, BitSet positions) {

    Coverage of(long position) {
      if (position >= cut) {
        return Coverage.LATER;
      }
      return position >= Math.max(start, offeredFrom) && positions.get((int) (position - start))
          ? Coverage.HELD
          : Coverage.UNKNOWN;
    }
  }

  Compared compared(long round, long offeredFrom) {
    return new Compared(round, start, isWithheld ? cut : offeredFrom, cut, positions);
  }

  /** The peer is not told what it lacks of this set, so log pages must leave none of it out. */
  void withhold() {
    isWithheld = true;
  }

  Sketch sketch() {
    return sketch;
  }

  int size() {
    return sketch.size();
  }

  /** The position at which the set begins. */
  long start() {
    return start;
  }

  long cut() {
    return cut;
  }

  /** The given short IDs that are in the set. */
  long[] known(long[] sorted) {
    long[] known = new long[sorted.length];
    int count = 0;
    for (int i = 0; i < sketch.size(); i++) {
      if (count < known.length && Arrays.binarySearch(sorted, sketch.shortId(i)) >= 0) {
        known[count++] = sketch.shortId(i);
      }
    }
    long[] found = Arrays.copyOf(known, count);
    Arrays.sort(found);
    return found;
  }

  /** The transactions with these short IDs, from a position on, that can be served. */
  List<Announcement> named(long[] sorted, long from) {
    List<Announcement> entries = new ArrayList<>();

    int position = -1;
    for (int i = 0; i < sketch.size() && entries.size() < sorted.length; i++) {
      position = positions.nextSetBit(position + 1);
      if (start + position >= from && Arrays.binarySearch(sorted, sketch.shortId(i)) >= 0) {
        held.at(start + position).ifPresent(entries::add);
      }
    }
    return entries;
  }
}
