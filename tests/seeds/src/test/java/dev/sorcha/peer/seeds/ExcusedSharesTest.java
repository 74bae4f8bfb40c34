package dev.sorcha.peer.seeds;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.api.Test;

final class ExcusedSharesTest {
  @Test
  void searchAddsUpTheEntriesOfItsRuns() {
    ExcusedShares run = new ExcusedShares();
    run.count("messages", Optional.empty());
    run.count("messages", Optional.of("PRUNED"));
    run.count("transactions", Optional.empty());
    ExcusedShares search = new ExcusedShares();

    run.toEntries().forEach(search::addEntry);
    run.toEntries().forEach(search::addEntry);
    search.addEntry("another report", "no number");

    assertThat(search.lines())
        .containsExactly(
            " 50.00% of 4 owed deliveries of messages were excused",
            " 50.00%   PRUNED (2)", "  0.00% of 2 owed deliveries of transactions were excused");
  }
}
