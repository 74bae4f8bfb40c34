package dev.sorcha.peer.app.cli.client;

import dev.sorcha.peer.api.model.NameJson;
import dev.sorcha.peer.api.model.NetworkStatusJson;
import dev.sorcha.peer.api.model.NodeJson;
import dev.sorcha.peer.app.cli.terminal.Console;
import dev.sorcha.peer.app.cli.terminal.StandardStreams;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerNames;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Fetches details without which a command still has an answer. A node with a failed disk may refuse
 * them.
 */
public final class OptionalDetails {

  private OptionalDetails() {}

  public static <T> Optional<T> get(NodeClient client, String path, Class<T> type)
      throws NodeUnreachable {
    try {
      return Optional.of(client.get(path, type).value());
    } catch (ApiProblem unavailable) {
      return Optional.empty();
    }
  }

  /**
   * Whether a line may have a name beside or in place of a peer's ID. Scripts expect a bare ID
   * unless the network is private or shares summaries.
   */
  public static boolean showsNames(NodeClient client, Console console) throws NodeUnreachable {
    return StandardStreams.hasViewer(console)
        || get(client, "/api/v1/status", NodeJson.Status.class)
            .filter(status -> !status.memberName().isEmpty())
            .isPresent()
        || get(client, "/api/v1/network/status", NetworkStatusJson.Overview.class)
            .map(NetworkStatusJson.Overview::sharing)
            .orElse(true);
  }

  /** Returns the names of peers that this console shows, for responses that contain only IDs. */
  public static PeerNames names(NodeClient client, Console console) throws NodeUnreachable {
    if (!showsNames(client, console)) {
      return PeerNames.NONE;
    }
    Map<PeerId, String> certified = new LinkedHashMap<>();
    Map<PeerId, String> claimed = new LinkedHashMap<>();
    Map<PeerId, String> displayNames = new LinkedHashMap<>();
    for (NameJson.Row row :
        get(client, "/api/v1/names", NameJson.All.class)
            .map(NameJson.All::names)
            .orElse(List.of())) {
      PeerId.named(row.id())
          .ifPresent(id -> {
            (row.certified() ? certified : claimed).put(id, row.name());
            displayNames.put(id, row.displayName());
          });
    }
    return PeerNames.of(certified, claimed).withDisplayNames(displayNames);
  }
}
