package dev.sorcha.peer.net.peerport;

import dev.sorcha.peer.core.boundary.Request;
import java.time.Duration;

/**
 * The times within which a peer must answer a unary or REST call, connecting included.
 *
 * @param notification for {@code NotifyTransaction}, 1 to 60 s
 * @param ping for {@code Ping}, 5 to 10 s: a ping may need a new connection, and a peer that hangs
 *     must not occupy one of the few slots for checks for long
 */
public record CallTimeouts(Duration notification, Duration ping) {

  /** The time for all other calls. */
  private static final Duration USUAL = Duration.ofSeconds(10);

  public static final CallTimeouts DEFAULT = new CallTimeouts(USUAL, USUAL);

  /** Moves each time into its range. */
  public CallTimeouts {
    notification = clamp(notification, 1_000, 60_000);
    ping = clamp(ping, 5_000, USUAL.toMillis());
  }

  private static Duration clamp(Duration time, long minMillis, long maxMillis) {
    return Duration.ofMillis(Math.clamp(time.toMillis(), minMillis, maxMillis));
  }

  public long millisFor(Request request) {
    if (request instanceof Request.Notify) {
      return notification.toMillis();
    }
    return (request instanceof Request.Ping ? ping : USUAL).toMillis();
  }
}
