package dev.sorcha.peer.app.cli.run;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class HeapShrinkerTest {
  private long collections;
  private long heap = 100;
  private int fullCollections;
  private final HeapShrinker shrinker =
      new HeapShrinker(() -> collections, () -> heap, this::collect);

  @Test
  void idleNodeCollectsOnceAfterItsStart() {
    for (int round = 0; round < 100; round++) {
      intervalsWith(0, 0, 1, 0, 3, 0);
    }

    assertThat(fullCollections).isEqualTo(1);
  }

  @Test
  void grownHeapIsReturnedOnceWhenTheLoadHasEnded() {
    intervalsWith(0);
    heap = 256;

    intervalsWith(1, 2, 1);
    assertThat(fullCollections).isEqualTo(1);

    intervalsWith(0, 0, 0);
    assertThat(fullCollections).isEqualTo(2);
  }

  /** It may have emptied tables that were full at the last collection. */
  @Test
  void loadThatFitsIntoTheHeapCountsToo() {
    intervalsWith(0, 20, 0, 0, 0);

    assertThat(fullCollections).isEqualTo(2);
  }

  private void collect() {
    collections++;
    fullCollections++;
    heap = 50;
  }

  private void intervalsWith(int... youngCollections) {
    for (int count : youngCollections) {
      collections += count;
      shrinker.onIntervalEnded();
    }
  }
}
