package dev.sorcha.peer.node.peerport.fragments;

import java.time.Duration;

/**
 * Measures the rate of one direction by packet pairs: fragments that leave together arrive as far
 * apart as the line needs for the second one. The times of arrival are the peer's, so it does not
 * matter how long its receipts take.
 */
final class ArrivalRate {

  /** Older pairs fade within about this time. A guess. */
  private static final double MEMORY_NANOS = Duration.ofSeconds(10).toNanos();

  /** The least time over which bytes are averaged, because a line may let a short burst pass. */
  private static final double MIN_NANOS = Duration.ofSeconds(1).toNanos();

  private double bytes;
  private double nanos;
  private long lastSentNanos;
  private long lastPeerMillis;

  void onArrived(long sentBytes, long sentNanos, long peerMillis) {
    if (lastPeerMillis != 0) {
      double sentApart = (double) (sentNanos - lastSentNanos);
      double arrivedApart = (peerMillis - lastPeerMillis) * 1e6;
      double kept = Math.exp(-Math.max(sentApart, arrivedApart) / MEMORY_NANOS);
      boolean isPair = 2 * sentApart < arrivedApart;
      bytes = bytes * kept + (isPair ? sentBytes : 0);
      nanos = nanos * kept + (isPair ? arrivedApart : 0);
    }
    lastSentNanos = sentNanos;
    lastPeerMillis = peerMillis;
  }

  /** What the line delivers in this time, or less if there have been few pairs. */
  long bytesIn(double spanNanos) {
    return (long) (bytes * spanNanos / Math.max(MIN_NANOS, nanos));
  }
}
