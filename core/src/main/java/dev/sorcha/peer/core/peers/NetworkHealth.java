package dev.sorcha.peer.core.peers;

import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.model.NetworkState;

/** The network state of the node, with its reason. Every transition is published as an event. */
final class NetworkHealth {

  /** A node that has lost a third of its peers is not online, regardless of the others. */
  private static final int WORST_SHARE = 3;

  /**
   * In larger networks a node links only to some peers, and replaces lost ones (design/adr/0035).
   */
  private static final int SMALL_NETWORK = 60;

  private int minHealthyPeers;
  private NetworkState state = NetworkState.STANDALONE;
  private String reason = "nothing is known yet";
  private int wanted;

  NetworkHealth(int minHealthyPeers) {
    this.minHealthyPeers = minHealthyPeers;
  }

  void onReconfigured(int wantedPeers) {
    minHealthyPeers = wantedPeers;
  }

  /**
   * The observations behind the network state.
   *
   * @param reachable number of reachable peers
   * @param silent reachable peers that did not answer in time
   * @param gone peers that left without a goodbye in the last ten minutes
   * @param cutOff whether a partition is suspected
   */
  record Signs(int reachable, int silent, int gone, boolean cutOff) {

    /** Ignores lost peers if the network is a large one. */
    Signs among(int known) {
      return known + gone > SMALL_NETWORK ? new Signs(reachable, silent, 0, cutOff) : this;
    }

    int answering() {
      return reachable - silent;
    }

    /** Whether too many peers are silent or gone at the same time. */
    boolean manyAreAway() {
      int away = silent + gone;
      return away > 0 && WORST_SHARE * away >= answering() + away;
    }
  }

  /**
   * Updates the state.
   *
   * @param there peers that probably exist: verified ones, and hearsay that has not failed a check;
   *     need not be counted beyond the configured minimum
   * @param known number of peers in the table
   * @param mayFindSome whether a bootstrap node is configured
   */
  void assess(Signs signs, int there, int known, boolean mayFindSome, Effects out) {
    Signs seen = signs.among(known);
    wanted = Math.min(minHealthyPeers, there);
    NetworkState next;
    if (seen.reachable() > 0) {
      boolean enough =
          seen.answering() >= Math.max(1, wanted) && !seen.manyAreAway() && !seen.cutOff();
      next = enough ? NetworkState.ONLINE : NetworkState.DEGRADED;
    } else {
      next = mayFindSome || known > 0 ? NetworkState.OFFLINE : NetworkState.STANDALONE;
    }
    reason =
        switch (next) {
          case STANDALONE -> "no other bootstrap node is configured and no peer is known";
          case OFFLINE ->
              known == 0
                  ? "no bootstrap node has answered yet"
                  : "none of the known peers can be reached";
          case DEGRADED, ONLINE ->
              peers(seen, known) + (seen.cutOff() ? "; a partition is suspected" : "");
        };
    if (next != state) {
      out.publish(new NodeEvent.StateChanged(state, next, reason));
    }
    state = next;
  }

  private String peers(Signs seen, int known) {
    if (seen.silent() > 0 || seen.manyAreAway()) {
      return seen.answering()
          + " of "
          + (seen.reachable() + seen.gone())
          + " peers answer, "
          + seen.silent()
          + " silent, "
          + seen.gone()
          + " gone in the last 10 minutes";
    }
    return seen.reachable()
        + " of "
        + Math.max(known, seen.reachable())
        + " known peers reachable, "
        + wanted
        + " wanted";
  }

  /** Whether the node should search for peers. */
  boolean isTooFew(int reachable) {
    return reachable == 0 || reachable < wanted;
  }

  NetworkState state() {
    return state;
  }

  String reason() {
    return reason;
  }

  int wanted() {
    return wanted;
  }
}
