package durable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** A freshly started system with its load generator. Prints and stores what it measures. */
final class Trial implements AutoCloseable {

  static final Path HOME = Path.of(System.getProperty("home"));
  static final Path WORK = Path.of(System.getProperty("work"));
  static final Path RESULTS = WORK.resolve("results.tsv");

  private static final Path DATA = WORK.resolve("data");

  /** Shortens the fixed loads, to try out the harness. */
  private static final double SCALE =
      Double.parseDouble(System.getenv().getOrDefault("DURABLE_SCALE", "1"));

  final Target target;
  final Loader loader;
  private final String system;
  private final int round;

  private Trial(String system, int round, Target target) {
    this.system = system;
    this.round = round;
    this.target = target;
    this.loader = new Loader(target);
  }

  static Trial start(String system, int round) throws Exception {
    return start(system, round, Map.of());
  }

  /**
   * @param environment variables of Sorcha Peer's first node
   */
  static Trial start(String system, int round, Map<String, String> environment) throws Exception {
    // What the previous system left in the page cache must not be written during this trial.
    delete(DATA);
    new ProcessBuilder("sync", "--file-system", WORK.toString()).start().waitFor();
    long began = System.nanoTime();
    Trial trial = new Trial(system, round, target(system, environment));
    try {
      trial.target.start(trial.loader::got);
      Main.say(
          "%s started after %.1f s: %s",
          system, (System.nanoTime() - began) / 1e9, trial.target.facts());
      return trial;
    } catch (Exception failure) {
      trial.close();
      throw failure;
    }
  }

  private static Target target(String system, Map<String, String> environment) {
    Path dir = DATA.resolve(system);
    Path built = WORK.resolve("harness/target");
    return switch (system) {
      case Comparison.OURS -> nodes(dir, "SORCHA_PEER", environment, false);
      case LibraryComparison.LIBRARIES -> nodes(dir, "SORCHA_PEER", environment, true);
      case LibraryComparison.BASELINE -> nodes(dir, "SORCHA_BASELINE", environment, false);
      case LibraryComparison.BASELINE_LIBRARIES -> nodes(dir, "SORCHA_BASELINE", environment, true);
      case Comparison.FLOOR -> new Floor(dir, built.resolve("classes"));
      case "etcd" -> new Etcd(dir, program("ETCD"));
      case "kafka", "kafka-tls" -> new Kafka(dir, built.resolve("lib"), system.endsWith("-tls"));
      default -> throw new IllegalArgumentException("no system " + system);
    };
  }

  private static Sorcha nodes(
      Path dir, String variable, Map<String, String> environment, boolean usesLibrary) {
    Path config = HOME.resolve(usesLibrary ? "pruning.yaml" : "quiet.yaml");
    return new Sorcha(dir, program(variable), config, environment, usesLibrary);
  }

  private static String program(String variable) {
    return Objects.requireNonNull(System.getenv(variable), variable);
  }

  /** Deletes the data and the logs of the last trial. */
  static void cleanUp() throws IOException {
    delete(DATA);
  }

  private static void delete(Path dir) throws IOException {
    if (!Files.exists(dir)) {
      return;
    }
    try (Stream<Path> all = Files.walk(dir)) {
      for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(path);
      }
    }
  }

  double scaled(double seconds) {
    return seconds * SCALE;
  }

  void warmUp(Load load, double seconds) throws Exception {
    print("warm-up", loader.measure(load, scaled(seconds)));
  }

  /** Measures a load, and adds it to the results under this name. */
  Row measure(String name, Load load, double seconds) throws Exception {
    Row row = loader.measure(load, scaled(seconds));
    record(name, row);
    return row;
  }

  void record(String name, Row row) throws IOException {
    Files.writeString(
        RESULTS, print(name, row) + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
  }

  String print(String name, Row row) {
    String line = "system=%s\tround=%d\trow=%s\t%s".formatted(system, round, name, row.line());
    Main.say("%s", line);
    return line;
  }

  @Override
  public void close() throws Exception {
    target.close();
  }
}
