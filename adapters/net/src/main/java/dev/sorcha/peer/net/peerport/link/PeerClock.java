package dev.sorcha.peer.net.peerport.link;

import java.util.OptionalLong;

/**
 * Measures how far this machine's clock is ahead of a peer's, by the times in the peer's messages.
 * A message can be late but never early, so each one sets an upper bound. A pong was made after its
 * ping, which sets a lower bound. Only the offset that both bounds prove is reported, so a slow
 * line is not taken for a wrong clock. Bounds expire after one to two minutes.
 *
 * <p>The bounds compare the peer's time with this machine's monotonic clock, so they stay true when
 * its wall clock is set.
 *
 * <p>Only the link's thread observes; any thread may read, or note a ping.
 */
final class PeerClock {

  private static final long WINDOW_MILLIS = 60_000;

  private record Bounds(long lower, long upper) {
    static final Bounds NONE = new Bounds(Long.MIN_VALUE, Long.MAX_VALUE);

    Bounds and(Bounds other) {
      return new Bounds(Math.max(lower, other.lower), Math.min(upper, other.upper));
    }
  }

  private record Ping(long number, long atMillis) {}

  private long windowEnds = Long.MIN_VALUE;
  private Bounds inWindow = Bounds.NONE;
  private Bounds inLast = Bounds.NONE;
  private volatile Bounds known = Bounds.NONE;
  private volatile long latestUpper = Long.MAX_VALUE;
  private volatile Ping lastPing = new Ping(-1, 0);

  /**
   * Adds the time of a message that has not waited behind others.
   *
   * @param peerTime Unix time in the message, in milliseconds or seconds; 0 or less for none
   * @param runningMillis time of the monotonic clock
   */
  void observe(long peerTime, long runningMillis) {
    if (peerTime > 0) {
      long ahead = runningMillis - millis(peerTime);
      add(new Bounds(ahead, ahead), runningMillis);
    }
  }

  /** Adds the time of a message that may have waited for any time. */
  void observeDelayed(long peerTime, long runningMillis) {
    add(new Bounds(Long.MIN_VALUE, runningMillis - millis(peerTime)), runningMillis);
  }

  void onPing(long number, long runningMillis) {
    lastPing = new Ping(number, runningMillis);
  }

  /** Adds the time of a pong. */
  void onPong(long number, long peerTime, long runningMillis) {
    Ping ping = lastPing;
    long lower = ping.number() == number ? ping.atMillis() - millis(peerTime) : Long.MIN_VALUE;
    add(new Bounds(lower, runningMillis - millis(peerTime)), runningMillis);
  }

  /** Read as milliseconds, any time of this century in seconds would lie in the year 1970. */
  private static long millis(long peerTime) {
    return peerTime < 100_000_000_000L ? peerTime * 1_000 : peerTime;
  }

  private void add(Bounds seen, long runningMillis) {
    if (runningMillis >= windowEnds) {
      inLast = runningMillis - windowEnds < WINDOW_MILLIS ? inWindow : Bounds.NONE;
      inWindow = Bounds.NONE;
      windowEnds = runningMillis + WINDOW_MILLIS;
    }
    inWindow = inWindow.and(seen);
    latestUpper = seen.upper();
    known = inWindow.and(inLast);
  }

  boolean hasObserved() {
    return !known.equals(Bounds.NONE);
  }

  /**
   * Milliseconds by which this clock is ahead; negative if the peer's is. Empty if the peer's times
   * prove nothing.
   *
   * @param wallMillis Unix time of this machine
   */
  OptionalLong aheadMillis(long wallMillis, long runningMillis) {
    Bounds bounds = known;
    if (bounds.equals(Bounds.NONE)) {
      return OptionalLong.empty();
    }
    long shift = wallMillis - runningMillis;
    long upper = bounds.upper() + shift;
    if (upper <= 0) {
      // A peer that is ahead makes messages expire, and it may have been corrected meanwhile.
      return OptionalLong.of(Math.min(0, latestUpper + shift));
    }
    return bounds.lower() == Long.MIN_VALUE
        ? OptionalLong.empty()
        : OptionalLong.of(Math.clamp(bounds.lower() + shift, 0, upper));
  }
}
