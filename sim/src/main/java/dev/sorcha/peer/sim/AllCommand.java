package dev.sorcha.peer.sim;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * {@code sorcha-peer simulate all FILE}: runs every scenario of a file, and compares its figures
 * with their bounds in a Markdown table.
 */
@Command(
    name = "all",
    mixinStandardHelpOptions = true,
    description = {
      "Runs all scenarios of a file and compares their figures with the stated bounds.",
      "Exit code: 0 all figures are within their bounds, 1 otherwise."
    })
final class AllCommand implements Callable<Integer> {

  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(
      paramLabel = "FILE",
      description = "One scenario per line: title | figures to reach | options [| N seeds].")
  private Path file = Path.of("");

  @Option(
      names = "--only",
      paramLabel = "TEXT",
      defaultValue = "",
      description = "Runs only lines with this text.")
  private String only = "";

  @Option(
      names = "--page",
      paramLabel = "FILE",
      description = "Writes the results as Markdown, with the lines that begin with > as its text.")
  private Optional<Path> page = Optional.empty();

  @Override
  public Integer call() throws IOException {
    PrintWriter out = spec.commandLine().getOut();
    List<String> lines = Files.readAllLines(file);
    // A mistake in the last line must not show only after all other runs.
    lines.forEach(this::aimOf);
    ResultsPage results = new ResultsPage();
    out.println("| scenario | measured (to reach) | | `./sorcha-peer simulate` | took |");
    out.println("|---|---|---|---|---|");
    boolean reached = true;
    for (String line : lines) {
      Aim aim = aimOf(line).orElse(null);
      if (aim == null) {
        results.addText(line);
        continue;
      }
      long begin = System.nanoTime();
      List<Map<String, Double>> runs = aim.commandLines().stream().map(this::run).toList();
      out.println(aim.row(runs, (System.nanoTime() - begin) / 1_000_000));
      out.flush();
      results.addResult(aim, runs);
      reached &= aim.isReached(runs);
    }
    if (page.isPresent()) {
      Files.writeString(page.get(), results.finish());
    }
    return reached ? CommandLine.ExitCode.OK : CommandLine.ExitCode.SOFTWARE;
  }

  /** Returns the scenario of a line, unless it has none or is not selected. */
  private Optional<Aim> aimOf(String line) {
    if (line.startsWith("#") || ResultsPage.isLayout(line) || !line.contains(only)) {
      return Optional.empty();
    }
    try {
      return Optional.of(Aim.parse(line));
    } catch (IllegalArgumentException wrong) {
      throw new ParameterException(spec.commandLine(), wrong.getMessage(), wrong);
    }
  }

  /** The figures of the report by their names in JSON; none if there was no report. */
  private Map<String, Double> run(List<String> options) {
    List<String> arguments = new ArrayList<>(options);
    arguments.addAll(List.of("--output", "json"));
    StringWriter report = new StringWriter();
    SimulateCommand.commandLine()
        .setOut(new PrintWriter(report, true))
        .setErr(spec.commandLine().getErr())
        .execute(arguments.toArray(String[]::new));
    Map<String, Double> figures = new LinkedHashMap<>();
    if (!report.toString().isBlank()) {
      collect(JsonMapper.shared().readTree(report.toString()), figures);
    }
    return figures;
  }

  private static void collect(JsonNode object, Map<String, Double> figures) {
    for (Map.Entry<String, JsonNode> field : object.properties()) {
      if (field.getValue().isNumber()) {
        figures.put(field.getKey(), field.getValue().doubleValue());
      } else if (field.getValue().isObject()) {
        collect(field.getValue(), figures);
      }
    }
  }
}
