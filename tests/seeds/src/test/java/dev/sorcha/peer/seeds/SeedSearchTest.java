package dev.sorcha.peer.seeds;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import dev.sorcha.peer.seeds.SeedSearch.Run;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.io.TempDir;

final class SeedSearchTest {

  private final ByteArrayOutputStream report = new ByteArrayOutputStream();
  private final RandomTests tests = new RandomTests(List.of(selectClass(Sample.class)));

  @TempDir Path folder;

  /** Maven does not run nested classes by itself. */
  static final class Sample {

    @Test
    @Tag("random")
    void failsUnlessTheSeedIsSeven() {
      assertThat(Seeds.range(0, 100)).containsExactly(7);
    }

    @Test
    void isNotRandom() {
      assertThat(Seeds.next(1)).as("the search must leave this test out").isEqualTo(1);
    }
  }

  static final class SampleLife {
    @Test
    @Tag("random")
    @Tag(SeedSearch.MAIN_TAG)
    void live(TestReporter reporter) {
      reporter.publishEntry(SeedSearch.REACHED + "RAIN", "1");
      reporter.publishEntry(SeedSearch.REACHED + "SNOW", "0");
    }
  }

  static final class SampleWinter {
    @Test
    @Tag("random")
    @Tag(SeedSearch.MAIN_TAG)
    void live(TestReporter reporter) {
      reporter.publishEntry(SeedSearch.REACHED + "SNOW", Seeds.next(1) == 1 ? "0" : "1");
    }
  }

  private SeedSearch newSearch() throws IOException {
    return new SeedSearch(tests, folder, new PrintStream(report, true, UTF_8));
  }

  @Test
  void givenAndNewSeedsContinueAfterAFailure() throws IOException {
    String test = "Sample#failsUnlessTheSeedIsSeven";
    SeedSearch search = newSearch();

    search.replay(List.of(new Run(test, 8), new Run(test, 7)));
    search.search(tests.names(), Duration.ofHours(1));

    assertThat(search.hasFailed()).isTrue();
    assertThat(report.toString(UTF_8))
        .containsSubsequence(
            "FAILED   " + test + " 8",
            "repeat: ./verify --long --only '" + test + "' --seed 8",
            "passed   " + test + " 7",
            TimeShares.MAX_FAILURES + " new seeds, " + TimeShares.MAX_FAILURES + " failed  " + test)
        .doesNotContain("isNotRandom");
    assertThat(folder.resolve("Sample.failsUnlessTheSeedIsSeven-8.log")).content().contains("[8]");
  }

  @Test
  void seedOfAnUnknownTestIsAnError() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> newSearch().replay(List.of(new Run("Sample#gone", 1))))
        .withMessageContaining("Sample#gone");
  }

  @Test
  void mainTestGetsHalfOfTheTimeHoweverManyOthersThereAre() {
    TimeShares shares = new TimeShares(List.of("a", "b", "c", "life"), "life"::equals);
    for (int run = 0; run < 60; run++) {
      String next = shares.next(Duration.ofHours(1)).orElseThrow();
      shares.onRun(next, Duration.ofSeconds(next.equals("life") ? 9 : 1), false);
    }

    assertThat(shares.all().values())
        .extracting(it -> it.charged().toSeconds())
        .containsExactly(18L, 18L, 18L, 54L);
  }

  @Test
  void situationThatNoSeedHasReachedFailsOnlyAFullSearch() throws IOException {
    RandomTests lives = new RandomTests(List.of(selectClass(SampleLife.class)));
    SeedSearch search = new SeedSearch(lives, folder, new PrintStream(report, true, UTF_8));
    assertThat(lives.isMain("SampleLife#live")).isTrue();
    lives.run("SampleLife#live", 1, folder.resolve("log"));
    lives.run("SampleLife#live", 2, folder.resolve("log"));

    search.reportSituations(false);
    assertThat(search.hasFailed()).isFalse();
    search.reportSituations(true);
    assertThat(search.hasFailed()).isTrue();
    assertThat(report.toString(UTF_8)).contains("2 seeds reached RAIN", "no seed reached SNOW");
  }

  @Test
  @Tag("system")
  void searchContinuesUntilEverySituationIsReachedOrUpToALimit() throws IOException {
    assertThat(extraSeedsOf(SampleWinter.class)).isEqualTo(1);
    assertThat(extraSeedsOf(SampleLife.class)).isEqualTo(SeedSearch.MAX_EXTRA_SEEDS);
  }

  private int extraSeedsOf(Class<?> sample) throws IOException {
    RandomTests lives = new RandomTests(List.of(selectClass(sample)));
    lives.run(lives.names().getFirst(), 1, folder.resolve("log"));
    TimeShares shares = new TimeShares(lives.names(), lives::isMain);
    new SeedSearch(lives, folder, new PrintStream(report, true, UTF_8))
        .seekMissingSituations(shares);
    return shares.all().values().stream().mapToInt(TimeShares.Share::runs).sum();
  }

  @Test
  void testWithTheLeastTimeRunsNextIfItFitsTheRemainingTime() {
    TimeShares shares = new TimeShares(List.of("slow", "quick"), _ -> false);
    shares.onRun("slow", Duration.ofSeconds(60), false);
    for (int run = 0; run < 61; run++) {
      assertThat(shares.next(Duration.ofHours(1))).contains("quick");
      shares.onRun("quick", Duration.ofMillis(990), false);
    }

    assertThat(shares.next(Duration.ofHours(1))).contains("slow");
    assertThat(shares.next(Duration.ofSeconds(59))).contains("quick");
    assertThat(shares.next(Duration.ZERO)).isEmpty();
  }
}
