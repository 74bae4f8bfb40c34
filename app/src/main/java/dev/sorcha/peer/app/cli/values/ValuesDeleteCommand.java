package dev.sorcha.peer.app.cli.values;

import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.command.NodeCommand;
import dev.sorcha.peer.app.cli.command.PayloadInput;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Deletes keys of the node's table. */
@Command(
    name = "delete",
    description = "Delete keys of this node's table.",
    footer = "A key that the table lacks is not an error, so the command is safe to repeat.")
final class ValuesDeleteCommand extends NodeCommand {

  @Parameters(index = "0", paramLabel = "TOPIC", description = "The topic of the table.")
  private String topic = "";

  @Parameters(index = "1..*", arity = "1..*", paramLabel = "KEY", description = "The keys.")
  private List<String> keys = new ArrayList<>();

  @Mixin private WriteOptions options = new WriteOptions();

  @Override
  protected int run() throws CommandFailed, NodeUnreachable, ApiProblem {
    keys.forEach(key -> PayloadInput.Text.requireDecoded("KEY", key));
    options.report(
        new ValueClient(client()).update(topic, Map.of(), keys, options.isDryRun()), console());
    return ExitCode.OK;
  }
}
