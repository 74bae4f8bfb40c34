package dev.sorcha.peer.core.gossip;

import static dev.sorcha.peer.core.Samples.id;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.seeds.Seeds;
import java.util.LinkedHashSet;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class SeenSetTest {

  @Test
  void holdsTheNewestIdsUpToItsCapacity() {
    SeenSet seen = new SeenSet(3);
    for (int i = 0; i < 4; i++) {
      assertThat(seen.add(id(i), 1)).isTrue();
    }
    assertThat(seen.size()).isEqualTo(3);
    assertThat(seen.contains(id(0))).isFalse();
    assertThat(seen.contains(id(3))).isTrue();
    assertThat(seen.add(id(3), 1)).isFalse();
    assertThat(seen.contains(id(1))).isTrue();
  }

  @Test
  void listsOfferedAndServableIdsNewestFirst() {
    SeenSet seen = new SeenSet(4);
    for (int i = 1; i <= 4; i++) {
      seen.add(id(i), i);
    }
    assertThat(seen.newest(2))
        .containsExactly(new Announcement(id(4), 4), new Announcement(id(3), 3));
    seen.gone(id(3));
    assertThat(seen.newest(9))
        .containsExactly(new Announcement(id(4), 4), new Announcement(id(2), 2));
    assertThat(seen.newest(0)).isEmpty();
  }

  @Test
  void aCapacityOfOneHoldsTheLastId() {
    SeenSet seen = new SeenSet(1);
    for (int i = 0; i < 100; i++) {
      assertThat(seen.add(id(i), 1)).isTrue();
      assertThat(seen.add(id(i), 1)).isFalse();
      assertThat(seen.contains(id(i - 1))).isFalse();
      assertThat(seen.size()).isEqualTo(1);
    }
  }

  @Test
  void keepsItsIdsAcrossPages() {
    SeenSet seen = new SeenSet(30_000);
    seen.reserve(9_000);
    for (int i = 0; i < 50_000; i++) {
      assertThat(seen.add(id(i), i)).isTrue();
      assertThat(seen.contains(id(i / 2))).isTrue();
    }

    for (int i = 0; i < 50_000; i++) {
      assertThat(seen.numberOf(id(i))).isEqualTo(i < 20_000 ? -1 : i);
    }
    for (int i = 20_000; i < 50_000; i++) {
      assertThat(seen.numbered(i)).contains(new Announcement(id(i), i));
    }
  }

  @Test
  void acceptsIdOfZeroes() {
    SeenSet seen = new SeenSet(2);
    TxId zero = new TxId(0, 0, 0, 0);
    assertThat(seen.contains(zero)).isFalse();
    assertThat(seen.add(zero, 1)).isTrue();
    assertThat(seen.contains(zero)).isTrue();
  }

  /**
   * Compared with a set of objects: all sizes, growth, eviction, and IDs that share their low bits.
   */
  @Test
  @Tag("random")
  @Tag("system")
  void behavesLikeInsertionOrderedSet() {
    for (int seed : Seeds.range(0, 300)) {
      SplittableRandom random = new SplittableRandom(seed);
      int capacity = 1 + random.nextInt(seed % 3 == 0 ? 8 : 400);
      int range = 1 + random.nextInt(3 * capacity);
      // IDs that differ in few bits of one word form one cluster of the table, or wrap around it.
      int shift = random.nextInt(64);
      SeenSet seen = new SeenSet(capacity);
      LinkedHashSet<TxId> reference = new LinkedHashSet<>();
      for (int i = 0; i < 2_000; i++) {
        long n = random.nextInt(range);
        TxId id =
            switch (seed % 4) {
              case 0 -> id((int) n);
              case 1 -> new TxId(n, -1L, 0, 0);
              case 2 -> new TxId(0, n << shift, 7, 7);
              default -> new TxId(0, -(n % 16) - 1, n, 0);
            };
        assertThat(seen.contains(id)).as("seed %d", seed).isEqualTo(reference.contains(id));
        if (random.nextInt(4) != 0) {
          boolean fresh = reference.add(id);
          assertThat(seen.add(id, 1)).as("seed %d", seed).isEqualTo(fresh);
          if (reference.size() > capacity) {
            reference.removeFirst();
          }
        }
        assertThat(seen.size()).as("seed %d", seed).isEqualTo(reference.size());
      }
      for (TxId id : reference) {
        assertThat(seen.contains(id)).as("seed %d", seed).isTrue();
      }
    }
  }

  @Test
  void forgottenIdCanReturnAndOutlivesItsOldPlace() {
    SeenSet seen = new SeenSet(100);
    seen.add(id(0), 1);
    seen.add(id(1), 1);
    seen.invalid(id(0));
    seen.invalid(id(1));
    seen.gone(id(0));
    seen.forgetInvalid();
    for (int i = 2; i < 99; i++) {
      seen.add(id(i), 1);
    }
    assertThat(seen.contains(id(1))).as("after the table has grown").isFalse();

    assertThat(seen.add(id(0), 7)).isTrue();
    seen.add(id(99), 1);
    seen.add(id(100), 1);

    assertThat(seen.sizeOf(id(0))).isEqualTo(7);
    assertThat(seen.contains(id(2))).isTrue();
  }
}
