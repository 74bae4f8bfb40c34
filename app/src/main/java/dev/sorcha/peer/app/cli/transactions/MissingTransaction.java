package dev.sorcha.peer.app.cli.transactions;

import dev.sorcha.peer.api.model.HopsJson;
import dev.sorcha.peer.api.model.ValidationJson;
import dev.sorcha.peer.api.model.WhereJson;
import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeClient;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.client.OptionalDetails;
import dev.sorcha.peer.app.cli.json.Document;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.Console;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.Formats;
import dev.sorcha.peer.core.model.PeerNames;
import dev.sorcha.peer.core.model.TxId;
import java.util.List;

/** Explains a transaction of which the node has no record. */
final class MissingTransaction {

  private MissingTransaction() {}

  /** Prints why it is not here and what the peers say, and returns the command's failure. */
  static CommandFailed explain(NodeClient client, Console console, TxId id, boolean isJson)
      throws NodeUnreachable {
    CommandFailed failure =
        new CommandFailed(ExitCode.NOT_FOUND, "this node has no transaction " + id.hex());
    Document<HopsJson> hops;
    try {
      hops = client.get("/api/v1/transactions/" + id.hex() + "/hops", HopsJson.class);
    } catch (ApiProblem notAllowed) {
      // A token for some topics may not ask the peers.
      return failure;
    }
    if (isJson) {
      console.print(hops);
      return failure;
    }
    WhereJson where = Document.orEmpty(hops.value().where(), WhereJson.class);
    PeerNames names = OptionalDetails.names(client, console);
    List<ValidationJson.Invalid> invalid = InvalidRows.find(client, id.hex());
    List<String> peers = WhereRows.peers(where, names);
    if (!invalid.isEmpty()) {
      InvalidRows.of(invalid.getFirst(), names, client.now()).forEach(console::print);
    } else if (!peers.isEmpty()) {
      Formats.table(List.of(List.of("hash", id.hex()), List.of("here", WhereRows.here(where))))
          .forEach(console::print);
    }
    peers.forEach(console::print);
    return failure;
  }
}
