package dev.sorcha.peer.core.reconcile.sketch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Symbol;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.seeds.Seeds;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DifferenceTest {

  /** Small differences vary; the paper's worst mean is 1.72. */
  @ParameterizedTest
  @CsvSource({
    "0, 40, 1.0",
    "1, 40, 4.0",
    "2, 40, 3.0",
    "10, 40, 2.2",
    "100, 20, 1.8",
    "1000, 6, 1.5",
    "10000, 2, 1.45"
  })
  void findsExactlyWhatDiffersFromFewSymbols(int differences, int seeds, double mostMean) {
    double overhead = 0;
    for (int seed = 0; seed < seeds; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      long[] common = random.longs(random.nextInt(3_000)).toArray();
      int ours = random.nextInt(differences + 1);
      long[] onlyHere = random.longs(ours).toArray();
      long[] onlyThere = random.longs(differences - ours).toArray();
      Difference difference = new Difference(new Sketch(join(common, onlyHere)));
      Sketch there = new Sketch(join(onlyThere, common));

      int step = Math.max(1, differences / 100);
      while (!difference.isDecoded()) {
        int have = difference.symbols();
        assertThat(have).as("seed %d", seed).isLessThan(4 * differences + 20);
        difference.take(there.symbols(have, have + step));
      }

      assertThat(difference.found())
          .as("seed %d", seed)
          .isEqualTo(Arrays.stream(join(onlyHere, onlyThere)).sorted().toArray());
      overhead += (double) difference.symbols() / Math.max(1, differences);
    }
    double mean = overhead / seeds;
    System.out.printf("%d differences: %.2f symbols for each%n", differences, mean);
    assertThat(mean).isLessThanOrEqualTo(mostMean);
  }

  @Test
  void extendingRowKeepsItsSymbols() {
    long[] ids = new SplittableRandom(7).longs(500).toArray();
    List<Symbol> atOnce = new Sketch(ids).symbols(0, 300);
    Sketch inParts = new Sketch(ids);
    List<Symbol> parts = new ArrayList<>(inParts.symbols(0, 1));
    parts.addAll(inParts.symbols(1, 64));
    parts.addAll(inParts.symbols(64, 300));
    assertThat(parts).isEqualTo(atOnce);
    assertThat(inParts.first()).isEqualTo(atOnce.getFirst());
  }

  /** Decoding forged symbols ends, and yields no more IDs than there were symbols. */
  @Test
  @Tag("random")
  void forgedSymbolsYieldAtMostTheirNumber() {
    for (int seed : Seeds.range(0, 200)) {
      SplittableRandom random = new SplittableRandom(seed);
      Difference difference = new Difference(new Sketch(random.longs(200).toArray()));
      long[] few = random.longs(3).toArray();
      for (int batch = 0; batch < 8; batch++) {
        List<Symbol> symbols = new ArrayList<>();
        for (int i = 0; i < 128; i++) {
          // Some look like single IDs, so that peeling continues.
          long id = few[random.nextInt(few.length)];
          symbols.add(
              switch (random.nextInt(3)) {
                case 0 -> new Symbol(id, SymbolIndexes.check(id));
                case 1 -> new Symbol(0, 0);
                default -> new Symbol(random.nextLong(), random.nextInt());
              });
        }
        difference.take(symbols);
        assertThat(difference.found().length)
            .as("seed %d", seed)
            .isLessThanOrEqualTo(difference.symbols() + 1);
      }
    }
  }

  /** Removing this ID from one position restores it at another. */
  @Test
  void decodingEndsWithSelfCancellingSymbols() {
    long id = 42;
    Difference difference = new Difference(new Sketch(new long[0]));
    Symbol single = new Symbol(id, SymbolIndexes.check(id));
    difference.take(LongStream.range(0, 2_048).mapToObj(i -> single).toList());
    assertThat(difference.found().length).isLessThanOrEqualTo(2_049);
  }

  /**
   * An attacker has found two transactions with the same short ID, and gives one to each end: the
   * difference is missed. The next round has another key, and finds it.
   */
  @Test
  void nextKeyResolvesCollision() {
    TxId here = TxId.hash(new byte[] {1});
    TxId there = TxId.hash(new byte[] {2});
    // The control has a key that is known beforehand: both IDs get the same short ID.
    Difference known = new Difference(new Sketch(new long[] {7}));
    known.take(new Sketch(new long[] {7}).symbols(0, 8));
    assertThat(known.isDecoded()).isTrue();
    assertThat(known.found()).isEmpty();

    for (long key = 0; key < 100; key++) {
      ShortIds shortIds = new ShortIds(key, ~key);
      Difference keyed = new Difference(new Sketch(new long[] {shortIds.of(here)}));
      keyed.take(new Sketch(new long[] {shortIds.of(there)}).symbols(0, 64));
      assertThat(keyed.isDecoded()).isTrue();
      assertThat(keyed.found()).hasSize(2);
    }
  }

  private static long[] join(long[] one, long[] other) {
    return LongStream.concat(Arrays.stream(one), Arrays.stream(other)).toArray();
  }
}
