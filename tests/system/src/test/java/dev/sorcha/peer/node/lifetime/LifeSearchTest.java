package dev.sorcha.peer.node.lifetime;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

@ExtendWith(QuietNodes.class)
final class LifeSearchTest {

  private final ByteArrayOutputStream printed = new ByteArrayOutputStream();

  @TempDir Path histories;

  @Test
  void reportCountsFailuresByRuleAndSumsTheExcusesOfAllLives() {
    LifeSearch search = new LifeSearch(histories, new PrintStream(printed, true, UTF_8));
    Map<String, String> excuses = Map.of("owed messages", "100", "excused messages PRUNED", "5");
    List<Situation> reached = List.of(Situation.FULL_OUTBOX);

    search.add(
        new LifeWorker.Result(1, List.of("A", "B"), reached, excuses, new Rates(500, 0, 0), 1_000));
    search.add(
        new LifeWorker.Result(2, List.of(), reached, excuses, new Rates(2_000, 3, 1), 2_000));
    search.add(new LifeWorker.Result(3, List.of("A"), List.of(), Map.of(), Rates.NONE, 3_000));

    assertThat(search.report()).isFalse();
    assertThat(printed.toString(UTF_8))
        .contains(
            "2 lives broke A: [1, 3]",
            "1 lives broke B: [1]",
            "2 lives reached FULL_OUTBOX",
            "0 lives reached LOSS_REPORTED",
            "These seeds together reach all of that: [1]",
            "5.00% of 200 owed deliveries of messages were excused",
            "FAILED   mild seed 3",
            "1 harsh lives had 1.50 needless warnings and 0.50 repeats per thousand of 2000",
            "3 lives, 2 failed, 2.0 s of CPU time for each");
  }

  @Test
  @Tag("long")
  void failedLifeLeavesItsHistory() throws Exception {
    LifeWorker.Result life = LifeWorker.live(6, histories, PlantedBug.PRUNES_TOO_EARLY);

    assertThat(life.broken()).contains("PRUNING_HAS_A_CAUSE");
    assertThat(LifeWorker.historyOf(histories, 6)).content().contains("BROKEN PRUNING_HAS_A_CAUSE");
  }
}
