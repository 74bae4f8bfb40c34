package dev.sorcha.peer.core.peers;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/** Rows for random draws, in the order left by the last ones. */
final class DrawList {

  /** Number of lists that a row can be in. */
  static final int LISTS = 2;

  private static final int NOWHERE = -1;

  private final List<PeerRecord> rows = new ArrayList<>();
  private final int which;

  /**
   * @param which index of this list in {@link PeerRecord#drawIndexes}, 0 to {@value #LISTS} - 1
   */
  DrawList(int which) {
    this.which = which;
  }

  /** The indexes of a row that is in no list. */
  static int[] nowhere() {
    return new int[] {NOWHERE, NOWHERE};
  }

  void add(PeerRecord row) {
    if (row.drawIndexes[which] == NOWHERE) {
      row.drawIndexes[which] = rows.size();
      rows.add(row);
    }
  }

  void remove(PeerRecord row) {
    int index = row.drawIndexes[which];
    if (index != NOWHERE) {
      row.drawIndexes[which] = NOWHERE;
      PeerRecord last = rows.removeLast();
      if (last != row) {
        put(index, last);
      }
    }
  }

  /**
   * The first matching rows of a Fisher-Yates shuffle. The shuffle ends with the last row needed,
   * so a dozen rows do not cost a pass over a thousand.
   */
  List<PeerRecord> draw(int max, Predicate<PeerRecord> wanted, RandomGenerator random) {
    List<PeerRecord> drawn = new ArrayList<>();
    for (int i = 0; i < rows.size() && drawn.size() < max; i++) {
      int j = i + random.nextInt(rows.size() - i);
      PeerRecord row = rows.get(j);
      if (j != i) {
        put(j, rows.get(i));
        put(i, row);
      }
      if (wanted.test(row)) {
        drawn.add(row);
      }
    }
    return drawn;
  }

  private void put(int index, PeerRecord row) {
    rows.set(index, row);
    row.drawIndexes[which] = index;
  }
}
