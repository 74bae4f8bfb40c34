package dev.sorcha.peer.app.cli.exchange;

import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeClient;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.command.NodeCommand;
import dev.sorcha.peer.app.cli.command.TextOutput;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Writes a node's transactions into a file for another node. */
@Command(
    name = "export",
    description = "Write transactions to a file, for 'import' on another node.",
    footerHeading = "%nExamples%n",
    footer = {
      "  sorcha-peer export all.sorcha                    everything that the node has",
      "  sorcha-peer export --after 5000 new.sorcha       only what came after sequence 5000",
      "  sorcha-peer export - | gzip > all.sorcha.gz      'import' reads compressed files, too",
      "",
      "Run the same command again to continue an interrupted export, or to add new transactions to"
          + " the file."
    })
public final class ExportCommand extends NodeCommand {

  @Option(
      names = "--after",
      paramLabel = "SEQUENCE",
      description = "Begin after this sequence (default: 0).")
  private long after;

  @Option(
      names = "--through",
      paramLabel = "SEQUENCE",
      description = "End with this sequence (default: the newest).")
  private @Nullable Long through;

  @Mixin private TextOutput output = new TextOutput();

  @Parameters(paramLabel = "FILE", description = "File to write, - for standard output.")
  private String file = "";

  @Override
  protected int run() throws CommandFailed, NodeUnreachable, ApiProblem {
    if (after < 0 || (through != null && through < after)) {
      throw new CommandFailed(
          ExitCode.USAGE, "--after, --through: a sequence from 0, and --through not below --after");
    }
    NodeClient client = client();
    String end = through == null ? "" : "&through=" + through;
    ExportFile.open(console(), file)
        .write(
            cursor -> client.stream("/api/v1/transactions/export?" + cursor + end),
            after,
            through == null ? Long.MAX_VALUE : through,
            "exported",
            output);
    return ExitCode.OK;
  }
}
