package dev.sorcha.peer.runner;

import dev.sorcha.peer.runner.ClassResult.Problem;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Prints a run's progress once a minute, each failure in full, and a summary. Thread-safe. */
final class Report {

  private static final int SUMMARY_LINES = 10;
  private static final int SLOWEST_SHOWN = 5;
  private static final int MAX_OUTPUT_LINES = 40;

  record Timing(String name, Duration time, Duration cpuTime) {}

  private final PrintStream out;
  private final int classes;
  private final long startNanos = System.nanoTime();
  private final List<Timing> timings = new ArrayList<>();
  private final List<Problem> failed = new ArrayList<>();
  private final List<Problem> rerun = new ArrayList<>();
  private final List<Problem> skipped = new ArrayList<>();
  private long shownMinutes;
  private int finished;
  private int passed;

  Report(PrintStream out, int classes) {
    this.out = out;
    this.classes = classes;
  }

  /** Notes the failures of a class that will run again. */
  synchronized void onRerun(ClassResult result, Path log) throws IOException {
    rerun.addAll(result.failed());
    printFailures("RERUN  ", result, log);
  }

  synchronized void onResult(Timing timing, ClassResult result, Path log) throws IOException {
    passed += result.passed();
    failed.addAll(result.failed());
    skipped.addAll(result.skipped());
    if (!result.isEmpty()) {
      timings.add(timing);
    }
    if (!result.failed().isEmpty()) {
      printFailures("FAILED ", result, log);
    }
    finished++;
    Duration elapsed = Duration.ofNanos(System.nanoTime() - startNanos);
    if (elapsed.toMinutes() > shownMinutes) {
      shownMinutes = elapsed.toMinutes();
      out.printf(
          "%5d s  %d tests have passed; %d classes are left%n",
          elapsed.toSeconds(), passed, classes - finished);
    }
  }

  private void printFailures(String label, ClassResult result, Path log) throws IOException {
    for (Problem failure : result.failed()) {
      out.printf("%n%s  %s%n%s%n", label, failure.test(), failure.details().stripTrailing());
    }
    List<String> lines =
        new String(Files.readAllBytes(log), StandardCharsets.UTF_8).lines().toList();
    if (!lines.isEmpty()) {
      out.println("The class's output in " + log + " ends with:");
      lines.stream().skip(Math.max(0, lines.size() - MAX_OUTPUT_LINES)).forEach(out::println);
    }
    out.println();
  }

  /** Prints the summary, saves the time of every class, and returns whether the run has passed. */
  synchronized boolean finish(Path timesFile, boolean skipsFail) throws IOException {
    List<String> times =
        timings.stream()
            .sorted(Comparator.comparing(Timing::time).reversed())
            .map(timing ->
                "%5d s  %4d s CPU  %s"
                    .formatted(
                        timing.time().toSeconds(),
                        Math.max(0, timing.cpuTime().toSeconds()),
                        timing.name()))
            .toList();
    Files.createDirectories(timesFile.getParent());
    Files.write(timesFile, times);
    out.println("The slowest classes (" + timesFile + " has all):");
    times.stream().limit(SLOWEST_SHOWN).forEach(out::println);
    rerun.forEach(problem -> out.println("RERUN    " + problem.test()));
    skipped.forEach(
        problem -> out.println("SKIPPED  " + problem.test() + ": " + problem.details()));
    for (Problem problem : failed) {
      out.println("FAILED   " + problem.test());
      // CI services cut the middle out of a long log, and with it the full report of the failure.
      problem.details().lines().limit(SUMMARY_LINES).forEach(line -> out.println("  " + line));
    }
    boolean failsForSkips = skipsFail && !skipped.isEmpty();
    if (failsForSkips) {
      out.println("A skipped test is a failure in CI.");
    }
    out.printf("tests: %d passed, %d failed, %d skipped%n", passed, failed.size(), skipped.size());
    return finished == classes && failed.isEmpty() && !failsForSkips && passed + skipped.size() > 0;
  }
}
