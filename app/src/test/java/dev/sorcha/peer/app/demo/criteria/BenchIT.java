package dev.sorcha.peer.app.demo.criteria;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs a small bench, and the real one. */
@Tag("system")
final class BenchIT {

  /** The target of 500 ms depends on the machine, and is left to the long test. */
  @Test
  void smallNetworkMeetsEveryTargetButThatOfLatency() throws Exception {
    List<Criterion> criteria = BenchProcess.run(new BenchSettings(4, 1, 10, 20, 200));

    assertThat(criteria)
        .extracting(Criterion::id)
        .containsExactly("SC-001", "SC-002", "SC-003", "SC-004", "SC-005", "SC-006");
    assertThat(criteria).allSatisfy(one -> assertThat(one.value()).as(one.id()).isPositive());
    assertThat(criteria).filteredOn(one -> !one.id().equals("SC-004")).allMatch(Criterion::pass);
    // The 95th percentile cannot exceed the slowest transaction.
    assertThat(criteria.get(3).value()).isLessThanOrEqualTo(criteria.get(2).value());
  }

  @Test
  void reportsNoMemoryIfTheTableDoesNotFill() throws Exception {
    // A node keeps 1,000 peers by default.
    BenchFigures.Memory memory = FullTable.measure(1_200);

    assertThat(memory.megabytes()).isInfinite();
    assertThat(memory.peers()).isBetween(900, 1_000);
  }

  @Test
  @Tag("long")
  void allCriteriaPass() throws Exception {
    assertThat(BenchProcess.run(new BenchSettings(50, 3, 60, 2, 1_000)))
        .hasSize(6)
        .allMatch(Criterion::pass);
  }
}
