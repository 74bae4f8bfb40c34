package durable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Compares topics with the other systems, each after its rate has become steady. */
final class TopicComparison {

  static final String TOPICS = "sorcha-peer-topics";

  /** Another build of Sorcha Peer, such as the last release, with the same client. */
  static final String BASELINE = "baseline";

  static final String BASELINE_TOPICS = "baseline-topics";

  static final String COLD = "one at a time, in the first minute";
  static final String SMALL = "100 bytes, 8,192 in flight";
  static final String KEYED = "own keys, 1,024 in flight";
  static final String SPREAD = "200 topics, 1,024 in flight";
  static final String TYPESCRIPT = "TypeScript, 1,024 in flight";
  static final String PYTHON = "Python, 1,024 in flight";

  private static final Load ONE_IN_FLIGHT = Load.parse("two-copies:1");
  private static final Load FEW_IN_FLIGHT = Load.parse("two-copies:64");
  private static final Load MANY_IN_FLIGHT = Load.parse("two-copies:1024");
  private static final Load SMALL_IN_FLIGHT = Load.parse("small-two-copies:8192");
  private static final Load KEYED_IN_FLIGHT = Load.parse("keyed-two-copies:1024");
  private static final Load SPREAD_IN_FLIGHT = Load.parse("spread-two-copies:1024");

  private static final int MAX_WARM_UPS = 10;

  /** A system is warm when a round of all loads is less than this much faster than the best. */
  private static final double STEADY = 1.05;

  /** A slow round proves nothing while compilers take more than this share of the CPU time. */
  private static final double MAX_JIT_PERCENT = 20;

  private TopicComparison() {}

  /**
   * @param chosen the systems to measure; empty for all
   */
  static void run(int rounds, List<String> chosen) throws Exception {
    List<String> systems =
        new ArrayList<>(
            chosen.isEmpty()
                ? List.of(TOPICS, Comparison.OURS, "kafka", "etcd", Comparison.FLOOR)
                : chosen);
    for (int round = 1; round <= rounds; round++) {
      for (String system : systems) {
        try (Trial trial = Trial.start(system, round)) {
          measure(trial, system);
        }
      }
      Collections.rotate(systems, -1);
    }
  }

  /** Each system runs only the rows that a goal compares. */
  private static void measure(Trial trial, String system) throws Exception {
    switch (system) {
      case Comparison.OURS, BASELINE -> {
        warmUp(trial, List.of(ONE_IN_FLIGHT, FEW_IN_FLIGHT, MANY_IN_FLIGHT));
        trial.measure(Comparison.SINGLE, ONE_IN_FLIGHT, 6);
        trial.measure(Comparison.FEW, FEW_IN_FLIGHT, 6);
        trial.measure(Comparison.MANY, MANY_IN_FLIGHT, 6);
      }
      case "etcd" -> {
        warmUp(trial, List.of(FEW_IN_FLIGHT));
        trial.measure(Comparison.FEW, FEW_IN_FLIGHT, 6);
      }
      case Comparison.FLOOR -> {
        warmUp(trial, List.of(MANY_IN_FLIGHT));
        trial.measure(Comparison.MANY, MANY_IN_FLIGHT, 6);
      }
      default -> {
        trial.measure(COLD, ONE_IN_FLIGHT, 60);
        warmUp(trial, List.of(ONE_IN_FLIGHT, FEW_IN_FLIGHT, MANY_IN_FLIGHT, SMALL_IN_FLIGHT));
        trial.measure(Comparison.SINGLE, ONE_IN_FLIGHT, 6);
        trial.measure(Comparison.FEW, FEW_IN_FLIGHT, 6);
        trial.measure(Comparison.MANY, MANY_IN_FLIGHT, 6);
        trial.measure(SMALL, SMALL_IN_FLIGHT, 6);
        trial.target.createManyTopics();
        warmUp(trial, List.of(SPREAD_IN_FLIGHT));
        trial.measure(SPREAD, SPREAD_IN_FLIGHT, 6);
        if (system.equals(TOPICS) && trial.target instanceof Sorcha nodes) {
          measureClient(trial, nodes, TYPESCRIPT, "node", script("topics.mjs"));
          measureClient(trial, nodes, PYTHON, python(), "-B", script("topics.py"), "rate");
          warmUp(trial, List.of(KEYED_IN_FLIGHT));
          trial.measure(KEYED, KEYED_IN_FLIGHT, 6);
        }
      }
    }
  }

  /** Runs a program that uses another library, and prints its own row. */
  private static void measureClient(Trial trial, Sorcha nodes, String name, String... program)
      throws Exception {
    List<String> command = new ArrayList<>(List.of(program));
    command.add(nodes.dataFolder(0).toString());
    command.add(nodes.dataFolder(1).toString());
    command.add(Double.toString(trial.scaled(6)));
    Row row = Row.parse(Server.run(Trial.WORK, command));
    List<Double> peaks = new ArrayList<>();
    for (Server server : nodes.servers()) {
      peaks.add(server.peakResidentMb());
    }
    row.numbers("peak_mb", peaks);
    trial.record(name, row);
  }

  private static String script(String name) {
    return Trial.HOME.resolve(name).toString();
  }

  /** Returns the interpreter that the start script has found. */
  private static String python() {
    return System.getenv().getOrDefault("PYTHON", "python3");
  }

  /** Repeats the loads until the geometric mean of their rates has stopped rising. */
  private static void warmUp(Trial trial, List<Load> loads) throws Exception {
    double best = 0;
    for (int round = 0; round < MAX_WARM_UPS; round++) {
      double mean = 1;
      boolean isCompiling = false;
      for (Load load : loads) {
        Row row = trial.loader.measure(load, trial.scaled(Math.min(10, 20.0 / loads.size())));
        trial.print("warm-up", row);
        isCompiling |= row.number("jit_percent") > MAX_JIT_PERCENT;
        mean *= Math.pow(row.number("acks_per_s"), 1.0 / loads.size());
      }
      if (mean < STEADY * best && !isCompiling) {
        return;
      }
      best = Math.max(best, mean);
    }
    Main.say("The system was not steady after %d rounds of warm-up.", MAX_WARM_UPS);
  }
}
