package dev.sorcha.peer.net.peerport.tunnel;

import dev.sorcha.peer.core.model.NetGroup;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Limits the tunnels of guests, whom anybody can be: those that are open, and those begun in a
 * minute. One net group gets a quarter of each. It is thread-safe.
 */
final class GuestLimits {

  static final int MAX_OPEN = 16;

  /** A few calls for each member of a fleet that is installed at once. A guess. */
  static final int MAX_PER_MINUTE = 120;

  static final int SHARE = 4;

  private final LongSupplier nanos;
  private final List<NetGroup> open = new ArrayList<>();
  private final List<NetGroup> begun = new ArrayList<>();
  private long minuteStart;

  GuestLimits(LongSupplier nanos) {
    this.nanos = nanos;
    this.minuteStart = nanos.getAsLong();
  }

  /** Admits a guest, who must then {@link #leave}, unless a limit is reached. */
  synchronized boolean tryEnter(NetGroup from) {
    long now = nanos.getAsLong();
    if (now - minuteStart >= TimeUnit.MINUTES.toNanos(1)) {
      minuteStart = now;
      begun.clear();
    }
    if (isFull(open, MAX_OPEN, from) || isFull(begun, MAX_PER_MINUTE, from)) {
      return false;
    }
    open.add(from);
    begun.add(from);
    return true;
  }

  private static boolean isFull(List<NetGroup> guests, int max, NetGroup from) {
    return guests.size() >= max || Collections.frequency(guests, from) >= max / SHARE;
  }

  synchronized void leave(NetGroup from) {
    open.remove(from);
  }
}
