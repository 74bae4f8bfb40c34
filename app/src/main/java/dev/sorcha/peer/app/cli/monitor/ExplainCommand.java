package dev.sorcha.peer.app.cli.monitor;

import dev.sorcha.peer.app.cli.command.Subcommand;
import dev.sorcha.peer.app.cli.command.TextOutput;
import dev.sorcha.peer.app.cli.json.CliJson;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.Formats;
import dev.sorcha.peer.core.health.FindingCode;
import dev.sorcha.peer.core.health.MemberProblemCode;
import dev.sorcha.peer.telemetry.metrics.MetricReference;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Explains a finding or a metric. Needs no node. */
@Command(
    name = "explain",
    description = "Explain the code of a finding, with its remedy, or a metric.",
    footerHeading = "%nExamples%n",
    footer = {
      "  sorcha-peer explain net.offline",
      "  sorcha-peer explain peer_count   a metric, by any of its names",
      "  sorcha-peer explain              all finding codes, one per line"
    })
public final class ExplainCommand extends Subcommand {

  /** Candidates for shell completion. */
  private static final class Codes implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
      return catalog().map(List::getFirst).iterator();
    }
  }

  @Parameters(
      arity = "0..1",
      paramLabel = "CODE",
      completionCandidates = Codes.class,
      description = "Code of a finding or name of a metric (default: list all findings).")
  private @Nullable String code;

  @Mixin private TextOutput output = new TextOutput();

  @Override
  protected int run() throws CommandFailed {
    if (code == null) {
      List<List<String>> all = catalog().sorted(Comparator.comparing(List::getFirst)).toList();
      if (output.isJson()) {
        for (List<String> row : all) {
          console()
              .print(
                  CliJson.line(
                      Map.of(
                          "schema",
                          "finding-code/v1",
                          "code",
                          row.get(0),
                          "severity",
                          row.get(1),
                          "title",
                          row.get(2))));
        }
      } else {
        Formats.table(all).forEach(console()::print);
      }
      return ExitCode.OK;
    }
    String wanted = code.strip().toLowerCase(Locale.ROOT);
    List<List<String>> lines =
        FindingCode.of(wanted)
            .map(ExplainCommand::lines)
            .or(() -> MemberProblemCode.of(wanted).map(ExplainCommand::memberLines))
            .orElseGet(() -> metrics(wanted));
    if (lines.isEmpty()) {
      throw new CommandFailed(
          ExitCode.NOT_FOUND,
          Formats.sanitize(wanted, 80)
              + ": unknown code"
              + near(wanted)
              + "; 'sorcha-peer explain' lists all");
    }
    (output.isJson() ? json(lines) : Formats.table(lines)).forEach(console()::print);
    return ExitCode.OK;
  }

  /**
   * Converts each explanation to an object. Its first row, which precedes "means", is its heading.
   */
  private static List<String> json(List<List<String>> rows) {
    List<Map<String, String>> objects = new ArrayList<>();
    for (int i = 0; i < rows.size(); i++) {
      List<String> row = rows.get(i);
      if (i + 1 < rows.size() && rows.get(i + 1).getFirst().equals("means")) {
        objects.add(
            new HashMap<>(
                Map.of("schema", "explanation/v1", "name", row.get(0), "summary", row.get(1))));
      } else {
        objects.getLast().put(row.get(0), row.get(1));
      }
    }
    return objects.stream().map(CliJson::line).toList();
  }

  /** Returns each code with its severity and title. */
  private static Stream<List<String>> catalog() {
    return Stream.concat(
        Arrays.stream(FindingCode.values())
            .map(one -> List.of(one.word(), one.severity().word(), one.title())),
        Arrays.stream(MemberProblemCode.values())
            .map(one -> List.of(one.word(), one.severity().word(), one.title())));
  }

  private static List<List<String>> memberLines(MemberProblemCode found) {
    return List.of(
        List.of(found.word(), found.title() + " (" + found.severity().word() + ")"),
        List.of("means", found.meaning()),
        List.of("fix", found.remedy() + "."),
        List.of("shown", "by 'sorcha-peer members' and the dashboard"));
  }

  private static List<List<String>> lines(FindingCode found) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of(found.word(), found.title() + " (" + found.severity().word() + ")"));
    rows.add(List.of("means", found.meaning()));
    rows.add(List.of("fix", found.remedy() + "."));
    rows.add(
        List.of(
            "shown",
            found.timeToVisible().isZero()
                ? "at once"
                : "after " + found.timeToVisible().toSeconds() + " s"));
    if (!found.consequenceOf().isEmpty()) {
      rows.add(
          List.of(
              "hidden",
              "while it is a consequence of "
                  + found.consequenceOf().stream()
                      .map(FindingCode::word)
                      .collect(Collectors.joining(", "))));
    }
    return rows;
  }

  /**
   * Finds a metric by any of its names: in the original services, on the page of metrics, or in a
   * sample.
   */
  private static List<List<String>> metrics(String wanted) {
    String plain = stem(wanted);
    List<List<String>> lines = new ArrayList<>();
    for (MetricReference.Row row : MetricReference.rows()) {
      if (stem(row.name()).equals(plain)) {
        String unit = row.unit().isEmpty() ? "" : ", in " + row.unit();
        lines.add(List.of(row.name(), "metric, " + row.type() + unit));
        lines.add(List.of("means", row.meaning()));
        if (!row.labels().isEmpty()) {
          lines.add(List.of("labels", row.labelWords()));
        }
      }
    }
    return lines;
  }

  private static String stem(String name) {
    return name.replaceAll("_(total|bucket|sum|max)$|(?<=_seconds)_count$", "")
        .replaceAll("_timestamp_seconds$|_seconds$", "");
  }

  /** Suggests codes that share a part with this one. */
  private static String near(String wanted) {
    List<String> parts =
        Arrays.stream(wanted.split("[^a-z]+")).filter(part -> part.length() > 3).toList();
    String words =
        catalog()
            .map(List::getFirst)
            .filter(word -> parts.stream().anyMatch(word::contains))
            .limit(3)
            .collect(Collectors.joining(" or "));
    return words.isEmpty() ? "" : ": did you mean " + words + "?";
  }
}
