package dev.sorcha.peer.net.peerport.fragments;

/**
 * Estimates how long the bytes that have been sent will keep the line busy. It uses the times at
 * which the peer wrote its receipts, so unlike a round trip it ignores the other direction's queue.
 * The two clocks need not agree. Times are seconds, and those of this node unless named otherwise.
 */
final class ForwardQueue {

  /** Clocks drift, so a full line is drained and measured this often, as in BBR's ProbeRTT. */
  private static final double PROBE_SECONDS = 300;

  /** The rate is an average over about this much busy time, which spans several TLS records. */
  private static final double RATE_SECONDS = 4;

  /** Fragments that arrive within this time came in one TLS record, or after one lost packet. */
  private static final double BUNCH_SECONDS = 0.01;

  /** The shortest time from sending to arrival, plus the difference between the clocks. */
  private double minTransit;

  private double probedAt;
  private double lastSentAt;
  private double lastPeerTime;
  private boolean wasBusy;
  private double busyBytes;
  private double busySeconds;
  private double emptyAt;

  /**
   * Restarts the estimate at a confirmed fragment. Pass all later bytes to {@link #add} again.
   *
   * @param wasAlone whether it was sent with no other on its way, and so met no queue
   */
  void onArrived(long bytes, double sentAt, double peerTime, boolean wasAlone) {
    double sendGap = sentAt - lastSentAt;
    double arrivalGap = Math.max(0, peerTime - lastPeerTime);
    // Only a fragment that waited for its predecessor shows the rate of the line. A bunch counts
    // as a whole or not at all, because its first fragment bears the time of all.
    if (wasAlone || arrivalGap > BUNCH_SECONDS) {
      wasBusy = !wasAlone && (sentAt + minTransit <= lastPeerTime || sendGap <= arrivalGap / 2);
    }
    if (wasBusy) {
      double weight = Math.exp(-arrivalGap / RATE_SECONDS);
      busyBytes = weight * busyBytes + bytes;
      busySeconds = weight * busySeconds + arrivalGap;
    }
    double transit = peerTime - sentAt;
    minTransit = wasAlone ? transit : Math.min(minTransit, transit);
    probedAt = wasAlone ? sentAt : probedAt;
    lastSentAt = sentAt;
    lastPeerTime = peerTime;
    emptyAt = peerTime - minTransit;
  }

  void add(long bytes, double sentAt) {
    emptyAt = Math.max(emptyAt, sentAt) + secondsFor(bytes);
  }

  private double secondsFor(long bytes) {
    return isKnown() ? bytes * busySeconds / busyBytes : 0;
  }

  boolean isKnown() {
    return busySeconds > 0;
  }

  /** Whether the queue lasts until this time, or has to be drained first. */
  boolean isBusyAt(double time) {
    return isKnown() && (emptyAt >= time || time - probedAt > PROBE_SECONDS);
  }
}
