package dev.sorcha.peer.app.cli.network;

import dev.sorcha.peer.app.cli.command.NodeCommand;
import dev.sorcha.peer.app.cli.command.TextOutput;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.node.enrollment.Networks;
import java.io.IOException;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Ends the time in which a node of a private network accepts peers without a certificate. */
@Command(
    name = "close",
    description = "Accept only members from the next start on, after 'network create --open'.",
    footer =
        "'network' lists the connected peers that this node will refuse. Run the command for each"
            + " node, then restart it.")
final class NetworkCloseCommand extends NodeCommand {

  @Mixin private TextOutput output = new TextOutput();

  @Override
  protected int run() throws CommandFailed {
    try {
      String name = Networks.close(node().folder());
      console()
          .print(
              output.choose(
                  "closed  network " + name + "; restart the node to apply it",
                  Map.of("schema", "network-closed/v1", "network", name)));
      return ExitCode.OK;
    } catch (IOException refused) {
      throw new CommandFailed(ExitCode.FAILED, String.valueOf(refused.getMessage()));
    }
  }
}
