package dev.sorcha.peer.app.cli.network;

import dev.sorcha.peer.api.model.InvitationJson;
import dev.sorcha.peer.api.model.RequestJson;
import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.command.TextOutput;
import dev.sorcha.peer.app.cli.command.UsageException;
import dev.sorcha.peer.app.cli.json.Document;
import dev.sorcha.peer.app.cli.terminal.Cells;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.Formats;
import dev.sorcha.peer.base.config.Quantities;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Prints an invitation to a private network. */
@Command(
    name = "invite",
    description = "Print an invitation: one line with which other nodes join.",
    footer = {
      "Run it on the authority, while that node runs. Treat the line like a password: whoever has"
          + " it can join.",
      "A read-only member receives transactions and cannot send any. A leaf receives and publishes"
          + " only the topics that you list."
    })
final class NetworkInviteCommand extends AuthorityCommand {

  @Option(
      names = "--name",
      required = true,
      paramLabel = "NAME",
      description =
          "Name of the new member, in ASCII. Its own 'run --name' adds a name in any script.")
  private String name = "";

  @Option(
      names = "--role",
      paramLabel = "full|read-only|leaf",
      description = "Role of the new member (default: full).")
  private @Nullable String role;

  @Option(
      names = "--replace",
      description =
          "Replace the machine or the stolen key of the member NAME, which keeps its name, role and"
              + " origin ID. Its present key is refused at once, and for good.")
  private boolean replace;

  @Option(
      names = "--uses",
      paramLabel = "N",
      description =
          "How many nodes can join with it (default: 1). Several are named NAME-1, NAME-2 and so"
              + " on.")
  private int uses = 1;

  @Option(
      names = "--valid",
      paramLabel = "TIME",
      description = "Time in which the invitation can be used (default: 1h, at most 30d).")
  private String valid = "1h";

  @Option(
      names = "--address",
      paramLabel = "HOST:PORT",
      description =
          "Address at which the new member reaches this node, or a member that is linked to it."
              + " It may also be a URL, wss://HOST[:PORT]/PATH."
              + " Repeat the option for several (default: all known addresses).")
  private List<String> addresses = new ArrayList<>();

  @Mixin private RightsOptions rights = new RightsOptions();
  @Mixin private TextOutput output = new TextOutput();

  @Override
  protected int run() throws CommandFailed, NodeUnreachable, ApiProblem {
    Duration time =
        Quantities.time(valid, ChronoUnit.SECONDS)
            .orElseThrow(() ->
                new UsageException(
                    "--valid: '"
                        + Formats.sanitize(valid, 40)
                        + "' (expected: a time such as 1h or 7d)"));
    Long maxUses = uses == 1 ? null : Long.valueOf(uses);
    RequestJson.InviteRequest request =
        new RequestJson.InviteRequest(
            name,
            role == null && !replace ? "full" : role,
            time.toSeconds(),
            maxUses,
            addresses,
            operator(),
            replace ? true : null,
            rights.receive(),
            rights.publish());
    Document<InvitationJson.Invited> response =
        client().post("/api/v1/network/invitations", request, InvitationJson.Invited.class);
    switch (output.format()) {
      case TEXT -> console().print(Cells.text(response.value().invitation()));
      case JSON -> console().print(response);
    }
    say(response.value().notices());
    return ExitCode.OK;
  }
}
