package dev.sorcha.peer.app.cli.network;

import dev.sorcha.peer.api.model.InvitationJson;
import dev.sorcha.peer.api.model.Notices;
import dev.sorcha.peer.app.cli.client.NodeClient;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.client.OptionalDetails;
import java.util.List;

/** The invitations that are open before a change, so that a command can name those that it ends. */
final class OpenInvitations {
  private final NodeClient client;
  private final List<InvitationJson.Invitation> before;

  OpenInvitations(NodeClient client) throws NodeUnreachable {
    this.client = client;
    this.before = all(client);
  }

  /** Returns a notice with this ending for each of them that has been withdrawn since. */
  List<String> withdrawalNotices(String ending) {
    if (before.isEmpty()) {
      return List.of();
    }
    try {
      return Notices.withdrawals(before, all(client), ending);
    } catch (NodeUnreachable stopped) {
      // The change was made, so the command must not fail.
      return List.of("open invitations may have been withdrawn, but the node no longer responds");
    }
  }

  private static List<InvitationJson.Invitation> all(NodeClient client) throws NodeUnreachable {
    return OptionalDetails.get(
            client, "/api/v1/network/invitations", InvitationJson.Invitations.class)
        .map(InvitationJson.Invitations::invitations)
        .orElse(List.of());
  }
}
