package dev.sorcha.peer.store.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Input;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When the store reports that it cannot store, and what ends that. */
final class WritabilityTest {
  private final List<Input> said = new ArrayList<>();
  private boolean hasRoom = true;
  private boolean canWrite = true;
  private int trials;
  private long nanos;
  private final Writability writability =
      new Writability(() -> hasRoom, this::trial, said::add, () -> nanos);

  private boolean trial() {
    trials++;
    return canWrite;
  }

  private void pass(int seconds) {
    for (int i = 0; i < seconds; i++) {
      nanos += Duration.ofSeconds(1).toNanos();
      writability.review();
    }
  }

  @Test
  void healthyStoreMakesNoTrialWrite() {
    pass(3_600);

    assertThat(trials).isZero();
    assertThat(said).isEmpty();
  }

  @Test
  void onlyASuccessfulWriteEndsTheState() {
    hasRoom = false;
    pass(1);
    hasRoom = true;
    canWrite = false;
    pass(10);
    assertThat(said).containsExactly(new Input.StorageChanged(false));

    canWrite = true;
    pass(10);
    assertThat(said).hasSize(2).endsWith(new Input.StorageChanged(true));
  }

  @Test
  void logThatFailsAfterEachTrialIsTriedLessAndLessOften() {
    for (int i = 0; i < 600; i++) {
      writability.onAppendFailed();
      pass(1);
    }

    assertThat(trials).isBetween(5, 10);
  }
}
