package dev.sorcha.peer.telemetry.metrics;

import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.model.PeerId;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Recognises reconciliation rounds with the same result as the previous one with that peer.
 * Transactions that a peer refuses differ in every round for days, so only the first is reported.
 */
public final class RepeatedRounds {

  /** Most remembered peers; above it, rounds may be reported again. */
  private static final int MAX = 1_000;

  private final Map<PeerId, Found> last = new LinkedHashMap<>();

  private record Found(int lacking, int told) {}

  /** Whether this event repeats the previous result. */
  public synchronized boolean knows(NodeEvent event) {
    if (!(event
        instanceof
        NodeEvent.Reconciled(var peer, var result, var symbols, var lacking, var told))) {
      return false;
    }
    if (last.size() >= MAX && !last.containsKey(peer)) {
      last.clear();
    }
    Found found = new Found(lacking, told);
    return found.equals(last.put(peer, found));
  }
}
