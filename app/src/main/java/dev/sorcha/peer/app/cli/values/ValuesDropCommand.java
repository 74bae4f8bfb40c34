package dev.sorcha.peer.app.cli.values;

import dev.sorcha.peer.api.model.ValueJson;
import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.command.NodeCommand;
import dev.sorcha.peer.app.cli.command.TextOutput;
import dev.sorcha.peer.app.cli.json.CliJson;
import dev.sorcha.peer.app.cli.terminal.Cells;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.Formats;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Drops a table. */
@Command(
    name = "drop",
    description = "Delete a whole table, and free its room.",
    footer =
        "This node's own table is deleted at every site. A copy of another origin's table is"
            + " deleted only here, and returns if its owner publishes it again.")
final class ValuesDropCommand extends NodeCommand {

  @Parameters(index = "0", paramLabel = "TOPIC", description = "The topic of the table.")
  private String topic = "";

  @Option(names = "--origin", paramLabel = "MEMBER", description = ReadOptions.ORIGIN_HELP)
  private @Nullable String origin;

  @Mixin private TextOutput output = new TextOutput();

  @Override
  protected int run() throws CommandFailed, NodeUnreachable, ApiProblem {
    ValueJson.Written dropped = new ValueClient(client()).drop(topic, origin);
    console()
        .print(
            output.isJson()
                ? CliJson.object(dropped)
                : "%s: dropped the table with %s %s"
                    .formatted(
                        Cells.text(dropped.topic()),
                        Formats.count(dropped.deleted(), "key"),
                        dropped.published() ? "here and at its readers" : "on this node only"));
    return ExitCode.OK;
  }
}
