package dev.sorcha.peer.node.cli.values;

import dev.sorcha.peer.node.cli.client.ApiProblem;
import dev.sorcha.peer.node.cli.client.NodeUnreachable;
import dev.sorcha.peer.node.cli.command.ListFormat;
import dev.sorcha.peer.node.cli.command.ListOutput;
import dev.sorcha.peer.node.cli.command.NodeCommand;
import dev.sorcha.peer.node.cli.command.UsageException;
import dev.sorcha.peer.node.cli.json.CliJson;
import dev.sorcha.peer.node.cli.terminal.Cells;
import dev.sorcha.peer.node.cli.terminal.CommandFailed;
import dev.sorcha.peer.node.cli.terminal.ExitCode;
import dev.sorcha.peer.node.cli.terminal.Formats;
import dev.sorcha.peer.node.cli.terminal.PayloadText;
import dev.sorcha.peer.node.cli.terminal.StandardStreams;
import dev.sorcha.peer.node.input.CsvTable;
import java.util.ArrayList;
import java.util.List;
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
      console().print(table.document());
      options.check(table, console());
      return;
    }
    options.check(table, console());
    List<String> lines =
        output.format() == ListFormat.CSV
            ? csv(table.values())
            : Formats.table(
                List.of("KEY", "VALUE"),
                table.values().entrySet(),
                row ->
                    List.of(
                        PayloadText.escape(row.getKey()),
                        PayloadText.line(row.getValue(), row.getValue().length)));
    // One write, because the console flushes each.
    console().print(String.join(System.lineSeparator(), lines));
    console().say(table.summary(client().now()));
  }

  private List<String> csv(Map<String, byte[]> values) throws CommandFailed {
    boolean hasViewer = StandardStreams.hasViewer(console());
    List<String> lines = new ArrayList<>(List.of(CsvTable.HEADER));
    for (var row : values.entrySet()) {
      String line =
          PayloadText.utf8(row.getValue())
              .map(text -> CsvTable.cell(row.getKey()) + "," + CsvTable.cell(text))
              .filter(text -> text.chars().noneMatch(CsvTable::isForbidden))
              .orElseThrow(() ->
                  new CommandFailed(
                      ExitCode.FAILED,
                      "CSV cannot hold the binary data or control characters of '%s'; use --output json"
                          .formatted(Cells.text(row.getKey()))));
      lines.add(hasViewer ? CliJson.escapeInvisible(line) : line);
    }
    return lines;
  }
}
