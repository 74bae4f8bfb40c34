package durable;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/** The commands of {@code bench/durable/run}, whose first lines describe them. */
public final class Main {

  private Main() {}

  public static void main(String[] args) {
    int code = 1;
    try {
      code = run(args[0], List.of(args).subList(1, args.length));
    } catch (Exception failure) {
      failure.printStackTrace();
    } finally {
      // The clients of some systems leave threads behind.
      System.exit(code);
    }
  }

  private static int run(String command, List<String> args) throws Exception {
    switch (command) {
      case "all" -> {
        Files.deleteIfExists(Trial.RESULTS);

        boolean isComplete = Comparison.run(rounds());
        if (!args.isEmpty()) {
          overload(args);
        }
        Trial.cleanUp();
        Report.print(Trial.RESULTS);
        return isComplete ? 0 : 1;
      }
      case "libraries" -> {
        if (args.isEmpty()) {
          Files.deleteIfExists(Trial.RESULTS);
        }
        LibraryComparison.run(rounds(), args);
        Trial.cleanUp();
        Report.print(Trial.RESULTS);
      }
      case "overload" -> {
        overload(args);
        Trial.cleanUp();
        Report.print(Trial.RESULTS);
      }
      case "outages" -> {
        return Outages.run(Integer.parseInt(args.get(0)), args.subList(1, args.size())) ? 0 : 1;
      }
      case "one" -> one(args.getFirst(), args.subList(1, args.size()));
      case "flushes" -> Profiles.countFlushes(args.get(0), Load.parse(args.get(1)));
      case "profile" ->
          Profiles.profile(
              System.getenv().getOrDefault("DURABLE_SYSTEM", Comparison.OURS),
              Load.parse(args.get(0)),
              Double.parseDouble(args.get(1)),
              args.size() > 2 ? Double.parseDouble(args.get(2)) : 60);
      case "counts" ->
          Counts.print(
              args.get(0),
              Load.parse(args.get(1)),
              args.size() > 2 ? Double.parseDouble(args.get(2)) : 30,
              args.size() > 3 ? Double.parseDouble(args.get(3)) : 30);
      case "report" -> Report.print(args.isEmpty() ? Trial.RESULTS : Path.of(args.getFirst()));
      default -> {
        System.err.println(
            "durable: unknown command " + command + "; see bench/durable/run --help");
        return 64;
      }
    }
    return 0;
  }

  private static int rounds() {
    return Integer.parseInt(System.getenv().getOrDefault("DURABLE_ROUNDS", "3"));
  }

  private static void overload(List<String> args) throws Exception {
    Comparison.overload(
        args.isEmpty() ? 600 : Double.parseDouble(args.getFirst()),
        args.size() > 1 ? args.get(1) : "two-copies");
  }

  private static void one(String system, List<String> steps) throws Exception {
    try (Trial trial = Trial.start(system, 1)) {
      for (String step : steps) {
        String[] parts = step.split("=");
        switch (parts[0]) {
          case "kill" -> trial.target.killThirdServer();
          case "quiet" -> Loader.awaitQuiet(Double.parseDouble(parts[1]));
          default -> {
            Load load = Load.parse(parts[0].replaceFirst("^warm-", ""));
            if (load.isSpread()) {
              trial.target.createManyTopics();
            }
            trial.print(parts[0], trial.loader.measure(load, Double.parseDouble(parts[1])));
          }
        }
      }
    }
  }

  static void say(String format, Object... values) {
    System.out.println(String.format(Locale.ROOT, format, values));
  }
}
