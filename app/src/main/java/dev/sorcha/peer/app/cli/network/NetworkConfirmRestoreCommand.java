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

/** Ends the wait of a restored full member for the member list of another one. */
@Command(
    name = "confirm-restore",
    description =
        "Let a restored node serve leaves and invite without meeting another full member.",
    footer =
        "Run it on that node's machine after its first start, and only if no other full member will"
            + " return soon. First repeat the removals and changes of rights that were made after"
            + " the backup.")
final class NetworkConfirmRestoreCommand extends NodeCommand {

  @Mixin private TextOutput output = new TextOutput();

  @Override
  protected int run() throws CommandFailed {
    try {
      boolean wasWaiting = Networks.confirmRestore(node().folder());
      console()
          .print(
              output.choose(
                  wasWaiting
                      ? "confirmed  this node now relies on its own member list"
                      : "unchanged  this node is not waiting for another member",
                  Map.of("schema", "restore-confirmed/v1", "wasWaiting", wasWaiting)));
      return ExitCode.OK;
    } catch (IOException refused) {
      throw new CommandFailed(ExitCode.FAILED, String.valueOf(refused.getMessage()));
    }
  }
}
