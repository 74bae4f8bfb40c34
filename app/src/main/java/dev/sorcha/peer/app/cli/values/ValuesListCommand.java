package dev.sorcha.peer.app.cli.values;

import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.command.ListFormat;
import dev.sorcha.peer.app.cli.command.ListOutput;
import dev.sorcha.peer.app.cli.command.NodeCommand;
import dev.sorcha.peer.app.cli.command.UsageException;
import dev.sorcha.peer.app.cli.json.CliJson;
import dev.sorcha.peer.app.cli.terminal.Cells;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.PayloadText;
import dev.sorcha.peer.app.cli.terminal.StandardStreams;
import dev.sorcha.peer.app.input.CsvCells;
import dev.sorcha.peer.core.model.TextWidth;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Lists the tables of a node, or the keys and values of one. */
@Command(
    name = "list",
    description = "List the tables, or the keys and values of one.",
    footerHeading = "%nExamples%n",
    footer = {
      "  sorcha-peer values list                        origins, ages and completeness",
      "  sorcha-peer values list prices --origin hq     the keys and values",
      "  sorcha-peer values list prices -o csv > p.csv  a file to edit and publish",
      "",
      ReadOptions.INCOMPLETE_HELP,
      "",
      "CSV has an apostrophe before text that a spreadsheet would take for a formula. Only JSON can"
          + " hold every value. Exit status 4: this node does not have the table."
    })
final class ValuesListCommand extends NodeCommand {

  /** A longer key moves only its own value. */
  private static final int MAX_KEY_WIDTH = 60;

  @Parameters(arity = "0..1", paramLabel = "TOPIC", description = "The topic of the table.")
  private @Nullable String topic;

  @Mixin private ReadOptions options = new ReadOptions();

  @Mixin private ListOutput output = new ListOutput();

  @Override
  protected int run() throws CommandFailed, NodeUnreachable, ApiProblem {
    if (topic != null) {
      print(new ValueClient(client()).table(topic, options.origin(), null));
    } else if (options.origin() == null) {
      TableListing tables = TableListing.fetch(new ValueClient(client()));
      tables.print(output.format(), console(), client().now());
      tables.advice().map(hints()::in).ifPresent(console()::say);
    } else {
      throw new UsageException("--origin: it needs a TOPIC");
    }
    return ExitCode.OK;
  }

  private void print(ShownTable table) throws CommandFailed, NodeUnreachable {
    if (output.format() == ListFormat.JSON) {
      table.printJson(console());
      options.check(table, console());
      return;
    }
    options.check(table, console());
    try (LongOutput out = new LongOutput(console())) {
      if (output.format() == ListFormat.CSV) {
        printCsv(table.values(), out);
      } else {
        printColumns(table.values(), out);
      }
    }
    console().say(table.summary(client().now()));
  }

  private static void printColumns(Map<String, byte[]> values, LongOutput out) {
    int width =
        values.keySet().stream()
            .mapToInt(key -> TextWidth.of(PayloadText.escape(key)))
            .filter(it -> it <= MAX_KEY_WIDTH)
            .reduce("KEY".length(), Math::max);
    out.line(columns("KEY", "VALUE", width));
    values.forEach((key, value) ->
        out.line(columns(PayloadText.escape(key), PayloadText.line(value, value.length), width)));
  }

  private static String columns(String key, String value, int width) {
    return (key + " ".repeat(Math.max(0, width - TextWidth.of(key)) + 2) + value).stripTrailing();
  }

  private void printCsv(Map<String, byte[]> values, LongOutput out) throws CommandFailed {
    // Before any output, because half a listing would pass for a table.
    for (var row : values.entrySet()) {
      if (PayloadText.utf8(row.getValue())
          .filter(text -> (row.getKey() + text).chars().noneMatch(CsvCells::isForbidden))
          .isEmpty()) {
        throw new CommandFailed(
            ExitCode.FAILED,
            "CSV cannot hold the binary data or control characters of '%s'; use --output json"
                .formatted(Cells.text(row.getKey())));
      }
    }
    boolean hasViewer = StandardStreams.hasViewer(console());
    out.line(CsvCells.HEADER);
    values.forEach((key, value) -> {
      String line = CsvCells.row(key, new String(value, StandardCharsets.UTF_8));
      out.line(hasViewer ? CliJson.escapeInvisible(line) : line);
    });
  }
}
