package dev.sorcha.peer.app.cli.network;

import dev.sorcha.peer.api.model.NetworkJson;
import dev.sorcha.peer.api.model.RequestJson;
import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.command.NodeCommand;
import dev.sorcha.peer.app.cli.command.TextOutput;
import dev.sorcha.peer.app.cli.json.Document;
import dev.sorcha.peer.app.cli.terminal.Cells;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.InputFiles;
import dev.sorcha.peer.base.files.EncodedText;
import dev.sorcha.peer.node.enrollment.Networks;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Makes a running member the authority of its private network. The command reads the key and sends
 * it over the API, because the node's user often cannot read the medium that holds it.
 */
@Command(
    name = "take-over",
    description = "Make this member the authority, after the previous one is lost.",
    footer = {
      "Run it on one member while that node runs. The node checks the key and keeps a copy in its"
          + " data folder, as network/ca.key. No link is interrupted.",
      "The previous authority's open invitations are withdrawn, because they work only with that"
          + " node. The command lists them, so that you can issue them again.",
      "For an encrypted key, set SORCHA_PEER_CA_PASSPHRASE for this command. The copy stays"
          + " encrypted, so the node needs the same variable from its next start on."
    })
final class NetworkTakeOverCommand extends NodeCommand {

  /** Several times the size of the largest usual key, RSA with 4,096 bits. */
  private static final int MAX_KEY_BYTES = 16_384;

  @Option(
      names = "--key",
      required = true,
      paramLabel = "FILE",
      description = "The copy of the network's ca.key, or - for standard input.")
  private String keyFile = "";

  @Option(
      names = "--address",
      paramLabel = "HOST:PORT",
      description =
          "Address at which members reach this node. Repeat the option for several (default: all"
              + " known addresses).")
  private List<String> addresses = new ArrayList<>();

  @Mixin private TextOutput output = new TextOutput();

  @Override
  protected int run() throws CommandFailed, NodeUnreachable, ApiProblem {
    RequestJson.TakeOverRequest request =
        new RequestJson.TakeOverRequest(
            readKey(),
            console().environment().getOrDefault(Networks.PASSPHRASE, ""),
            addresses,
            AuthorityCommand.operator());
    if (!client().isConfidential()) {
      throw new CommandFailed(
          ExitCode.USAGE,
          "--api: the key would cross the network unencrypted (expected: an https URL, or a"
              + " loopback address)");
    }
    OpenInvitations open = new OpenInvitations(client());
    Document<NetworkJson.Network> response =
        client().post("/api/v1/network/authority", request, NetworkJson.Network.class);
    switch (output.format()) {
      case TEXT -> print(response.value());
      case JSON -> console().print(response);
    }
    say(
        open.withdrawalNotices(
            "because it works only with the previous authority; issue it again"));
    return ExitCode.OK;
  }

  private String readKey() throws CommandFailed {
    try (InputStream in = InputFiles.open(console(), keyFile)) {
      byte[] bytes = in.readNBytes(MAX_KEY_BYTES + 1);
      String text = EncodedText.decode(bytes);
      if (bytes.length > MAX_KEY_BYTES || !text.contains("PRIVATE KEY-----")) {
        throw new CommandFailed(
            ExitCode.USAGE,
            keyFile + ": not a private key in PEM format (expected: a copy of network/ca.key)");
      }
      return text;
    } catch (IOException unreadable) {
      throw InputFiles.unreadable(keyFile, unreadable);
    }
  }

  private void print(NetworkJson.Network network) {
    NetworkJson.Self self = Document.orEmpty(network.self(), NetworkJson.Self.class);
    console()
        .print(
            "taken over  "
                + Cells.text(self.name())
                + " is the authority of network "
                + Cells.text(network.name()));
    String advice =
        "if the previous authority is lost for good, remove it with 'sorcha-peer network remove"
            + " NAME'";
    console().say(hints().in(advice));
  }
}
