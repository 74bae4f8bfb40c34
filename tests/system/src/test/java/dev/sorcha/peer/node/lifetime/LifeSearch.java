package dev.sorcha.peer.node.lifetime;

import dev.sorcha.peer.seeds.ExcusedShares;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.io.Writer;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;

/**
 * Runs the lives of consecutive seeds in one {@link LifeWorker} for each processor, and goes on
 * after a failure. {@code ./verify --lives} starts it with the folder for the histories of
 * failures, the number of lives and the first seed.
 */
public final class LifeSearch {

  /** A life takes seconds, so one that takes this long hangs. */
  private static final long LIFE_TIMEOUT_MINUTES = 20;

  /** Progress is printed after so many lives, so that an interrupted search is not in vain. */
  private static final int REPORT_INTERVAL = 100;

  private final Path histories;
  private final PrintStream out;
  private final ExcusedShares shares = new ExcusedShares();
  private final Map<String, List<Long>> failuresByRule = new TreeMap<>();
  private final List<LifeWorker.Result> lives = new ArrayList<>();
  private int failed;

  LifeSearch(Path histories, PrintStream out) {
    this.histories = histories;
    this.out = out;
  }

  public static void main(String[] args) throws Exception {
    LifeSearch search = new LifeSearch(Files.createDirectories(Path.of(args[0])), System.out);
    search.run(Long.parseLong(args[2]), Integer.parseInt(args[1]));
    System.exit(search.report() ? 0 : 1);
  }

  private void run(long first, int count) throws Exception {
    int workers = Math.min(count, Runtime.getRuntime().availableProcessors());
    out.printf("seeds %d to %d, in %d JVMs%n", first, first + count - 1, workers);
    AtomicLong next = new AtomicLong(first);
    Callable<Void> lane =
        () -> {
          while (next.get() < first + count) {
            runWorker(next, first + count);
          }
          return null;
        };
    try (ExecutorService lanes = Executors.newFixedThreadPool(workers)) {
      for (Future<Void> ended :
          lanes.invokeAll(Stream.generate(() -> lane).limit(workers).toList())) {
        ended.get();
      }
    }
  }

  /** Gives seeds to one JVM, until none is left or the JVM has ended. */
  private void runWorker(AtomicLong next, long end) throws IOException {
    Process worker =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-ea",
                "-XX:+UseSerialGC",
                "-Xms1g",
                "-Xmx2g",
                "-XX:+ExitOnOutOfMemoryError",
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                LifeWorker.class.getName(),
                histories.toString())
            .redirectError(Redirect.INHERIT)
            .start();
    try (Writer seeds = worker.outputWriter();
        BufferedReader results = worker.inputReader();
        var timer = Executors.newSingleThreadScheduledExecutor()) {
      for (long seed = next.getAndIncrement(); seed < end; seed = next.getAndIncrement()) {
        seeds.append(seed + "\n").flush();
        Future<?> timeout =
            timer.schedule(worker::destroyForcibly, LIFE_TIMEOUT_MINUTES, TimeUnit.MINUTES);
        String line = results.readLine();
        var _ = timeout.cancel(false);
        if (line == null || !line.startsWith("{")) {
          worker.destroyForcibly();
          add(
              new LifeWorker.Result(
                  seed, List.of("JVM_ENDS_OR_HANGS"), List.of(), Map.of(), Rates.NONE, 0));
          return;
        }
        add(JsonMapper.shared().readValue(line, LifeWorker.Result.class));
      }
    }
  }

  synchronized void add(LifeWorker.Result life) {
    lives.add(life);
    life.excuses().forEach(shares::addEntry);
    for (String rule : life.broken()) {
      failuresByRule.computeIfAbsent(rule, _ -> new ArrayList<>()).add(life.seed());
    }
    if (!life.broken().isEmpty()) {
      failed++;
      out.printf(
          "FAILED   %4$s seed %1$d breaks %2$s%n         history: %3$s%n"
              + "         repeat: ./verify --long --only LifetimeTest --seed %1$d%n",
          life.seed(),
          life.broken(),
          LifeWorker.historyOf(histories, life.seed()),
          Scenario.isMild(life.seed()) ? "mild" : "harsh");
    }
    if (lives.size() % REPORT_INTERVAL == 0) {
      out.printf("%d lives so far, %d failed%n", lives.size(), failed);
    }
  }

  /** Prints the totals, and returns whether all lives have passed. */
  synchronized boolean report() {
    for (Situation situation : Situation.values()) {
      long count = lives.stream().filter(it -> it.reached().contains(situation)).count();
      out.printf("%7d lives reached %s%n", count, situation);
    }
    out.printf("These seeds together reach all of that: %s%n", cover());
    shares.lines().forEach(out::println);
    failuresByRule.forEach(
        (rule, seeds) -> out.printf("%7d lives broke %s: %s%n", seeds.size(), rule, seeds));
    out.printf(
        "%d lives had validators%n",
        lives.stream().filter(it -> Scenario.hasValidators(it.seed())).count());
    List<LifeWorker.Result> harsh =
        lives.stream().filter(it -> !Scenario.isMild(it.seed())).toList();
    out.printf(
        "%d harsh lives had %s%n",
        harsh.size(),
        harsh.stream().map(LifeWorker.Result::rates).reduce(Rates.NONE, Rates::plus).describe());
    out.printf(
        Locale.ROOT,
        "%d lives, %d failed, %.1f s of CPU time for each%n",
        lives.size(),
        failed,
        lives.stream().mapToLong(LifeWorker.Result::cpuMillis).sum() / 1e3 / lives.size());
    return failed == 0;
  }

  /** Chooses the seeds that add the most situations for their CPU time, one after the other. */
  private List<Long> cover() {
    Set<Situation> missing = EnumSet.noneOf(Situation.class);
    lives.forEach(it -> missing.addAll(it.reached()));
    Comparator<LifeWorker.Result> byGain =
        Comparator.comparingDouble(
            it -> it.reached().stream().filter(missing::contains).count() / (it.cpuMillis() + 1.0));
    List<Long> seeds = new ArrayList<>();
    while (!missing.isEmpty()) {
      LifeWorker.Result best = Collections.max(lives, byGain);
      best.reached().forEach(missing::remove);
      seeds.add(best.seed());
    }
    return seeds;
  }
}
