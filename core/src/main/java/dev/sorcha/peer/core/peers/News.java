package dev.sorcha.peer.core.peers;

import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerInfo;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.function.Predicate;

/**
 * Peer exchange: sends newly reached peers to linked peers that have asked for a list.
 *
 * <p>Rationale: a node hands out only peers that it reached itself, so an early list lacks most of
 * a young network. Repeated requests cost a whole list each. With news, all nodes of a network of
 * 100 learn of each other without further connections.
 */
final class News {

  /** Time for which news is collected before it is sent. A guess. */
  private static final Duration PAUSE = Duration.ofMillis(200);

  /** Waiting rows. The oldest one gives way, and peers find it by asking. */
  private static final int MAX_WAITING = Frame.MAX_PEERS;

  /**
   * Rows of news accepted from one peer at once: two full lists. One list per minute follows. A
   * guess; if all nodes of a network of 1,000 restart, a link carries some 60 rows per minute.
   */
  static final int BURST = 2 * Frame.MAX_PEERS;

  private static final double PER_MILLI = Frame.MAX_PEERS / 60_000.0;

  private final PeerTable table;
  private final LinkedHashSet<PeerId> listeners = new LinkedHashSet<>();
  private final LinkedHashSet<PeerId> waiting = new LinkedHashSet<>();
  private final LinkedHashMap<PeerId, Allowance> allowances = new LinkedHashMap<>();
  private boolean isDue;

  private record Allowance(double rows, Instant at) {}

  News(PeerTable table) {
    this.table = table;
  }

  /** Adds a linked peer that wants news. */
  void listen(PeerId peer) {
    listeners.add(peer);
  }

  /** The link of a peer is gone. */
  void forget(PeerId peer) {
    listeners.remove(peer);
    allowances.remove(peer);
  }

  /** The node may name a further peer to others. */
  void onReached(PeerRecord row, Effects out) {
    if (listeners.isEmpty() || !row.info.hasAddress()) {
      return;
    }
    if (waiting.size() >= MAX_WAITING) {
      waiting.removeFirst();
    }
    waiting.add(row.info.id());
    if (!isDue) {
      isDue = true;
      out.schedule(PAUSE, new Timer.NewsDue());
    }
  }

  /** Sends the collected news to all listeners. */
  void onDue(Predicate<PeerId> isBanned, Effects out) {
    isDue = false;
    waiting.removeIf(isBanned);
    List<PeerInfo> told = new ArrayList<>();
    for (PeerId peer : waiting) {
      table
          .find(peer)
          .filter(row -> row.failures == 0 && row.reachedAt.isPresent() && row.info.hasAddress())
          .ifPresent(row -> told.add(row.info));
    }
    waiting.clear();
    if (told.isEmpty()) {
      return;
    }
    Frame news = new Frame.Peers(told, table.size());
    for (PeerId listener : listeners) {
      out.send(listener, news);
    }
  }

  /**
   * Returns how many of these rows of news to accept from a peer, and takes them from its
   * allowance.
   */
  int allowed(PeerId from, int rows, Instant now) {
    Allowance before = allowances.getOrDefault(from, new Allowance(BURST, now));
    double grown =
        Math.min(BURST, before.rows() + Duration.between(before.at(), now).toMillis() * PER_MILLI);
    int allowed = (int) Math.min(rows, grown);
    allowances.put(from, new Allowance(grown - allowed, now));
    return allowed;
  }
}
