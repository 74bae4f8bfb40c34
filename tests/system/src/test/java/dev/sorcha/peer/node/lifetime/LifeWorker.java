package dev.sorcha.peer.node.lifetime;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.sorcha.peer.seeds.ExcusedShares;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;

/**
 * One JVM of a {@link LifeSearch}. It reads seeds from its input, and prints the result of each
 * life as a line of JSON. Its argument is the folder for the histories of failures.
 */
public final class LifeWorker {

  /**
   * @param broken the names of the broken promises
   * @param excuses the entries of {@link ExcusedShares}
   * @param cpuMillis the time of the life's thread, without the compiler
   */
  record Result(
      long seed,
      List<String> broken,
      List<Situation> reached,
      Map<String, String> excuses,
      Rates rates,
      long cpuMillis) {}

  private LifeWorker() {}

  public static void main(String[] args) throws IOException {
    PrintStream results = System.out;
    System.setOut(System.err);
    QuietNodes.silence();
    var seeds = new BufferedReader(new InputStreamReader(System.in, US_ASCII));
    for (String line = seeds.readLine(); line != null; line = seeds.readLine()) {
      Result result = live(Long.parseLong(line), Path.of(args[0]), PlantedBug.NONE);
      results.println(JsonMapper.shared().writeValueAsString(result));
    }
    // Nodes may leave threads behind.
    System.exit(0);
  }

  static Path historyOf(Path histories, long seed) {
    return histories.resolve(seed + ".log");
  }

  static Result live(long seed, Path histories, PlantedBug bug) throws IOException {
    long began = cpuMillis();
    Transcript life;
    try {
      life = Folders.inTemporary(root -> Lifetime.search(seed, root, bug));
    } catch (RuntimeException | AssertionError | StackOverflowError defect) {
      StringWriter trace = new StringWriter();
      defect.printStackTrace(new PrintWriter(trace));
      Files.writeString(historyOf(histories, seed), trace.toString());
      return new Result(
          seed, List.of("RUN_BREAKS_OFF"), List.of(), Map.of(), Rates.NONE, cpuMillis() - began);
    }
    if (!life.broken().isEmpty()) {
      Files.writeString(historyOf(histories, seed), life + "\n");
    }
    ExcusedShares shares = new ExcusedShares();
    life.excuses.addTo(shares);
    return new Result(
        seed,
        life.broken().keySet().stream().map(Promise::name).toList(),
        Stream.of(Situation.values()).filter(life::hasReached).toList(),
        shares.toEntries(),
        life.rates(),
        cpuMillis() - began);
  }

  private static long cpuMillis() {
    return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() / 1_000_000;
  }
}
