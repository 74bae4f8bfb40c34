package dev.sorcha.peer.app.cli.network;

import dev.sorcha.peer.api.model.NetworkJson;
import dev.sorcha.peer.api.model.RequestJson;
import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeClient;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.command.TextOutput;
import dev.sorcha.peer.app.cli.json.Document;
import dev.sorcha.peer.app.cli.terminal.Cells;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Removes a member from a private network. */
@Command(
    name = "remove",
    description = "Remove a member: every node ends its connections to it and refuses new ones.",
    footer = {
      "Connected nodes learn of it within seconds, others when they connect again. The removed node"
          + " learns the reason.",
      "A removal covers every key that the member has had. The same machine can join again with a"
          + " new key and a new invitation."
    })
final class NetworkRemoveCommand extends AuthorityCommand {

  @Parameters(
      paramLabel = "MEMBER",
      description = "Name or ID of a member; 8 digits of the ID are enough.")
  private String member = "";

  @Option(names = "--reason", paramLabel = "TEXT", description = "Reason, shown to all nodes.")
  private String reason = "";

  @Mixin private TextOutput output = new TextOutput();

  @Override
  protected int run() throws CommandFailed, NodeUnreachable, ApiProblem {
    Document<NetworkJson.Removed> response =
        client()
            .post(
                "/api/v1/network/members/" + NodeClient.encoded(member) + "/remove",
                new RequestJson.RemoveRequest(reason, operator()),
                NetworkJson.Removed.class);
    NetworkJson.Row removed = Document.orEmpty(response.value().member(), NetworkJson.Row.class);
    switch (output.format()) {
      case TEXT ->
          console()
              .print("removed  " + Cells.text(removed.name()) + "  " + Cells.text(removed.id()));
      case JSON -> console().print(response);
    }
    say(response.value().notices());
    return ExitCode.OK;
  }
}
