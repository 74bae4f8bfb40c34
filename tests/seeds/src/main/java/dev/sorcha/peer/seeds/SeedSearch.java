package dev.sorcha.peer.seeds;

import static org.junit.platform.engine.discovery.DiscoverySelectors.selectPackage;

import dev.sorcha.peer.seeds.RandomTests.Outcome;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * Searches for seeds with which a random test fails. It draws new ones until its time is over. A
 * failure does not end the search.
 *
 * <p>{@code ./verify --long} starts one search for each processor, and each takes its own share of
 * the tests. The arguments are the folder for logs, the seconds, this search's number from 0, the
 * number of searches, the beginning of the tests' names, and optionally the only seed to run.
 */
public final class SeedSearch {

  /** The tag of the random tests that get half of the time of every search. */
  public static final String MAIN_TAG = "main-search";

  /** Begins the key of a report entry that says how often a run has reached a situation. */
  public static final String REACHED = "reached ";

  /** A search of this length, as in {@code ./verify --all}, must reach every situation. */
  private static final Duration FULL_SEARCH = Duration.ofMinutes(15);

  /** The rarest situations occur in about one life in forty. */
  static final int MAX_EXTRA_SEEDS = 200;

  private final RandomTests tests;
  private final Path logs;
  private final PrintStream report;
  private final Random random = new Random();
  private boolean failed;

  record Run(String test, int seed) {}

  SeedSearch(RandomTests tests, Path logs, PrintStream report) throws IOException {
    this.tests = tests;
    this.logs = Files.createDirectories(logs);
    this.report = report;
  }

  public static void main(String[] args) throws IOException {
    Duration budget = Duration.ofSeconds(Long.parseLong(args[1]));
    int lane = Integer.parseInt(args[2]);
    int lanes = Integer.parseInt(args[3]);
    String prefix = args[4];
    RandomTests tests = new RandomTests(List.of(selectPackage("dev.sorcha.peer")));
    List<String> chosen = tests.names().stream().filter(name -> name.startsWith(prefix)).toList();
    if (chosen.isEmpty()) {
      System.err.println("--only: " + prefix + " (expected: one of " + tests.names() + ")");
      System.exit(64);
    }
    SeedSearch search = new SeedSearch(tests, Path.of(args[0]), System.out);
    if (args.length > 5) {
      search.replay(chosen.stream().map(test -> new Run(test, Integer.parseInt(args[5]))).toList());
    } else {
      List<String> others = chosen.stream().filter(name -> !tests.isMain(name)).toList();
      List<String> own = new ArrayList<>(chosen.stream().filter(tests::isMain).toList());
      // With fewer tests than searches, several searches draw seeds for the same test.
      own.addAll(others.size() < lanes ? others : share(others, lane, lanes));
      search.search(own, budget);
    }
    // Tests may leave threads behind.
    System.exit(search.hasFailed() ? 1 : 0);
  }

  private static <T> List<T> share(List<T> all, int lane, int lanes) {
    return IntStream.range(0, all.size())
        .filter(i -> i % lanes == lane)
        .mapToObj(all::get)
        .toList();
  }

  boolean hasFailed() {
    return failed;
  }

  /** Runs these tests with new seeds until the budget is spent. */
  void search(List<String> names, Duration budget) throws IOException {
    long began = System.nanoTime();
    // A budget that is too short for all tests should not always leave out the same ones.
    List<String> order = new ArrayList<>(names);
    Collections.shuffle(order, random);
    TimeShares shares = new TimeShares(order, tests::isMain);
    Optional<String> test = shares.next(budget.minus(since(began)));
    while (test.isPresent()) {
      runNewSeed(test.get(), shares);
      test = shares.next(budget.minus(since(began)));
    }
    boolean isFullSearch = budget.compareTo(FULL_SEARCH) >= 0;
    if (isFullSearch) {
      seekMissingSituations(shares);
    }
    for (String name : names) {
      TimeShares.Share share = shares.all().get(name);
      if (share != null) {
        report.printf("%7d new seeds, %d failed  %s%n", share.runs(), share.failures(), name);
      }
    }
    reportSituations(isFullSearch);
    tests.excused().lines().forEach(report::println);
  }

  /** Runs the main tests beyond the budget, because a slow machine may draw too few seeds in it. */
  void seekMissingSituations(TimeShares shares) throws IOException {
    for (int i = 0; i < MAX_EXTRA_SEEDS && !failed && tests.reached().containsValue(0L); i++) {
      for (String test : shares.all().keySet().stream().filter(tests::isMain).toList()) {
        runNewSeed(test, shares);
      }
    }
  }

  private void runNewSeed(String test, TimeShares shares) throws IOException {
    long start = System.nanoTime();
    Outcome outcome = run(new Run(test, random.nextInt(Seeds.MAX)));
    shares.onRun(test, since(start), outcome == Outcome.FAILED);
    if (outcome == Outcome.SKIPPED) {
      shares.remove(test);
    }
  }

  /** Prints how often each situation was reached. In a full search, a count of 0 is a failure. */
  void reportSituations(boolean isFullSearch) {
    tests
        .reached()
        .forEach((situation, count) -> {
          if (count == 0 && isFullSearch) {
            failed = true;
            report.printf("FAILED   no seed reached %s%n", situation);
          } else {
            report.printf("%7d seeds reached %s%n", count, situation);
          }
        });
  }

  void replay(List<Run> runs) throws IOException {
    for (Run run : runs) {
      if (run(run) == Outcome.PASSED) {
        report.printf("passed   %s %d%n", run.test(), run.seed());
      }
    }
  }

  private Outcome run(Run run) throws IOException {
    Path log = logs.resolve("running-" + ProcessHandle.current().pid() + ".log");
    Outcome outcome = tests.run(run.test(), run.seed(), log);
    switch (outcome) {
      case PASSED -> Files.delete(log);
      case SKIPPED -> {
        Files.delete(log);
        report.printf("SKIPPED  %s cannot run on this machine%n", run.test());
      }
      case FAILED -> {
        failed = true;
        Path kept = logs.resolve(run.test().replace('#', '.') + "-" + run.seed() + ".log");
        Files.move(log, kept, StandardCopyOption.REPLACE_EXISTING);
        report.printf(
            "FAILED   %1$s %2$d%n         output: %3$s%n"
                + "         repeat: ./verify --long --only '%1$s' --seed %2$d%n",
            run.test(), run.seed(), kept);
      }
    }
    return outcome;
  }

  private static Duration since(long nanos) {
    return Duration.ofNanos(System.nanoTime() - nanos);
  }
}
