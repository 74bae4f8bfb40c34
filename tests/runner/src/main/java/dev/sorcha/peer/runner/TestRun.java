package dev.sorcha.peer.runner;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Supplier;

/**
 * Runs test classes in several lanes.
 *
 * <p>{@code TestRun REPORTS RERUNS TAGS CLASSES MINUTES [JVM_OPTION…] MODULE…} runs the tests that
 * match the tag expression, in the classes whose simple names match the regular expression, for at
 * most that many minutes each. Among the modules, {@code tags=TAGS} replaces the expression for the
 * later ones. It exits with 1 if a test failed, if none ran, or if one was skipped and the
 * environment variable {@code CI} is set.
 */
public final class TestRun {

  /** A lane can launch several nodes, so memory limits the lanes of a large machine. */
  private static final int MAX_LANES = 6;

  /**
   * Two lanes for each processor, because tests with real nodes wait for timers half of the time.
   * The simulations' lane takes what they leave.
   */
  private static final int LANES =
      Math.min(2 * Runtime.getRuntime().availableProcessors(), MAX_LANES);

  private static final String TAGS_ARGUMENT = "tags=";

  record Settings(
      Path reports,
      Reruns reruns,
      Duration classTimeout,
      List<String> jvmOptions,
      boolean skipsFail) {}

  private final Settings settings;
  private final Schedule schedule;
  private final Report report;

  TestRun(List<Suite> suites, Settings settings, PrintStream out) {
    this.settings = settings;
    schedule = new Schedule(suites);
    report = new Report(out, suites.stream().mapToInt(suite -> suite.waiting().size()).sum());
  }

  public static void main(String[] args)
      throws IOException, InterruptedException, ExecutionException {
    List<String> jvmOptions = new ArrayList<>();
    List<Suite> suites = new ArrayList<>();
    String tags = args[2];
    for (String argument : List.of(args).subList(5, args.length)) {
      if (argument.startsWith("-")) {
        jvmOptions.add(argument);
      } else if (argument.startsWith(TAGS_ARGUMENT)) {
        tags = argument.substring(TAGS_ARGUMENT.length());
      } else {
        suites.addAll(Suite.of(Path.of(argument), tags, name -> name.matches(args[3])));
      }
    }
    Settings settings =
        new Settings(
            Path.of(args[0]),
            Reruns.parse(Files.readAllLines(Path.of(args[1]))),
            Duration.ofMinutes(Long.parseLong(args[4])),
            jvmOptions,
            !System.getenv().getOrDefault("CI", "").isEmpty());
    System.exit(new TestRun(suites, settings, System.out).run() ? 0 : 1);
  }

  /** Runs all classes, and returns whether the run has passed. */
  boolean run() throws IOException, InterruptedException, ExecutionException {
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      List<Future<?>> lanes = new ArrayList<>();
      lanes.add(startLane(threads, schedule::nextSimulation));
      for (int i = 0; i < LANES; i++) {
        lanes.add(startLane(threads, schedule::next));
      }
      for (Future<?> lane : lanes) {
        lane.get();
      }
    }
    return report.finish(settings.reports().resolve("times.txt"), settings.skipsFail());
  }

  private Future<?> startLane(ExecutorService threads, Supplier<Optional<Suite>> suites) {
    return threads.submit(() -> {
      for (Optional<Suite> suite = suites.get(); suite.isPresent(); suite = suites.get()) {
        Queue<String> waiting = suite.get().waiting();
        for (String first = waiting.poll(); first != null; first = waiting.poll()) {
          runUntilFailure(suite.get(), first);
        }
      }
      return null;
    });
  }

  /** Runs classes in one JVM. A failure ends it, so that the remains cannot fail other classes. */
  private void runUntilFailure(Suite suite, String first) throws IOException, InterruptedException {
    TestJvm jvm = new TestJvm(suite, settings.jvmOptions());
    try {
      for (String type = first; type != null; type = suite.waiting().poll()) {
        long startNanos = System.nanoTime();
        Duration cpuBefore = jvm.cpuTime();
        Path folder = settings.reports().resolve(suite.module().getFileName());
        ClassResult result = jvm.run(type, settings.classTimeout());
        if (!result.failed().isEmpty() && settings.reruns().allow(type)) {
          Path firstLog = folder.resolve(type + "-first.log");
          jvm.saveOutput(firstLog);
          report.onRerun(result, firstLog);
          jvm.stop();
          jvm = new TestJvm(suite, settings.jvmOptions());
          cpuBefore = Duration.ZERO;
          result = jvm.run(type, settings.classTimeout());
        }
        Path log = folder.resolve(type + ".log");
        if (!result.isEmpty()) {
          jvm.saveOutput(log);
        }
        String name = ClassResult.simpleName(type) + " in " + suite.module();
        Duration time = Duration.ofNanos(System.nanoTime() - startNanos);
        report.onResult(new Report.Timing(name, time, jvm.cpuTime().minus(cpuBefore)), result, log);
        if (!result.failed().isEmpty()) {
          return;
        }
      }
    } finally {
      jvm.stop();
    }
  }
}
