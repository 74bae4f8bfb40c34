package dev.sorcha.peer.app.cli.network;

import dev.sorcha.peer.api.model.InvitationJson;
import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.command.ListOutput;
import dev.sorcha.peer.app.cli.command.NodeCommand;
import dev.sorcha.peer.app.cli.json.Document;
import dev.sorcha.peer.app.cli.terminal.Cells;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.Csv;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.Formats;
import dev.sorcha.peer.app.cli.terminal.Layout;
import java.time.Instant;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Lists the invitations to a private network. */
@Command(
    name = "invitations",
    description = "List the invitations with which a node can still join.",
    footer =
        "The secret line is shown only by 'network invite'. 'network withdraw' ends an invitation.")
final class NetworkInvitationsCommand extends NodeCommand {

  private static final List<String> COLUMNS =
      List.of("NAME", "ROLE", "ID", "USED", "EXPIRES", "BY");

  private static final List<String> CSV_COLUMNS =
      List.of("name", "role", "id", "state", "uses", "members", "created", "until", "by");

  @Option(
      names = "--all",
      description = "Also list recent invitations that are used up, expired or withdrawn.")
  private boolean all;

  @Mixin private ListOutput output = new ListOutput();

  @Override
  protected int run() throws CommandFailed, NodeUnreachable, ApiProblem {
    Document<InvitationJson.Invitations> response =
        client().get("/api/v1/network/invitations", InvitationJson.Invitations.class);
    List<Document<InvitationJson.Invitation>> invitations =
        response.elements("invitations", InvitationJson.Invitation.class).stream()
            .filter(invitation -> all || isOpen(invitation.value()))
            .toList();
    switch (output.format()) {
      case JSON -> console().print(json(response.json(), invitations));
      case CSV ->
          Csv.lines(InvitationJson.Invitation.class, CSV_COLUMNS, invitations)
              .forEach(console()::print);
      case TABLE -> print(invitations, client().now());
    }
    return ExitCode.OK;
  }

  /** Returns the response with only these invitations. */
  private static JsonNode json(
      JsonNode response, List<Document<InvitationJson.Invitation>> invitations) {
    ObjectNode json = (ObjectNode) response;
    json.putArray("invitations").addAll(invitations.stream().map(Document::json).toList());
    return json;
  }

  private static boolean isOpen(InvitationJson.Invitation invitation) {
    return Cells.text(invitation.state()).equals("open");
  }

  private void print(List<Document<InvitationJson.Invitation>> invitations, Instant now) {
    if (invitations.isEmpty()) {
      console().say(all ? "there are no invitations" : "there are no open invitations");
      return;
    }
    Formats.table(COLUMNS, invitations, invitation -> cells(invitation.value(), now))
        .forEach(line -> console().print(Layout.cut(line)));
  }

  private static List<String> cells(InvitationJson.Invitation invitation, Instant now) {
    return List.of(
        MemberTable.shortName(invitation.name()),
        Cells.text(invitation.role()),
        Cells.text(invitation.id()),
        invitation.members().size() + " of " + invitation.uses(),
        isOpen(invitation)
            ? Cells.relative(invitation.until(), now)
            : Cells.text(invitation.state()),
        Cells.text(invitation.by()));
  }
}
