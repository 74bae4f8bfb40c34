package dev.sorcha.peer.app.cli.peers;

import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeClient;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.command.NodeCommand;
import dev.sorcha.peer.app.cli.command.TextOutput;
import dev.sorcha.peer.app.cli.json.CliJson;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Removes peers. Removes nothing unless each argument matches exactly one peer. */
@Command(
    name = "rm",
    description = "Forget peers, and end their links.",
    footer = {
      "This is no ban: the peer returns when it connects or when other peers report it. To keep it"
          + " out, use 'peers ban'.",
      "The command removes nothing if one ID is unknown (exit status 4) or matches several peers"
          + " (exit status 2)."
    })
final class PeersRemoveCommand extends NodeCommand {

  @Option(names = "--dry-run", description = "Show the effect without removing anything.")
  private boolean dryRun;

  @Mixin private TextOutput output = new TextOutput();

  @Parameters(arity = "1..*", paramLabel = "ID", description = PeerTargets.HELP)
  private List<String> ids = new ArrayList<>();

  @Override
  protected int run() throws CommandFailed, NodeUnreachable, ApiProblem {
    NodeClient client = client();
    PeerTargets peers =
        new PeerTargets(new PeersClient(client).peers().targets(), "nothing was removed");
    Set<PeerTargets.Target> targets = new LinkedHashSet<>();
    for (String id : ids) {
      // The node may still retry a peer that has left its table.
      targets.add(peers.require(id, !dryRun));
    }
    int exitCode = ExitCode.OK;
    for (PeerTargets.Target target : targets) {
      if (!dryRun && !remove(client, target)) {
        exitCode = ExitCode.NOT_FOUND;
        continue;
      }
      print(target);
    }
    return exitCode;
  }

  /** Removes one peer. Returns false if the node did not know it. */
  private boolean remove(NodeClient client, PeerTargets.Target target)
      throws NodeUnreachable, ApiProblem {
    try {
      client.delete("/api/v1/peers/" + target.id());
      return true;
    } catch (ApiProblem problem) {
      if (!problem.code().equals("NO_SUCH_PEER")) {
        throw problem;
      }
      console().say(PeerTargets.unknown(target.id()));
      return false;
    }
  }

  private void print(PeerTargets.Target target) {
    console()
        .print(
            output.isJson()
                ? CliJson.line(
                    Map.of("schema", "peer-removal/v1", "id", target.id(), "dryRun", dryRun))
                : (dryRun ? "would remove  " : "removed  ")
                    + target.id()
                    + "  "
                    + target.address()
                    + target.nameColumn());
  }
}
