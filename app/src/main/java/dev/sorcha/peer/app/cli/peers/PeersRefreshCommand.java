package dev.sorcha.peer.app.cli.peers;

import dev.sorcha.peer.api.model.PeerJson;
import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeClient;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.command.NodeCommand;
import dev.sorcha.peer.app.cli.command.TextOutput;
import dev.sorcha.peer.app.cli.json.Document;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.Formats;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Makes a node check its peers at once. */
@Command(
    name = "refresh",
    description = "Dial the bootstrap nodes and check every peer at once.",
    footer =
        "Returns when the checks have begun; the node runs a few at a time. 'sorcha-peer peers'"
            + " shows the results.")
final class PeersRefreshCommand extends NodeCommand {

  @Mixin private TextOutput output = new TextOutput();

  @Override
  protected int run() throws CommandFailed, NodeUnreachable, ApiProblem {
    NodeClient client = client();
    Document<PeerJson.Refresh> begun = client.post("/api/v1/peers/refresh", PeerJson.Refresh.class);
    console().print(output.isJson() ? begun : text(begun.value(), client));
    return ExitCode.OK;
  }

  private static String text(PeerJson.Refresh begun, NodeClient client)
      throws NodeUnreachable, ApiProblem {
    int checks = begun.checks();
    int dials = begun.bootstrapDials();
    if (checks > 0 || dials > 0) {
      return Formats.count(checks, "check")
          + " and "
          + Formats.count(dials, "bootstrap dial")
          + " started";
    }
    int known = new PeersClient(client).peers().rows().size();
    return known == 0
        ? "nothing to check: no peer and no bootstrap node is known"
        : "nothing to check: "
            + Formats.count(known, "peer")
            + " known, all linked or without an address";
  }
}
