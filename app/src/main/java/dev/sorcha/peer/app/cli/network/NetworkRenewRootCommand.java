package dev.sorcha.peer.app.cli.network;

import dev.sorcha.peer.api.model.NetworkJson;
import dev.sorcha.peer.api.model.RequestJson;
import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.command.TextOutput;
import dev.sorcha.peer.app.cli.json.Document;
import dev.sorcha.peer.app.cli.terminal.Cells;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Renews the root certificate of a private network. */
@Command(
    name = "renew-root",
    description = "Renew the network's root certificate for another ten years.",
    footer =
        "Run it on the authority. The key stays the same, and the members adopt the new certificate"
            + " without a restart or a new invitation.")
final class NetworkRenewRootCommand extends AuthorityCommand {

  @Mixin private TextOutput output = new TextOutput();

  @Override
  protected int run() throws CommandFailed, NodeUnreachable, ApiProblem {
    Document<NetworkJson.Network> response =
        client()
            .post(
                "/api/v1/network/root",
                new RequestJson.OperatorRequest(operator()),
                NetworkJson.Network.class);
    switch (output.format()) {
      case TEXT ->
          console()
              .print(
                  "renewed  the root certificate expires "
                      + Cells.relative(response.value().rootUntil(), client().now()));
      case JSON -> console().print(response);
    }
    return ExitCode.OK;
  }
}
