package dev.sorcha.peer.node.cli.values;

import dev.sorcha.peer.node.cli.client.ApiProblem;
import dev.sorcha.peer.node.cli.client.NodeUnreachable;
import dev.sorcha.peer.node.cli.command.NodeCommand;
import dev.sorcha.peer.node.cli.command.UsageException;
import dev.sorcha.peer.node.cli.terminal.CommandFailed;
import dev.sorcha.peer.node.cli.terminal.ExitCode;
import dev.sorcha.peer.node.cli.terminal.InputFiles;
import dev.sorcha.peer.node.cli.terminal.StandardStreams;
import dev.sorcha.peer.node.input.TableInput;
import java.io.IOException;
import java.io.InputStream;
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
      "  echo '{\"tea\": 2.70, \"milk\": 1.10}' | sorcha-peer values replace prices -",
      "",
      "This creates the table, or deletes the keys that the file lacks. Keys and values stay text,"
          + " so 2,70 and 007 keep their characters.",
      "",
      "JSON is an object of strings, numbers, booleans and {\"data\": BASE64}, or the output of"
          + " 'values list TOPIC --output json'.",
      "",
      "CSV has a column of keys and a column of values, in UTF-8 or UTF-16. The first row, or a"
          + " line such as sep=;, shows whether commas, semicolons or tabs separate them. Empty"
          + " rows, empty columns and spaces outside quotes are ignored, as is an apostrophe before"
          + " =, +, - or @. The first row is skipped if it reads key,value. If its value is a word,"
          + " and all other rows have numbers or there are none, you must add --header or"
          + " --no-header."
    })
final class ValuesReplaceCommand extends NodeCommand {

  @Parameters(index = "0", paramLabel = "TOPIC", description = "The topic of the table.")
  private String topic = "";

  @Parameters(index = "1", paramLabel = "FILE", description = "A file, or - for standard input.")
  private String file = "";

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
    options.report(
        new ValueClient(client())
            .replace(topic, table.values(), table.version(), options.isDryRun()),
        console());
    return ExitCode.OK;
  }

  private TableInput read() throws CommandFailed {
    TableInput.FirstRow firstRow = firstRow();
    try (InputStream in = InputFiles.open(console(), file)) {
      return TableInput.read(in, file, firstRow);
    } catch (IOException broken) {
      throw InputFiles.unreadable(file, broken);
    } catch (TableInput.Refused refused) {
      throw refusal(String.valueOf(refused.getMessage()));
    }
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
    String name = file.equals(StandardStreams.NAME) ? "standard input" : file;
    return new CommandFailed(ExitCode.USAGE, name + ": " + reason);
  }
}
