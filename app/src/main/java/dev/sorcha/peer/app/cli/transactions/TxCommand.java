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
import dev.sorcha.peer.core.model.PeerNames;
import dev.sorcha.peer.core.model.TxId;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Shows a transaction's status. */
@Command(
    name = "tx",
    description = "Show a transaction's stage, and the peers that have it.",
    footer =
        "The node asks its linked peers, and the leaves that may receive the topic, for up to two"
            + " seconds. A node that gives no answer is unknown. Exit status 4: this node has no"
            + " record of the transaction; the output still shows what its peers say.")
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
    TxId id = TransactionLookup.find(client, digits);
    Document<StatusJson> status = statusOf(client, id);
    if (output.isJson()) {
      console().print(status);
    } else {
      PeerNames names = OptionalDetails.names(client, console());
      StatusJson found = status.value();
      TxRows.of(found, EnvelopeMessages.rows(client, found.hash(), digits), names, client.now())
          .forEach(console()::print);
    }
    return ExitCode.OK;
  }

  private Document<StatusJson> statusOf(NodeClient client, TxId id)
      throws CommandFailed, NodeUnreachable, ApiProblem {
    try {
      return new OutboxClient(client).statusFromPeers(id);
    } catch (ApiProblem problem) {
      if (problem.exitCode() == ExitCode.NOT_FOUND) {
        throw MissingTransaction.explain(client, console(), id, output.isJson());
      }
      throw problem;
    }
  }
}
