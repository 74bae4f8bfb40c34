package durable;

import static durable.Main.say;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Counts what one message costs each thread of a Java server. Unlike times, these figures hardly
 * depend on the load of the machine. A virtual thread counts toward its carrier, and a thread that
 * ends during the load is missed.
 */
final class Counts {

  /** A line of {@code jcmd Thread.print -e}. */
  private static final Pattern THREAD =
      Pattern.compile("(?m)^\"(.*)\" .* allocated=(\\d+)([BKMG]) .* nid=(\\d+) ");

  private static final String WAKE_UPS = "voluntary_ctxt_switches:";

  /** A thread wakes up once for each time that it has begun to wait. */
  private record Cost(double bytes, double wakeUps) {
    static final Cost NONE = new Cost(0, 0);

    Cost plus(Cost other) {
      return new Cost(bytes + other.bytes, wakeUps + other.wakeUps);
    }

    Cost times(double factor) {
      return new Cost(bytes * factor, wakeUps * factor);
    }
  }

  private record Sample(String thread, Cost cost) {}

  private Counts() {}

  static void print(String system, Load load, double seconds, double warmUpSeconds)
      throws Exception {
    try (Trial trial = Trial.start(system, 1)) {
      trial.loader.measure(load, warmUpSeconds);
      Map<Server, Map<String, Sample>> before = new HashMap<>();
      for (Server server : trial.target.servers()) {
        before.put(server, sample(server));
      }
      Messages messages = trial.loader.send(load, seconds);
      Loader.drain(messages);
      Cost total = Cost.NONE;
      for (Server server : trial.target.servers()) {
        total = total.plus(print(server, before.get(server), messages.acks()));
      }
      Row row = new Row();
      row.text("load", load.toString());
      row.number("messages", messages.acks());
      row.number("allocated_bytes", total.bytes());
      row.number("wake_ups", total.wakeUps());
      trial.print("counts", row);
    }
  }

  /** Returns the server's cost for each message. Names that differ in numbers count together. */
  private static Cost print(Server server, Map<String, Sample> before, long messages)
      throws IOException, InterruptedException {
    Map<String, Cost> byName = new TreeMap<>();
    sample(server)
        .forEach(
            (id, after) -> {
              Cost earlier = before.containsKey(id) ? before.get(id).cost() : Cost.NONE;
              byName.merge(
                  after.thread().replaceAll("(?<!^C)\\d+", "N"),
                  after.cost().plus(earlier.times(-1)).times(1.0 / messages),
                  Cost::plus);
            });
    Cost total = byName.values().stream().reduce(Cost.NONE, Cost::plus);
    say("%s, allocated bytes and wake-ups for each message:", server.name);
    byName.entrySet().stream()
        .filter(it -> it.getValue().bytes() >= 10 || it.getValue().wakeUps() >= 0.01)
        .sorted(Comparator.comparingDouble(it -> -it.getValue().bytes()))
        .forEach(it -> printLine(it.getKey(), it.getValue()));
    printLine("all threads", total);
    return total;
  }

  private static void printLine(String name, Cost cost) {
    say("  %8.0f  %6.2f  %s", cost.bytes(), cost.wakeUps(), name);
  }

  /** Returns the totals of the Java threads, by their IDs in the system. */
  private static Map<String, Sample> sample(Server server)
      throws IOException, InterruptedException {
    String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    String pid = Long.toString(server.pid());
    Matcher line = THREAD.matcher(Server.run(Trial.WORK, List.of(jcmd, pid, "Thread.print", "-e")));
    Map<String, Sample> samples = new HashMap<>();
    while (line.find()) {
      double bytes = Long.parseLong(line.group(2)) * Math.pow(1024, "BKMG".indexOf(line.group(3)));
      Path status = Path.of("/proc", pid, "task", line.group(4), "status");
      try {
        Cost cost = new Cost(bytes, wakeUps(status));
        samples.put(line.group(4), new Sample(line.group(1), cost));
      } catch (IOException ended) {
        // The thread has just ended.
      }
    }
    if (samples.isEmpty()) {
      throw new IOException("jcmd lists no threads of " + server.name);
    }
    return samples;
  }

  private static long wakeUps(Path status) throws IOException {
    return Files.readAllLines(status).stream()
        .filter(line -> line.startsWith(WAKE_UPS))
        .mapToLong(line -> Long.parseLong(line.substring(WAKE_UPS.length()).strip()))
        .sum();
  }
}
