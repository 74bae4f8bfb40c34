package dev.sorcha.peer.seeds;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectUniqueId;
import static org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder.request;

import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.engine.TestTag;
import org.junit.platform.engine.reporting.ReportEntry;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/** The tests with the tag {@code random}, named {@code Class#method}. They run one at a time. */
final class RandomTests {

  /** Interrupts a test that hangs, so that the others get their turn. */
  private static final String TIMEOUT = "20m";

  private static final int MAX_STACK_LINES = 40;

  private final Launcher launcher = LauncherFactory.create();
  private final Map<String, String> uniqueIds = new TreeMap<>();
  private final Set<String> mainTests = new TreeSet<>();
  private final Map<String, Long> reached = new TreeMap<>();
  private final ExcusedShares excused = new ExcusedShares();

  enum Outcome {
    PASSED,
    FAILED,
    SKIPPED
  }

  RandomTests(List<? extends DiscoverySelector> places) {
    TestPlan plan =
        launcher.discover(
            request().selectors(places).filters(TagFilter.includeTags("random")).build());
    for (TestIdentifier root : plan.getRoots()) {
      for (TestIdentifier test : plan.getDescendants(root)) {
        if (test.getSource().orElse(null) instanceof MethodSource method) {
          String name = method.getJavaClass().getSimpleName() + "#" + method.getMethodName();
          uniqueIds.put(name, test.getUniqueId());
          if (test.getTags().contains(TestTag.create(SeedSearch.MAIN_TAG))) {
            mainTests.add(name);
          }
        }
      }
    }
  }

  List<String> names() {
    return List.copyOf(uniqueIds.keySet());
  }

  boolean isMain(String name) {
    return mainTests.contains(name);
  }

  /** How often the runs so far have reached each situation that their tests report. */
  Map<String, Long> reached() {
    return Collections.unmodifiableMap(reached);
  }

  /** What the runs so far have excused. */
  ExcusedShares excused() {
    return excused;
  }

  private final class EntryCounter implements TestExecutionListener {
    @Override
    public void reportingEntryPublished(TestIdentifier test, ReportEntry entry) {
      entry
          .getKeyValuePairs()
          .forEach((key, count) -> {
            excused.addEntry(key, count);
            if (key.startsWith(SeedSearch.REACHED)) {
              reached.merge(
                  key.substring(SeedSearch.REACHED.length()), Long.parseLong(count), Long::sum);
            }
          });
    }
  }

  /** Runs a test with a seed, and writes its output and its failures to the log. */
  Outcome run(String name, int seed, Path log) throws IOException {
    String uniqueId = uniqueIds.get(name);
    if (uniqueId == null) {
      throw new IllegalArgumentException(name + " (expected: a test with the tag 'random')");
    }
    SummaryGeneratingListener listener = new SummaryGeneratingListener();
    PrintStream out = System.out;
    PrintStream err = System.err;
    try (PrintStream captured = new PrintStream(Files.newOutputStream(log), true, UTF_8)) {
      System.setOut(captured);
      System.setErr(captured);
      System.setProperty(Seeds.PROPERTY, Integer.toString(seed));
      launcher.execute(
          request()
              .selectors(selectUniqueId(uniqueId))
              .configurationParameter("junit.jupiter.execution.timeout.default", TIMEOUT)
              .build(),
          listener,
          new EntryCounter());
      TestExecutionSummary summary = listener.getSummary();
      summary.printFailuresTo(new PrintWriter(captured, true, UTF_8), MAX_STACK_LINES);
      if (summary.getTotalFailureCount() > 0) {
        return Outcome.FAILED;
      }
      return summary.getTestsSucceededCount() > 0 ? Outcome.PASSED : Outcome.SKIPPED;
    } finally {
      System.clearProperty(Seeds.PROPERTY);
      System.setOut(out);
      System.setErr(err);
    }
  }
}
