package dev.sorcha.peer.app.cli.network;

import dev.sorcha.peer.api.model.InvitationJson;
import dev.sorcha.peer.api.model.RequestJson;
import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeClient;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.command.TextOutput;
import dev.sorcha.peer.app.cli.json.Document;
import dev.sorcha.peer.app.cli.terminal.Cells;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.Formats;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Withdraws an invitation to a private network. */
@Command(
    name = "withdraw",
    description = "Withdraw an invitation, so that no further node can join with it.",
    footer =
        "Run it on the authority. Nodes that have already joined remain members until you remove"
            + " them.")
final class NetworkWithdrawCommand extends AuthorityCommand {

  @Parameters(paramLabel = "INVITATION", description = "Name or ID of an open invitation.")
  private String invitation = "";

  @Mixin private TextOutput output = new TextOutput();

  @Override
  protected int run() throws CommandFailed, NodeUnreachable, ApiProblem {
    Document<InvitationJson.Invitations> response =
        client()
            .post(
                "/api/v1/network/invitations/" + NodeClient.encoded(invitation) + "/withdraw",
                new RequestJson.OperatorRequest(operator()),
                InvitationJson.Invitations.class);
    switch (output.format()) {
      case TEXT -> response.value().invitations().forEach(this::print);
      case JSON -> console().print(response);
    }
    return ExitCode.OK;
  }

  private void print(InvitationJson.Invitation withdrawn) {
    console()
        .print("withdrawn  " + Cells.text(withdrawn.name()) + "  " + Cells.text(withdrawn.id()));
    int joined = withdrawn.members().size();
    if (joined > 0) {
      console()
          .say(
              Formats.count(joined, "node")
                  + hints().in(" had already joined with it; see 'sorcha-peer members'"));
    }
  }
}
