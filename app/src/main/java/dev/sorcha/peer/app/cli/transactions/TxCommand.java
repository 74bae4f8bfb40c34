package dev.sorcha.peer.app.cli.transactions;

import dev.sorcha.peer.api.model.StatusJson;
import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeClient;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.client.OptionalDetails;
import dev.sorcha.peer.app.cli.client.OutboxClient;
import dev.sorcha.peer.app.cli.command.NodeCommand;
import dev.sorcha.peer.app.cli.command.TextOutput;
import dev.sorcha.peer.app.cli.json.Document;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.core.model.TxId;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Shows a transaction's status. */
@Command(
    name = "tx",
    description = "Show a transaction's stage, and the peers that have it.",
    footer =
        "Shows only what this node has seen since its start: which peers it announced the"
            + " transaction to, which fetched it, stored it, or announced it. Peers without a link"
            + " to this node may have it, too.")
public final class TxCommand extends NodeCommand {

  @Mixin private TextOutput output = new TextOutput();

  @Parameters(
      paramLabel = "HASH",
      description =
          "ID of a message, or hash in hex, Base64 or Base64url. The first 6 hex digits are"
              + " enough.")
  private String hash = "";

  @Override
  protected int run() throws CommandFailed, NodeUnreachable, ApiProblem {
    String digits = TransactionLookup.checked(hash);
    NodeClient client = client();
    Document<StatusJson> status = statusOf(client, TransactionLookup.find(client, digits));
    if (output.isJson()) {
      console().print(status);
    } else {
      TxRows.of(
              status.value(),
              EnvelopeMessages.rows(client, status.value().hash(), digits),
              OptionalDetails.names(client, console()),
              client.now())
          .forEach(console()::print);
    }
    return ExitCode.OK;
  }

  private static Document<StatusJson> statusOf(NodeClient client, TxId id)
      throws CommandFailed, NodeUnreachable, ApiProblem {
    try {
      return new OutboxClient(client).statusOf(id);
    } catch (ApiProblem problem) {
      if (problem.exitCode() == ExitCode.NOT_FOUND) {
        throw new CommandFailed(ExitCode.NOT_FOUND, "this node has no transaction " + id);
      }
      throw problem;
    }
  }
}
