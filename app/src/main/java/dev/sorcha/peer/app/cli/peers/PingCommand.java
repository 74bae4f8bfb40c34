package dev.sorcha.peer.app.cli.peers;

import dev.sorcha.peer.api.model.PeerPingJson;
import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeClient;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.client.OptionalDetails;
import dev.sorcha.peer.app.cli.command.NodeCommand;
import dev.sorcha.peer.app.cli.command.TextOutput;
import dev.sorcha.peer.app.cli.json.Document;
import dev.sorcha.peer.app.cli.terminal.Cells;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Makes a node ping a peer, and shows latency, transport and the reason for that transport. */
@Command(
    name = "ping",
    description = "Ping a peer: latency, transport in use, and its reason.",
    footerHeading = "%nExamples%n",
    footer = {
      "  sorcha-peer ping 4fc51a                    the peer whose ID begins with 4fc51a",
      "  sorcha-peer ping lab-2 -c 3 --require stream",
      "",
      "Exit status 0: the peer answered every ping, over the required transport; 1: it did not; 4:"
          + " no such peer."
    })
public final class PingCommand extends NodeCommand {

  @Option(
      names = {"-c", "--count"},
      paramLabel = "N",
      description = "Number of pings, 1..100 (default: 1).")
  private int count = 1;

  @Option(
      names = "--require",
      paramLabel = "TRANSPORT",
      description = "Expected transport: stream, unary, rest, polled or relay.")
  private String require = "";

  @Mixin private TextOutput output = new TextOutput();

  @Parameters(
      paramLabel = "ID",
      description = "Certified name of a peer, its ID, or at least the first six digits.")
  private String id = "";

  @Override
  protected int run() throws CommandFailed, NodeUnreachable, ApiProblem {
    if (!List.of("", "stream", "unary", "rest", "polled", "relay").contains(require)) {
      throw new CommandFailed(
          ExitCode.USAGE,
          "--require: " + require + " (expected: stream, unary, rest, polled or relay)");
    }
    if (count < 1 || count > 100) {
      throw new CommandFailed(ExitCode.USAGE, "--count: " + count + " (expected: 1..100)");
    }
    NodeClient client = client();
    PeersClient peers = new PeersClient(client);
    PeerTargets.Target peer =
        new PeerTargets(peers.peersAndMembers(), "nothing was sent").require(id, false);
    boolean showsName = !output.isJson() && OptionalDetails.showsNames(client, console());
    boolean good = true;
    for (int i = 0; i < count; i++) {
      Document<PeerPingJson.Result> response = ping(client, peer);
      PeerPingJson.Result answer = response.value();
      console().print(output.isJson() ? response : text(answer, showsName));
      console().out().flush();
      good &= answer.reply() && answer.path().startsWith(require);
    }
    return good ? ExitCode.OK : ExitCode.FAILED;
  }

  private static Document<PeerPingJson.Result> ping(NodeClient client, PeerTargets.Target peer)
      throws NodeUnreachable, ApiProblem {
    try {
      return client.post("/api/v1/peers/" + peer.id() + "/ping", PeerPingJson.Result.class);
    } catch (ApiProblem problem) {
      if (!problem.code().equals("NO_SUCH_PEER")) {
        throw problem;
      }
      // The node still lists a peer that it has lost, but no longer pings it.
      ObjectNode result =
          JsonNodeFactory.instance
              .objectNode()
              .put("schema", PeerPingJson.SCHEMA)
              .put("id", peer.id())
              .put("name", peer.name().text())
              .put("nameCertified", peer.name().certified())
              .put("reply", false)
              .put("failure", "it has left the network, and the node has no link to it");
      return Document.of(result, PeerPingJson.Result.class);
    }
  }

  private static String text(PeerPingJson.Result answer, boolean showsName) {
    String who = Cells.peer(showsName ? answer.name() : "", answer.nameCertified(), answer.id());
    String at = Cells.text(answer.address());
    String path = Cells.text(answer.path());
    String line =
        answer.reply()
            ? "reply from "
                + who
                + (path.isEmpty() ? " by a check" : " by " + path)
                + (at.isEmpty() ? "" : ", " + at)
                + (answer.latencyMs() != null
                    ? String.format(Locale.ROOT, ", in %.1f ms", answer.latencyMs())
                    : "")
            : "no reply from "
                + who
                + (at.isEmpty() ? "" : ", " + at)
                + ": "
                + Cells.text(answer.failure());
    String why = Cells.text(answer.why());
    return line + (why.isEmpty() ? "" : System.lineSeparator() + "  because: " + why);
  }
}
