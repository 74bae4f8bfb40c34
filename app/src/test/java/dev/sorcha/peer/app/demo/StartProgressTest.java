package dev.sorcha.peer.app.demo;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class StartProgressTest {

  private final AtomicLong nanos = new AtomicLong();
  private final List<String> lines = new ArrayList<>();
  private final StartProgress progress = new StartProgress(50, nanos::get, lines::add);

  @Test
  void quickStartPrintsNothing() {
    start(50, Duration.ofMillis(90));

    assertThat(lines).isEmpty();
  }

  @Test
  void slowStartPrintsOneLineEveryFiveSeconds() {
    start(12, Duration.ofSeconds(1));

    assertThat(lines).containsExactly("5 of 50 nodes are running", "10 of 50 nodes are running");
  }

  private void start(int nodes, Duration each) {
    for (int count = 1; count <= nodes; count++) {
      nanos.addAndGet(each.toNanos());
      progress.reached(StartProgress.Step.STARTED, count);
    }
  }
}
