package dev.sorcha.peer.app.cli.peers;

import dev.sorcha.peer.api.model.BanJson;
import dev.sorcha.peer.api.model.NetworkJson;
import dev.sorcha.peer.api.model.PeerJson;
import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeClient;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.json.Document;
import dev.sorcha.peer.core.model.PeerName;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A client for the peers and the bans of a running node. */
final class PeersClient {

  /** A page has 200 peers, so no peer table fills this many. */
  private static final int MAX_PAGES = 1_000;

  private final NodeClient node;

  PeersClient(NodeClient node) {
    this.node = node;
  }

  /** Returns all peers that the node knows. */
  PeerList peers() throws NodeUnreachable, ApiProblem {
    List<PeerRow> rows = new ArrayList<>();
    List<PeerRow> absent = List.of();
    String after = "";
    int failureThreshold = 0;
    for (int pages = 0; pages < MAX_PAGES; pages++) {
      Document<PeerJson.Page> page =
          node.get("/api/v1/peers?state=&after=" + after, PeerJson.Page.class);
      failureThreshold = page.value().failureThreshold();
      rows.addAll(rows(page, "peers"));
      if (pages == 0) {
        absent = rows(page, "absent");
      }
      String next = page.value().next();
      if (next == null || next.compareTo(after) <= 0) {
        break;
      }
      after = next;
    }
    return new PeerList(failureThreshold, rows, absent);
  }

  private static List<PeerRow> rows(Document<PeerJson.Page> page, String list) {
    return page.elements(list, PeerJson.Peer.class).stream().map(PeerRow::new).toList();
  }

  /** Returns the peers, and the members of a private network that only a relay may reach. */
  List<PeerTargets.Target> peersAndMembers() throws NodeUnreachable, ApiProblem {
    Map<String, PeerTargets.Target> all = new LinkedHashMap<>();
    peers().targets().forEach(peer -> all.put(peer.id(), peer));
    NetworkJson.Members list;
    try {
      list = node.get("/api/v1/network/members", NetworkJson.Members.class).value();
    } catch (ApiProblem noPrivateNetwork) {
      return List.copyOf(all.values());
    }
    for (NetworkJson.Row member : list.members()) {
      if (member.removed() == null && !member.id().equals(list.self())) {
        all.putIfAbsent(
            member.id(),
            new PeerTargets.Target(member.id(), "-", new PeerName(member.name(), true)));
      }
    }
    return List.copyOf(all.values());
  }

  List<BanRow> bans() throws NodeUnreachable, ApiProblem {
    return node
        .get("/api/v1/bans", BanJson.Listed.class)
        .elements("bans", BanJson.Row.class)
        .stream()
        .map(BanRow::new)
        .toList();
  }
}
