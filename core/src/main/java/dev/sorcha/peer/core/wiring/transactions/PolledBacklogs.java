package dev.sorcha.peer.core.wiring.transactions;

import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.gossip.Gossip;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;

/**
 * Notices that polling over REST may have skipped transactions. Nodes do not reconcile over REST.
 * After a break in the numbering of its news, a peer lists only its most recent transactions. If
 * even the last of a full list is new to this node, others may have come before it.
 */
public final class PolledBacklogs {

  /** The list comes within so many responses, because the peer's outbox may precede it. */
  private static final int MAX_PAGES = 3;

  /** More than the peers that a node polls; the oldest entry is forgotten. */
  private static final int MAX_PEERS = 1_024;

  private record Progress(int pages, int entries) {}

  private final Gossip gossip;
  private final int listLength;
  private final LinkedHashMap<PeerId, Progress> reading = new LinkedHashMap<>();

  /**
   * @param listLength the number of recent transactions that a peer lists
   */
  public PolledBacklogs(Gossip gossip, int listLength) {
    this.gossip = gossip;
    this.listLength = listLength;
  }

  /** A peer answered a poll. Its entries have not been requested yet. */
  void onNews(PeerId from, Response.News news, Effects out) {
    int size = news.entries().size();
    boolean isContinuous = news.next() - size == news.request().after();
    Progress before = reading.remove(from);
    // A node cannot miss what came before its first transaction.
    if (before == null && !isContinuous && gossip.seen().size() > 0) {
      before = new Progress(0, 0);
    }
    if (before == null || listLength == 0) {
      return;
    }
    if (before.entries() + size >= listLength) {
      if (!gossip.holdings().isSeen(news.entries().get(listLength - before.entries() - 1).id())) {
        out.publish(new NodeEvent.TransactionsMissed(List.of(), Duration.ZERO));
      }
    } else if (before.pages() + 1 < MAX_PAGES) {
      reading.put(from, new Progress(before.pages() + 1, before.entries() + size));
      if (reading.size() > MAX_PEERS) {
        reading.pollFirstEntry();
      }
    }
  }
}
