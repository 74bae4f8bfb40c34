package dev.sorcha.peer.sim;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A line of a file of scenarios: {@code title | figures to reach | options of simulate}.
 *
 * @param figures with or without a bound
 * @param options a command line
 */
record Aim(String title, List<Figure> figures, List<String> options) {

  /**
   * A figure of a report by its name in JSON.
   *
   * @param comparison one of {@code <=}, {@code >=} and {@code =}; empty for a figure without a
   *     bound
   */
  record Figure(String name, String comparison, double bound) {

    private static final Pattern TEXT = Pattern.compile("(.+?)(?: (<=|>=|=) ([0-9.]+))?");

    static Figure parse(String text) {
      Matcher figure = TEXT.matcher(text);
      if (!figure.matches()) {
        throw new IllegalArgumentException("figure: '" + text + "' (expected: such as p99 <= 125)");
      }
      return figure.group(2) == null
          ? new Figure(text, "", 0)
          : new Figure(figure.group(1), figure.group(2), Double.parseDouble(figure.group(3)));
    }

    boolean isReached(Map<String, Double> report) {
      double value = report.getOrDefault(name, Double.NaN);
      return switch (comparison) {
        case "" -> true;
        case "<=" -> value <= bound;
        case ">=" -> value >= bound;
        default -> value == bound;
      };
    }

    private String shown(Map<String, Double> report) {
      String value = report.containsKey(name) ? number(report.get(name)) : "none";
      String wanted = comparison.isEmpty() ? "" : " (" + comparison + " " + number(bound) + ")";
      return name + " " + value + wanted;
    }

    /** Rounds down, so that a coverage of 0.9996 is not shown as complete. */
    private static String number(double value) {
      BigDecimal rounded = BigDecimal.valueOf(value).setScale(3, RoundingMode.DOWN);
      return String.format(Locale.ROOT, "%,.3f", rounded).replaceAll("\\.?0{1,3}$", "");
    }
  }

  /**
   * Reads a line.
   *
   * @throws IllegalArgumentException if it does not have these three parts
   */
  static Aim parse(String line) {
    String[] parts = line.split("\\|", -1);
    if (parts.length != 3) {
      throw new IllegalArgumentException(
          "scenario: '" + line + "' (expected: what it shows | figures | options)");
    }
    return new Aim(
        parts[0].strip(),
        Arrays.stream(parts[1].split(";")).map(String::strip).map(Figure::parse).toList(),
        List.of(parts[2].strip().split("\\s+")));
  }

  boolean isReached(Map<String, Double> report) {
    return figures.stream().allMatch(figure -> figure.isReached(report));
  }

  /** A row of the {@link ResultsPage}. Full coverage goes without saying there. */
  String pageRow(Map<String, Double> report) {
    List<String> shown =
        figures.stream()
            .filter(figure ->
                !(figure.name().equals("coverage")
                    && figure.bound() == 1
                    && figure.isReached(report)))
            .map(figure -> figure.shown(report) + (figure.isReached(report) ? "" : " **missed**"))
            .toList();
    return "| %s | %s | `%s` |"
        .formatted(title, String.join("; ", shown), String.join(" ", options));
  }

  /** A row of a table in Markdown. */
  String row(Map<String, Double> report, long elapsedMs) {
    String measured =
        String.join("; ", figures.stream().map(figure -> figure.shown(report)).toList());
    return String.format(
        Locale.ROOT,
        "| %s | %s | %s | `%s` | %d s |",
        title,
        measured,
        isReached(report) ? "reached" : "**not reached**",
        String.join(" ", options),
        elapsedMs / 1_000);
  }
}
