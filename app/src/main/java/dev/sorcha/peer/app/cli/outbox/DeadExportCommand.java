package dev.sorcha.peer.app.cli.outbox;

import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeClient;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.client.OutboxClient;
import dev.sorcha.peer.app.cli.command.JsonOutput;
import dev.sorcha.peer.app.cli.command.NodeCommand;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import java.io.IOException;
import java.io.InputStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Writes dead letters to standard output, with their bytes. */
@Command(
    name = "export",
    description = "Write dead letters with their bytes to standard output, one line of JSON each.",
    footer = "The member data is standard Base64, or null if the bytes cannot be read.")
final class DeadExportCommand extends NodeCommand {

  @Option(
      names = "--reason",
      paramLabel = "TEXT",
      description = "Export only dead letters whose reason contains this text.")
  private String reason = "";

  @SuppressWarnings("UnusedVariable") // Picocli reads its option.
  @Mixin
  private JsonOutput output = new JsonOutput();

  @Override
  protected int run() throws CommandFailed, NodeUnreachable, ApiProblem {
    NodeClient client = client();
    try (InputStream lines = new OutboxClient(client).export(reason)) {
      lines.transferTo(console().out());
      if (console().out().checkError()) {
        throw new CommandFailed(ExitCode.FAILED, "standard output cannot be written to");
      }
      return ExitCode.OK;
    } catch (IOException broken) {
      throw new CommandFailed(
          ExitCode.FAILED,
          "the node ended its answer early, and lines are missing: " + broken.getMessage());
    }
  }
}
