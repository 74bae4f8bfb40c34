package dev.sorcha.peer.app.cli.peers;

import dev.sorcha.peer.api.model.BanJson;
import dev.sorcha.peer.api.model.RequestJson;
import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeClient;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.command.NodeCommand;
import dev.sorcha.peer.app.cli.command.TextOutput;
import dev.sorcha.peer.app.cli.command.UsageException;
import dev.sorcha.peer.app.cli.json.CliJson;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.Formats;
import dev.sorcha.peer.base.config.Quantities;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Bans peers. Bans nobody unless each argument matches exactly one peer. */
@Command(
    name = "ban",
    description = "Ban peers: end their links, forget them, and refuse their connections.",
    footer = {
      "A ban applies only to this node, survives a restart, and blocks every kind of contact. A"
          + " complete ID may be unknown to the node. 'peers' lists bans below the peers; 'peers"
          + " unban' lifts them.",
      "The command bans nobody if one ID is unknown (exit status 4) or matches several peers (exit"
          + " status 2)."
    })
final class PeersBanCommand extends NodeCommand {

  private static final Set<String> PERMANENT = Set.of("forever", "good");

  @Option(
      names = "--for",
      paramLabel = "TIME|forever",
      description =
          "Duration: 1h, 7d, a number of seconds, or forever, also spelled 'good' (default: 24h).")
  private String time = "24h";

  @Option(
      names = "--reason",
      paramLabel = "TEXT",
      description = "Reason, shown in the list of bans.")
  private String reason = "";

  @Option(names = "--dry-run", description = "Show the effect without banning a peer.")
  private boolean dryRun;

  @Mixin private TextOutput output = new TextOutput();

  @Parameters(arity = "1..*", paramLabel = "ID", description = PeerTargets.HELP)
  private List<String> ids = new ArrayList<>();

  @Override
  protected int run() throws CommandFailed, NodeUnreachable, ApiProblem {
    Optional<Duration> length = length();
    NodeClient client = client();
    PeerTargets peers =
        new PeerTargets(new PeersClient(client).peers().targets(), "nobody was banned");
    Set<PeerTargets.Target> targets = new LinkedHashSet<>();
    for (String id : ids) {
      targets.add(peers.require(id, true));
    }
    for (PeerTargets.Target target : targets) {
      print(
          target,
          dryRun
              ? preview(target, client.now(), length)
              : client
                  .post(
                      "/api/v1/peers/" + target.id() + "/ban", request(length), BanJson.Made.class)
                  .json());
    }
    return ExitCode.OK;
  }

  private Optional<Duration> length() {
    if (PERMANENT.contains(time)) {
      return Optional.empty();
    }
    Optional<Duration> length =
        Quantities.time(time, ChronoUnit.SECONDS).filter(given -> given.toSeconds() >= 1);
    if (length.isEmpty()) {
      throw new UsageException(
          "--for: '"
              + Formats.sanitize(time, 40)
              + "' (expected: a time such as 1h or 7d, or forever)");
    }
    return length;
  }

  private RequestJson.BanRequest request(Optional<Duration> length) {
    return new RequestJson.BanRequest(length.map(Duration::toSeconds).orElse(null), reason);
  }

  /** Returns what the node would answer to this ban. */
  private JsonNode preview(PeerTargets.Target target, Instant now, Optional<Duration> length) {
    BanJson.Row ban =
        new BanJson.Row(
            target.id(),
            target.address().equals("-") ? "" : target.address(),
            reason,
            now.toEpochMilli(),
            length.map(given -> now.plus(given).toEpochMilli()).orElse(null),
            /* byOperator= */ true,
            /* number= */ 0,
            /* range= */ "",
            target.name().text(),
            target.name().certified());
    return CliJson.object(new BanJson.Made(BanJson.BAN_SCHEMA, ban));
  }

  private void print(PeerTargets.Target target, JsonNode response) {
    console()
        .print(
            output.isJson()
                ? ((ObjectNode) response)
                    .put("id", target.id())
                    .put("for", time)
                    .put("dryRun", dryRun)
                : "%s  %s  %s  for %s%s"
                    .formatted(
                        dryRun ? "would ban" : "banned",
                        target.id(),
                        target.address(),
                        // A number without a unit could be read as hours.
                        time.matches("[0-9]+")
                            ? time + " s"
                            : time.equals("forever") ? "good" : time,
                        target.nameColumn()));
  }
}
