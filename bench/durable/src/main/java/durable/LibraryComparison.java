package durable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/** Compares the client libraries with other systems, each after its rate has become steady. */
final class LibraryComparison {

  static final String LIBRARIES = "sorcha-peer-libraries";

  /** Another build of Sorcha Peer, such as the last release, with the same client. */
  static final String BASELINE = "baseline";

  static final String BASELINE_LIBRARIES = "baseline-libraries";

  static final String COLD = "one at a time, in the first minute";
  static final String KEYED = "own keys, 1,024 in flight";
  static final String SMALL = "100 bytes, 8,192 in flight";
  static final String SPREAD = "200 topics, 1,024 in flight";
  static final String TRANSACTIONS = "transactions, ";
  static final String CUSTODY = TRANSACTIONS + "custody";
  static final String GRPC = TRANSACTIONS + "custody, over gRPC";
  static final String TYPESCRIPT = "TypeScript";
  static final String PYTHON = "Python";

  private static final String ONE_IN_FLIGHT = "two-copies:1";
  private static final String FEW_IN_FLIGHT = "two-copies:64";
  private static final String MANY_IN_FLIGHT = "two-copies:1024";
  private static final String SMALL_IN_FLIGHT = "small-two-copies:8192";
  private static final String KEYED_IN_FLIGHT = "keyed-two-copies:1024";
  private static final String SPREAD_IN_FLIGHT = "spread-two-copies:1024";
  private static final String CUSTODY_IN_FLIGHT = "custody:1024";

  private static final double SECONDS = 5;
  private static final int MAX_WARM_UPS = 10;
  private static final int TURNS = 3;

  /** A system is warm when a round of all loads is less than this much faster than the best. */
  private static final double STEADY = 1.05;

  /** A slow round proves nothing while compilers take more than this share of the CPU time. */
  private static final double MAX_JIT_PERCENT = 15;

  private LibraryComparison() {}

  /**
   * @param chosen the systems to measure; empty for all
   */
  static void run(int rounds, List<String> chosen) throws Exception {
    List<String> systems =
        new ArrayList<>(
            chosen.isEmpty() ? List.of(LIBRARIES, "kafka", "kafka-tls", Comparison.FLOOR) : chosen);
    for (int round = 1; round <= rounds; round++) {
      for (String system : systems) {
        try (Trial trial = Trial.start(system, round)) {
          measure(trial, system);
        }
      }
      Collections.rotate(systems, -1);
    }
  }

  private static void measure(Trial trial, String system) throws Exception {
    if (system.equals(Comparison.FLOOR)) {
      // It has too little code to need more, and would only fill the disk.
      trial.warmUp(Load.parse(MANY_IN_FLIGHT), SECONDS);
    } else {
      trial.measure(COLD, Load.parse(ONE_IN_FLIGHT), 60);
      warmUp(trial, ONE_IN_FLIGHT, FEW_IN_FLIGHT, MANY_IN_FLIGHT, SMALL_IN_FLIGHT);
    }
    measureInFlight(trial, "", "");
    measure(trial, SMALL, SMALL_IN_FLIGHT);
    if (trial.target instanceof Sorcha nodes) {
      warmUp(trial, KEYED_IN_FLIGHT);
      measure(trial, KEYED, KEYED_IN_FLIGHT);
      measureTransactions(trial);
      nodes.stopReading();
      measureLibrary(trial, nodes, TYPESCRIPT, "node", script("library.mjs"));
      measureLibrary(trial, nodes, PYTHON, python(), "-B", script("library.py"));
    }
    if (!system.equals(Comparison.FLOOR)) {
      trial.target.createManyTopics();
      // Our nodes prune these messages only after half a minute, and their consumer lags by a
      // second.
      double seconds = trial.target instanceof Sorcha ? 45 : SECONDS;
      trial.warmUp(Load.parse(SPREAD_IN_FLIGHT), seconds);
      trial.measure(SPREAD, Load.parse(SPREAD_IN_FLIGHT), seconds);
    }
  }

  /** The two clients take turns, because the machine's speed drifts. */
  private static void measureTransactions(Trial trial) throws Exception {
    warmUp(trial, Load.JAVA + CUSTODY_IN_FLIGHT, Load.GRPC + CUSTODY_IN_FLIGHT);
    List<Row> grpc = new ArrayList<>();
    List<Row> java = new ArrayList<>();
    for (int turn = 0; turn < TURNS; turn++) {
      grpc.add(trial.loader.measure(Load.parse(Load.GRPC + CUSTODY_IN_FLIGHT), trial.scaled(8)));
      java.add(trial.loader.measure(Load.parse(Load.JAVA + CUSTODY_IN_FLIGHT), trial.scaled(8)));
      trial.print("turn", grpc.getLast());
      trial.print("turn", java.getLast());
    }
    trial.record(GRPC, median(grpc));
    trial.record(CUSTODY, median(java));
    warmUp(trial, Load.JAVA + ONE_IN_FLIGHT, Load.JAVA + FEW_IN_FLIGHT);
    measureInFlight(trial, TRANSACTIONS, Load.JAVA);
  }

  private static Row median(List<Row> rows) {
    rows.sort(Comparator.comparingDouble(row -> row.number("acks_per_s")));
    return rows.get(rows.size() / 2);
  }

  private static void measureInFlight(Trial trial, String name, String how) throws Exception {
    measure(trial, name + Comparison.MANY, how + MANY_IN_FLIGHT);
    measure(trial, name + Comparison.FEW, how + FEW_IN_FLIGHT);
    measure(trial, name + Comparison.SINGLE, how + ONE_IN_FLIGHT);
  }

  private static void measure(Trial trial, String name, String load) throws Exception {
    trial.measure(name, Load.parse(load), SECONDS);
  }

  /** Runs a program that uses another library, and prints its own rows. */
  private static void measureLibrary(Trial trial, Sorcha nodes, String name, String... program)
      throws Exception {
    for (String kind : List.of("transactions", "messages")) {
      List<String> command = new ArrayList<>(List.of(program));
      command.add(kind);
      command.add(nodes.dataFolder(0).toString());
      command.add(nodes.dataFolder(1).toString());
      command.add(Double.toString(trial.scaled(SECONDS / 2)));
      Row row = Row.parse(Server.run(Trial.WORK, command));
      List<Double> peaks = new ArrayList<>();
      for (Server server : nodes.servers()) {
        peaks.add(server.peakResidentMb());
      }
      row.numbers("peak_mb", peaks);
      trial.record(kind + ", " + name, row);
    }
  }

  private static String script(String name) {
    return Trial.HOME.resolve(name).toString();
  }

  /** Returns the interpreter that the start script has found. */
  private static String python() {
    return System.getenv().getOrDefault("PYTHON", "python3");
  }

  /** Repeats the loads until the geometric mean of their rates has stopped rising. */
  private static void warmUp(Trial trial, String... loads) throws Exception {
    double best = 0;
    for (int round = 0; round < MAX_WARM_UPS; round++) {
      double mean = 1;
      double jitPercent = 0;
      for (String load : loads) {
        Row row = trial.loader.measure(Load.parse(load), trial.scaled(4));
        trial.print("warm-up", row);
        jitPercent += row.number("jit_percent") / loads.length;
        mean *= Math.pow(row.number("acks_per_s"), 1.0 / loads.length);
      }
      if (mean < STEADY * best && jitPercent < MAX_JIT_PERCENT) {
        return;
      }
      best = Math.max(best, mean);
    }
    Main.say("The system was not steady after %d rounds of warm-up.", MAX_WARM_UPS);
  }
}
