package dev.sorcha.peer.app.cli.transactions;

import dev.sorcha.peer.api.model.DeliveryJson;
import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeClient;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.PayloadText;
import dev.sorcha.peer.core.model.TxId;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/** Reads the list of the transactions that a node stores. */
public final class StoredTransactions {

  /** The beginning of a body that a list shows. */
  static final int PREVIEW_BYTES = 4_096;

  /** The parameters that ask for those beginnings. */
  public static final String PREVIEWS = "&bodies=true&bodyBytes=" + PREVIEW_BYTES;

  private final NodeClient client;

  /** The few names under which the node is known to accept envelopes. */
  private final Set<String> networks = new HashSet<>();

  public StoredTransactions(NodeClient client) {
    this.client = client;
  }

  /** Returns the rows that a query selects, oldest first. There may be more after the last one. */
  public List<DeliveryJson.Row> page(String query) throws NodeUnreachable, ApiProblem {
    return client
        .get("/api/v1/transactions?" + query, DeliveryJson.Page.class)
        .value()
        .transactions();
  }

  /** Returns up to ten transactions whose hash begins so. */
  public List<DeliveryJson.Row> withPrefix(String digits) throws NodeUnreachable, ApiProblem {
    return page("prefix=" + digits);
  }

  /** Returns the time by the node's clock, which the client learns from a response. */
  public Instant now() throws NodeUnreachable, ApiProblem {
    page("last=1");
    return client.now();
  }

  /** Returns a whole body, and fetches it unless the row has it. */
  byte[] body(DeliveryJson.Row row) throws NodeUnreachable, ApiProblem {
    byte[] start = PayloadText.decode(row.text(), row.data());
    TxId id = TxId.parse(row.hash());
    return start.length == row.size() && TxId.hash(start).equals(id)
        ? start
        : client.transaction(id);
  }

  /**
   * Whether an envelope belongs to the node's network. That may have had another name before it
   * became private, so for any other name the node's index decides.
   */
  boolean isOwnNetwork(String network, DeliveryJson.Row envelope)
      throws CommandFailed, NodeUnreachable, ApiProblem {
    if (networks.isEmpty()) {
      networks.add(Objects.requireNonNullElse(client.status().value().networkName(), ""));
    }
    if (!networks.contains(network)
        && !TransactionLookup.messages(client, envelope.hash()).isEmpty()) {
      networks.add(network);
    }
    return networks.contains(network);
  }
}
