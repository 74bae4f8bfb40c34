package dev.sorcha.peer.core.gossip;

import java.time.Duration;

/**
 * How many bodies one peer may owe. The window exceeds {@link GossipConfig#inFlightPerPeer} only on
 * a long line, and only while more requests do not make the answers slower, as in TCP Vegas. A busy
 * peer or a thin line therefore gets no more.
 */
final class PullWindow {

  /**
   * A line is long if the quickest answer takes this time: 100 requests then fetch 1,000 a second.
   */
  private static final Duration LONG = Duration.ofMillis(100);

  private static final Duration UNKNOWN = Duration.ofDays(1);

  private int size;

  /** The quickest answer since the peer last owed nothing. */
  private Duration quickest = UNKNOWN;

  PullWindow(GossipConfig config) {
    this.size = config.inFlightPerPeer();
  }

  int size() {
    return size;
  }

  /**
   * A body arrived this long after its request.
   *
   * @param inFlight the requests that the peer owed, including this one
   */
  void onServed(Duration took, int inFlight, GossipConfig config) {
    quickest = took.compareTo(quickest) < 0 ? took : quickest;
    boolean hasRoom =
        quickest.compareTo(LONG) >= 0 && took.compareTo(quickest.multipliedBy(2)) <= 0;
    // A quarter of all requests remains for the other peers.
    int max =
        hasRoom
            ? Math.max(config.inFlightPerPeer(), config.inFlightTotal() / 4 * 3)
            : config.inFlightPerPeer();
    if (size > max) {
      size--;
    } else if (size < max && 2 * inFlight >= size) {
      size++;
    }
    if (inFlight == 1) {
      quickest = UNKNOWN;
    }
  }
}
