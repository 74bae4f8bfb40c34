package dev.sorcha.peer.core.gossip;

import static dev.sorcha.peer.core.Samples.START;
import static dev.sorcha.peer.core.Samples.effects;
import static dev.sorcha.peer.core.Samples.id;
import static dev.sorcha.peer.core.Samples.only;
import static dev.sorcha.peer.core.Samples.peer;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.model.TxId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The limits on reads that peers can cause by asking for acknowledgements. */
final class StoreChecksTest {

  private final SeenSet seen = new SeenSet(10_000);
  private final StoreChecks checks = new StoreChecks(seen);
  private final List<Boolean> results = new ArrayList<>();

  private boolean asks(int asker, int number, int sizeBytes) {
    seen.add(id(number), sizeBytes);
    return checks.add(Optional.of(peer(asker)), id(number), (stored, _, _) -> results.add(stored));
  }

  private List<TxId> nextBatch() {
    Effects out = effects();
    checks.onBatchEnded(out);
    return only(Effect.CheckStored.class, out.written()).stream()
        .flatMap(check -> check.ids().stream())
        .toList();
  }

  @Test
  void largeBodiesAreReadOneBatchAtATime() {
    asks(1, 1, 10 << 20);
    asks(1, 2, 10 << 20);
    assertThat(nextBatch()).containsExactly(id(1));
    assertThat(nextBatch()).isEmpty();

    checks.onChecked(List.of(id(1)), START, effects());
    assertThat(nextBatch()).containsExactly(id(2));
    checks.onChecked(List.of(), START, effects());
    assertThat(results).containsExactly(true, false);
  }

  @Test
  void floodOfOnePeerNeitherExcludesNorDelaysAnother() {
    for (int i = 0; i < StoreChecks.MAX_PER_ASKER; i++) {
      assertThat(asks(1, i, 100)).isTrue();
    }
    assertThat(asks(1, 9_000, 100)).isFalse();
    assertThat(asks(2, 9_001, 100)).isTrue();

    assertThat(nextBatch()).startsWith(id(0), id(9_001));
  }
}
