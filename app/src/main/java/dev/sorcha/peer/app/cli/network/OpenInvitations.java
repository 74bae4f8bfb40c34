package dev.sorcha.peer.app.cli.network;

import dev.sorcha.peer.api.model.InvitationJson;
import dev.sorcha.peer.app.cli.client.NodeClient;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.client.OptionalDetails;
import dev.sorcha.peer.app.cli.terminal.Cells;
import dev.sorcha.peer.app.cli.terminal.Formats;
import java.util.List;
import java.util.stream.Stream;

/** The invitations that are open before a change, so that a command can name those that it ends. */
final class OpenInvitations {
  private final NodeClient client;
  private final List<String> ids;

  OpenInvitations(NodeClient client) throws NodeUnreachable {
    this.client = client;
    this.ids = inState(client, "open").map(InvitationJson.Invitation::id).toList();
  }

  /** Returns a notice with this ending for each of them that has been withdrawn since. */
  List<String> withdrawalNotices(String ending) {
    if (ids.isEmpty()) {
      return List.of();
    }
    try {
      return inState(client, "withdrawn")
          .filter(it -> ids.contains(it.id()))
          .map(it ->
              "the invitation for %s%s is withdrawn, %s"
                  .formatted(
                      Cells.text(it.name()),
                      it.uses() == 1
                          ? ""
                          : " (" + Formats.count(it.uses() - it.members().size(), "use") + " left)",
                      ending))
          .toList();
    } catch (NodeUnreachable stopped) {
      // The change was made, so the command must not fail.
      return List.of("open invitations may have been withdrawn, but the node no longer responds");
    }
  }

  private static Stream<InvitationJson.Invitation> inState(NodeClient client, String state)
      throws NodeUnreachable {
    return OptionalDetails.get(
            client, "/api/v1/network/invitations", InvitationJson.Invitations.class)
        .stream()
        .flatMap(all -> all.invitations().stream())
        .filter(invitation -> invitation.state().equals(state));
  }
}
