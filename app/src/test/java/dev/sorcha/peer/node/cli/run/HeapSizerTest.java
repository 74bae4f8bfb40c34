package dev.sorcha.peer.node.cli.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.node.cli.run.HeapSizer.Sample;
import dev.sorcha.peer.node.cli.run.HeapSizer.Size;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class HeapSizerTest {

  private static final long MEBI = 1 << 20;

  private Sample now = new Sample(Duration.ZERO, Duration.ZERO, 0, 48 * MEBI);
  private final HeapSizer sizer = new HeapSizer(now);

  @Test
  void busyNodeGetsALargeHeapAtOnceAndKeepsIt() {
    assertThat(run(1, 900, 5, 48)).containsExactly(Size.LARGE);
    assertThat(run(300, 900, 5, 248)).isEmpty();
    assertThat(run(300, 100, 0, 248)).as("under a light load").isEmpty();
  }

  @Test
  void heapShrinksOnceWithinAMinuteOfALoadAndGrowsForTheNextOne() {
    assertThat(run(40, 900, 5, 248)).containsExactly(Size.LARGE);

    assertThat(run(60, 5, 0, 48)).containsExactly(Size.SMALL);
    assertThat(run(600, 5, 0, 48)).isEmpty();
    assertThat(run(1, 900, 5, 48)).containsExactly(Size.LARGE);
  }

  @Test
  void idleNodeReturnsTheGarbageOfItsStartAndWhatItGathersSlowly() {
    assertThat(run(30, 5, 0, 48)).containsExactly(Size.SMALL);
    assertThat(run(600, 5, 1, 60)).isEmpty();

    assertThat(run(30, 5, 0, 70)).containsExactly(Size.SMALL);
  }

  /** Samples once a second with this use per second, and returns the sizes that were chosen. */
  private List<Size> run(int seconds, int cpuMillis, int collections, int heapMebibytes) {
    List<Size> chosen = new ArrayList<>();
    for (int i = 0; i < seconds; i++) {
      now =
          new Sample(
              now.time().plusSeconds(1),
              now.cpu().plusMillis(cpuMillis),
              now.collections() + collections,
              heapMebibytes * MEBI);
      sizer
          .onSample(now)
          .ifPresent(size -> {
            chosen.add(size);
            sizer.onResized(size, now);
          });
    }
    return chosen;
  }
}
