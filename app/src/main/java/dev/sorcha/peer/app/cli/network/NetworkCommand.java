package dev.sorcha.peer.app.cli.network;

import dev.sorcha.peer.api.model.NetworkJson;
import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.command.NodeCommand;
import dev.sorcha.peer.app.cli.command.TextOrJson;
import dev.sorcha.peer.app.cli.command.TextOutput;
import dev.sorcha.peer.app.cli.json.Document;
import dev.sorcha.peer.app.cli.terminal.Cells;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.Formats;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Shows the network of a node; its subcommands create a private one and manage its members. */
@Command(
    name = "network",
    description = "Show a node's network, or create and manage a private one.",
    subcommands = {
      NetworkCreateCommand.class,
      NetworkInviteCommand.class,
      NetworkJoinCommand.class,
      NetworkInvitationsCommand.class,
      NetworkWithdrawCommand.class,
      NetworkRightsCommand.class,
      NetworkRemoveCommand.class,
      NetworkChangeKeyCommand.class,
      NetworkTakeOverCommand.class,
      NetworkConfirmRestoreCommand.class,
      NetworkRenewRootCommand.class,
      NetworkCloseCommand.class
    },
    footerHeading = "%nExamples%n",
    footer = {
      "  sorcha-peer network create acme             before the first start of the node",
      "  sorcha-peer network invite --name lab-2     print a line for one other node",
      "  sorcha-peer network join 'acme:...'         on that node",
      "  sorcha-peer members                         see who has joined",
      "  sorcha-peer network remove lab-2            effective on every node within seconds"
    })
public final class NetworkCommand extends NodeCommand {

  @Mixin private TextOutput output = new TextOutput();

  @Override
  protected int run() throws CommandFailed, NodeUnreachable, ApiProblem {
    Document<NetworkJson.Network> response =
        client().get("/api/v1/network", NetworkJson.Network.class);
    if (output.format() == TextOrJson.JSON) {
      console().print(response);
      return ExitCode.OK;
    }
    NetworkJson.Network network = response.value();
    String name = Cells.text(network.name());
    NetworkJson.Self self = network.self();
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("network", name.isEmpty() ? "unnamed" : name));
    rows.add(List.of("trust", Cells.text(network.trust())));
    if (self != null) {
      rows.add(
          List.of(
              "this node",
              Cells.text(self.name())
                  + ", "
                  + Cells.text(self.role())
                  + ", certificate ends "
                  + Cells.relative(self.until(), client().now())));
    }
    if (network.authority() != null) {
      rows.add(
          List.of("authority", network.issues() ? "on this node" : authority(network.authority())));
      rows.add(
          List.of(
              "root", "certificate ends " + Cells.relative(network.rootUntil(), client().now())));
    }
    Formats.table(rows).forEach(console()::print);
    String problem = Cells.text(network.problem());
    if (!problem.isEmpty()) {
      console().print("the certificate was not renewed: " + problem);
    }
    strangers(network.strangers());
    return ExitCode.OK;
  }

  private static String authority(NetworkJson.Authority authority) {
    return (Cells.text(authority.name()) + " " + Formats.shortId(Cells.text(authority.id())))
        .strip();
  }

  /** Lists connected peers that a private network would cut off. */
  private void strangers(List<NetworkJson.Stranger> strangers) {
    if (!strangers.isEmpty()) {
      console().print("connected without a certificate ('network close' cuts them off):");
      strangers.forEach(peer ->
          console().print("  " + Cells.text(peer.id()) + "  " + Cells.text(peer.address())));
    }
  }
}
