package dev.sorcha.peer.app.cli.values;

import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.command.NodeCommand;
import dev.sorcha.peer.app.cli.command.UsageException;
import dev.sorcha.peer.app.cli.terminal.Cells;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.InputFiles;
import dev.sorcha.peer.app.cli.terminal.StandardStreams;
import dev.sorcha.peer.app.input.TableInput;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Publishes a file as the node's whole table. */
@Command(
    name = "replace",
    description = "Publish a file of JSON or CSV as this node's whole table.",
    footerHeading = "%nExamples%n",
    footer = {
      "  sorcha-peer values replace prices prices.csv --header --dry-run",
      "  sorcha-peer values replace prices a.csv --key-column sku --value-column price",
      "  echo '{\"tea\": 2.70, \"milk\": 1.10}' | sorcha-peer values replace prices -",
      "",
      "This creates the table, or deletes the keys that the file lacks. Keys and values stay text,"
          + " so 2,70 and 007 keep their characters. A dry run shows the file's first 5 entries,"
          + " and up to 20 each of the added (+), changed (~) and deleted (-) keys. JSON output has"
          + " them in 'preview'.",
      "",
      "With --key-column and --value-column, the header of CSV is the first row with both names, in"
          + " upper or lower case. Commas, semicolons, tabs or | separate the columns. Rows above"
          + " the header and other columns are ignored.",
      "",
      "Otherwise CSV has only keys and values, separated by commas, semicolons or tabs, or as a"
          + " first line such as sep=| says. The first row is skipped if it reads key,value. If it"
          + " looks like another header, add --header or --no-header. A file that could be read in"
          + " two ways is refused.",
      "",
      "Empty rows, empty columns and spaces outside quotes are ignored, as is an apostrophe before"
          + " =, +, - or @. The cell =\"007\" is read as 007. A key that a spreadsheet has rounded,"
          + " such as 4.00638E+12, is refused.",
      "",
      "JSON is an object of strings, numbers, booleans and {\"data\": BASE64}, the body of the"
          + " API's request, or the output of 'values list TOPIC --output json'. For a list or an"
          + " object of records, the two options name their members. Without --key-column, the"
          + " names in the object are the keys."
    })
final class ValuesReplaceCommand extends NodeCommand {

  @Parameters(index = "0", paramLabel = "TOPIC", description = "The topic of the table.")
  private String topic = "";

  @Parameters(index = "1", paramLabel = "FILE", description = "A file, or - for standard input.")
  private String file = "";

  @Option(
      names = "--key-column",
      paramLabel = "NAME",
      description = "The column of CSV, or the member of JSON records, that has the keys.")
  private @Nullable String keyColumn;

  @Option(
      names = "--value-column",
      paramLabel = "NAME",
      description = "The column or member that has the values.")
  private @Nullable String valueColumn;

  @Option(
      names = "--encoding",
      paramLabel = "NAME",
      description =
          "The encoding of a file without a byte order mark, such as windows-1252 (default:"
              + " UTF-8).")
  private String encoding = "UTF-8";

  @Option(names = "--header", description = "Skip the first row of CSV.")
  private boolean hasHeader;

  @Option(names = "--no-header", description = "Read the first row of CSV as a key and a value.")
  private boolean hasNoHeader;

  @Option(names = "--allow-empty", description = "Accept a table without keys, such as {}.")
  private boolean allowsEmpty;

  @Option(
      names = "--allow-incomplete",
      description = "Accept the listing of an incomplete table, or of only some of its keys.")
  private boolean allowsIncomplete;

  @Mixin private WriteOptions options = new WriteOptions();

  @Override
  protected int run() throws CommandFailed, NodeUnreachable, ApiProblem {
    TableInput table = read();
    if (table.defect().isPresent() && !allowsIncomplete) {
      throw refusal(
          table.defect().get()
              + ", so every site could lose keys; --allow-incomplete publishes it anyway");
    }
    if (table.values().isEmpty() && !allowsEmpty) {
      throw refusal("it has no keys; --allow-empty publishes an empty table to every site");
    }
    table.warnings().forEach(warning -> console().say(fileName() + ": " + warning));
    ValueClient node = new ValueClient(client());
    var response = node.replace(topic, table.values(), table.version(), options.isDryRun());
    if (options.isDryRun()) {
      options.report(response, Preview.of(table.values(), topic, node), console());
    } else {
      options.report(response, console());
    }
    return ExitCode.OK;
  }

  private TableInput read() throws CommandFailed {
    TableInput.Layout layout = layout();
    Charset charset = charset();
    try (InputStream in = InputFiles.open(console(), file)) {
      return TableInput.read(in, file, layout, charset);
    } catch (TableInput.Refused refused) {
      throw refusal(String.valueOf(refused.getMessage()));
    } catch (IOException broken) {
      throw InputFiles.unreadable(file, broken);
    }
  }

  private Charset charset() {
    try {
      return Charset.forName(encoding);
    } catch (IllegalArgumentException unknown) {
      throw new UsageException(
          "--encoding: '%s' is unknown (expected: a name such as windows-1252 or UTF-16LE)"
              .formatted(Cells.text(encoding)));
    }
  }

  private TableInput.Layout layout() {
    if (valueColumn == null) {
      if (keyColumn != null) {
        throw new UsageException("--key-column: it needs --value-column");
      }
      return firstRow();
    }
    if (firstRow() == TableInput.FirstRow.VALUES) {
      throw new UsageException("--no-header, --value-column: both given (expected: at most one)");
    }
    if (valueColumn.equalsIgnoreCase(keyColumn)) {
      throw new UsageException("--key-column, --value-column: the same name (expected: two)");
    }
    return new TableInput.Names(Optional.ofNullable(keyColumn), valueColumn);
  }

  private TableInput.FirstRow firstRow() {
    if (hasHeader && hasNoHeader) {
      throw new UsageException("--header, --no-header: both given (expected: at most one)");
    }
    if (hasHeader) {
      return TableInput.FirstRow.HEADER;
    }
    return hasNoHeader ? TableInput.FirstRow.VALUES : TableInput.FirstRow.UNSTATED;
  }

  private CommandFailed refusal(String reason) {
    return new CommandFailed(ExitCode.USAGE, fileName() + ": " + reason);
  }

  private String fileName() {
    return file.equals(StandardStreams.NAME) ? "standard input" : file;
  }
}
