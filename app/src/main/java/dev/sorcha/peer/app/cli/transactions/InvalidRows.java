package dev.sorcha.peer.app.cli.transactions;

import dev.sorcha.peer.api.model.ValidationJson;
import dev.sorcha.peer.app.cli.client.NodeClient;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.client.OptionalDetails;
import dev.sorcha.peer.app.cli.terminal.Cells;
import dev.sorcha.peer.app.cli.terminal.Formats;
import dev.sorcha.peer.core.model.PeerNames;
import java.time.Instant;
import java.util.List;

/** Finds and formats the transactions that the node's validator has rejected. */
final class InvalidRows {

  private InvalidRows() {}

  /** Returns the node's rejections whose hash begins so; none if it does not validate. */
  static List<ValidationJson.Invalid> find(NodeClient client, String digits)
      throws NodeUnreachable {
    return OptionalDetails.get(
            client, "/api/v1/invalid?prefix=" + digits, ValidationJson.Page.class)
        .map(ValidationJson.Page::transactions)
        .orElse(List.of());
  }

  static List<String> of(ValidationJson.Invalid invalid, PeerNames names, Instant now) {
    return Formats.table(
        List.of(
            List.of("hash", Cells.text(invalid.hash())),
            List.of(
                "stage",
                (invalid.setAside() ? "invalid and set aside, " : "invalid, ")
                    + Cells.relative(invalid.at(), now)),
            List.of("from", sender(invalid, names)),
            List.of("reason", Cells.orDash(invalid.reason()))));
  }

  static String sender(ValidationJson.Invalid invalid, PeerNames names) {
    String peer = Cells.text(invalid.sender());
    return peer.isEmpty() ? "submitted here" : Cells.peer(names, peer);
  }
}
