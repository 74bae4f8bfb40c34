package durable;

import static durable.Comparison.OURS;
import static durable.LibraryComparison.LIBRARIES;
import static durable.Main.say;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Prints the medians of the rounds, and the ratios between them. */
final class Report {

  private static final String RATE = "acks_per_s";

  private static final List<String> MEDIANS =
      List.of(
          "handled_per_s",
          "ack_p50",
          "ack_p99",
          "come_p50",
          "come_p99",
          "cpu_us",
          "client_us",
          "jit_percent",
          "written",
          "others_busy");

  /** A median would hide a fault that occurred in one round. */
  private static final List<String> SUMS =
      List.of("refused", "failed", "lost", "repeated", "disorder");

  private record Key(String row, String system) {}

  private final Map<Key, List<Row>> groups = new LinkedHashMap<>();

  private Report(List<String> lines) {
    for (String line : lines) {
      Row row = Row.parse(line);
      List<Row> rounds =
          groups.computeIfAbsent(
              new Key(row.text("row"), row.text("system")), _ -> new ArrayList<>());
      // A repeated overload replaces the earlier one.
      rounds.removeIf(earlier -> earlier.text("round").equals(row.text("round")));
      rounds.add(row);
    }
  }

  static void print(Path file) throws IOException {
    Report report = new Report(Files.readAllLines(file));
    report.printRows();
    report.printRatios();
    say("%nAll rows are in %s.", file);
  }

  private void printRows() {
    List<String> header = new ArrayList<>(List.of("row", "system", RATE + " (rounds)", "peak_mb"));
    header.addAll(MEDIANS);
    header.addAll(SUMS);
    say("%n| %s |%n%s|", String.join(" | ", header), "|---".repeat(header.size()));
    for (String name : groups.keySet().stream().map(Key::row).distinct().toList()) {
      groups.forEach((key, rows) -> {
        if (key.row().equals(name)) {
          say("| %s | %s | %s |", name, key.system(), String.join(" | ", cells(rows)));
        }
      });
    }
  }

  private static List<String> cells(List<Row> rows) {
    List<String> cells = new ArrayList<>();
    cells.add(
        "%s (%s)"
            .formatted(
                Row.format(median(rows, RATE)),
                rows.stream().map(row -> row.text(RATE)).collect(Collectors.joining("; "))));
    cells.add(peaks(rows));
    MEDIANS.forEach(column -> cells.add(Row.format(median(rows, column))));
    SUMS.forEach(column ->
        cells.add(Row.format(rows.stream().mapToDouble(row -> row.number(column)).sum())));
    return cells;
  }

  /** Returns the highest peak of each server in any round. */
  private static String peaks(List<Row> rows) {
    List<String[]> rounds = rows.stream().map(row -> row.text("peak_mb").split(",")).toList();
    return IntStream.range(0, rounds.stream().mapToInt(round -> round.length).min().orElse(0))
        .mapToDouble(
            i -> rounds.stream().mapToDouble(round -> Double.parseDouble(round[i])).max().orElse(0))
        .mapToObj(Row::format)
        .collect(Collectors.joining(", "));
  }

  private static double median(List<Row> rows, String column) {
    double[] values =
        rows.stream().mapToDouble(row -> row.number(column)).filter(Double::isFinite).toArray();
    Arrays.sort(values);
    return values.length == 0
        ? Double.NaN
        : (values[(values.length - 1) / 2] + values[values.length / 2]) / 2;
  }

  private double rate(String row, String system) {
    return median(groups.getOrDefault(new Key(row, system), List.of()), RATE);
  }

  private void printRatios() {
    say("%n| Sorcha Peer | against | ratio |%n|---|---|---|");
    for (String row : List.of(Comparison.FEW, Comparison.MANY)) {
      ratio(row, "the better of etcd and Kafka", Math.max(rate(row, "etcd"), rate(row, "kafka")));
    }
    // Every message to etcd is a call.
    ratio(Comparison.CALLS, "etcd", rate(Comparison.FEW, "etcd"));
    ratio(Comparison.SINGLE, "etcd", rate(Comparison.SINGLE, "etcd"));
    ratio(Comparison.FIRST, "etcd", rate(Comparison.FIRST, "etcd"));
    ratio(Comparison.DOWN, "all three running", rate(Comparison.FEW, OURS));
    ratio(Comparison.OVERLOAD, "its peak", rate(Comparison.PEAK, OURS));
    for (String row : List.of(Comparison.FEW, Comparison.MANY, Comparison.SINGLE)) {
      ratio(row, "the floor", rate(row, Comparison.FLOOR));
    }
    printLibraryRatios();
    printBaselineRatios();
    for (Row row : groups.getOrDefault(new Key(Comparison.OVERLOAD, OURS), List.of())) {
      String recovery = row.text("recovery_s");
      say(
          "%nAfter %s s of overload, the p99 was %s. Its milliseconds in each second: %s",
          row.text("seconds"),
          recovery.isEmpty() ? "not normal again" : "normal again after " + recovery + " s",
          row.text("p99_after"));
    }
  }

  private void printLibraryRatios() {
    for (Key key : groups.keySet()) {
      if (key.system().equals(LIBRARIES)) {
        String row = key.row().replace(LibraryComparison.TRANSACTIONS, "");
        for (String other : List.of("kafka", "kafka-tls", Comparison.FLOOR)) {
          libraryRatio(key.row(), other, rate(row, other));
        }
        printRatio(
            key.row() + ", as handled by the consumer",
            "its producer",
            median(groups.get(key), "handled_per_s") / rate(key.row(), LIBRARIES));
      }
    }
    libraryRatio(LibraryComparison.CUSTODY, "gRPC", rate(LibraryComparison.GRPC, LIBRARIES));
    for (String language : List.of(LibraryComparison.TYPESCRIPT, LibraryComparison.PYTHON)) {
      libraryRatio(
          LibraryComparison.TRANSACTIONS + language,
          "messages",
          rate("messages, " + language, LIBRARIES));
    }
  }

  private void printBaselineRatios() {
    for (String row : groups.keySet().stream().map(Key::row).distinct().toList()) {
      ratio(row, "the baseline", rate(row, LibraryComparison.BASELINE));
      libraryRatio(row, "the baseline", rate(row, LibraryComparison.BASELINE_LIBRARIES));
    }
  }

  private void libraryRatio(String row, String against, double theirs) {
    printRatio(row, against, rate(row, LIBRARIES) / theirs);
  }

  private void ratio(String row, String against, double theirs) {
    printRatio(row, against, rate(row, OURS) / theirs);
  }

  private static void printRatio(String row, String against, double ratio) {
    if (!Double.isNaN(ratio)) {
      say("| %s | %s | %.2f |", row, against, ratio);
    }
  }
}
