package dev.sorcha.peer.app.cli.peers;

import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeClient;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.command.NodeCommand;
import dev.sorcha.peer.app.cli.command.TextOutput;
import dev.sorcha.peer.app.cli.json.CliJson;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.input.Digits;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Lifts bans. Lifts nothing unless each argument matches exactly one ban. */
@Command(
    name = "unban",
    description = "Lift bans, both manual ones and those for protocol violations.",
    footer = {
      "The node dials the peer at its last known address. A peer without one returns when it"
          + " connects.",
      "The command lifts nothing if one ID is not banned (exit status 4) or matches several bans"
          + " (exit status 2)."
    })
final class PeersUnbanCommand extends NodeCommand {

  @Mixin private TextOutput output = new TextOutput();

  @Parameters(arity = "1..*", paramLabel = "ID", description = PeerTargets.HELP)
  private List<String> ids = new ArrayList<>();

  @Override
  protected int run() throws CommandFailed, NodeUnreachable, ApiProblem {
    NodeClient client = client();
    PeerTargets bans =
        new PeerTargets(
            new PeersClient(client).bans().stream().map(BanRow::target).distinct().toList(),
            "nothing was lifted");
    Set<PeerTargets.Target> targets = new LinkedHashSet<>();
    for (String id : ids) {
      targets.add(bans.find(id).orElseThrow(() -> notBanned(id)));
    }
    for (PeerTargets.Target target : targets) {
      client.delete("/api/v1/peers/" + target.id() + "/ban");
      console()
          .print(
              output.isJson()
                  ? CliJson.line(Map.of("schema", "unban/v1", "id", target.id()))
                  : "unbanned  " + target.id() + target.nameColumn());
    }
    return ExitCode.OK;
  }

  private static CommandFailed notBanned(String id) {
    return new CommandFailed(
        ExitCode.NOT_FOUND,
        "no peer " + Digits.ofPeer(id).orElseThrow() + " is banned; nothing was lifted");
  }
}
