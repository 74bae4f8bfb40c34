package dev.sorcha.peer.app.cli.values;

import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.command.NodeCommand;
import dev.sorcha.peer.app.cli.command.PayloadInput;
import dev.sorcha.peer.app.cli.command.TextOutput;
import dev.sorcha.peer.app.cli.terminal.Cells;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.PayloadText;
import dev.sorcha.peer.app.cli.terminal.StandardStreams;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Shows one value. */
@Command(
    name = "get",
    description = "Show the value of one key, or write its bytes to a pipe.",
    footer = {
      ReadOptions.INCOMPLETE_HELP,
      "",
      "Exit status 4: the table lacks the key, or this node does not have the table."
    })
final class ValuesGetCommand extends NodeCommand {

  @Parameters(index = "0", paramLabel = "TOPIC", description = "The topic of the table.")
  private String topic = "";

  @Parameters(index = "1", paramLabel = "KEY", description = "The key.")
  private String key = "";

  @Mixin private ReadOptions options = new ReadOptions();

  @Mixin private TextOutput output = new TextOutput();

  @Override
  protected int run() throws CommandFailed, NodeUnreachable, ApiProblem {
    PayloadInput.Text.requireDecoded("KEY", key);
    ShownTable table = new ValueClient(client()).table(topic, options.origin(), key);
    if (output.isJson()) {
      table.printJson(console());
    }
    options.check(table, console());
    byte[] value = table.values().get(key);
    if (value == null) {
      throw new CommandFailed(
          ExitCode.NOT_FOUND,
          "there is no key '" + Cells.text(key) + "' in " + table.summary(client().now()));
    }
    if (!output.isJson()) {
      print(value, table.summary(client().now()));
    }
    return ExitCode.OK;
  }

  private void print(byte[] value, String summary) {
    if (StandardStreams.hasViewer(console())) {
      PayloadText.lines(value).forEach(console()::print);
      console().say(summary);
    } else {
      console().out().write(value, 0, value.length);
    }
  }
}
