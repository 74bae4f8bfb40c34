package dev.sorcha.peer.node.cli.client;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerNames;
import dev.sorcha.peer.node.api.model.NameJson;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Fetches details without which a command still has an answer. A node of an earlier release lacks
 * them, and a node with a failed disk may refuse them.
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

  /** Returns the names of peers, for responses that contain only IDs. */
  public static PeerNames names(NodeClient client) throws NodeUnreachable {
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
