package dev.sorcha.peer.sinks;

import java.time.Duration;
import java.util.OptionalInt;

/**
 * Decides when a batch must stop lingering, because the broker may be waiting for its
 * acknowledgements. MQTT lets a broker choose a window below the Receive Maximum without saying so,
 * and a full window is as silent as an empty queue.
 *
 * <p>The most messages that the broker has left unacknowledged are a lower bound of its window.
 * Below that number, lingering holds nothing back. At that number, a batch waits for a further
 * message only as long as the recent gaps suggest. Waits in vain take at most a twentieth of the
 * time, so a route with a backlog keeps its rate.
 *
 * <p>It serves one connection, and counts only messages with QoS 1. Times are in nanoseconds.
 */
final class MqttWindow {

  /** A guess: a message that follows an acknowledgement within this time was waiting for it. */
  private static final long PROMPT = Duration.ofMillis(100).toNanos();

  /** With a shorter linger time, a steady stream can look like a full window to {@link #size}. */
  static final Duration MIN_TELLING_LINGER = Duration.ofNanos(2 * PROMPT);

  /** A wait in vain is followed by so many times its length without any. */
  private static final int REST_FACTOR = 20;

  /** So many prompt messages in a row are no coincidence. */
  private static final int CONVINCING_RELEASES = 3;

  private int unacknowledged;
  private int shown;
  private long lastEvent;
  private long patience = PROMPT;
  private long restEnd;
  private boolean hasWaitedInVain;
  private int releases;

  /** The size of the last batch if it may have held the broker back, and otherwise 0. */
  private int suspected;

  MqttWindow(long now) {
    lastEvent = now;
    restEnd = now;
  }

  void onArrival(long now) {
    long gap = now - lastEvent;
    int tested = unacknowledged == 0 ? suspected : 0;
    lastEvent = now;
    suspected = 0;
    unacknowledged++;
    if (unacknowledged > shown) {
      show(unacknowledged, now);
      patience = Math.max(PROMPT, 2 * gap);
    } else if (tested > 0 && gap < PROMPT) {
      // A window can shrink, for example if the broker counts bytes.
      if (tested < shown) {
        show(tested, now);
      }
      releases = Math.min(releases + 1, CONVINCING_RELEASES);
      patience = PROMPT;
    } else if (tested == shown && size().isEmpty()) {
      releases = 0;
      patience = 2 * gap;
    }
  }

  private void show(int messages, long now) {
    shown = messages;
    releases = 0;
    hasWaitedInVain = false;
    restEnd = now;
  }

  /** Returns the time for which a batch may still wait; {@code Long.MAX_VALUE} for any. */
  long untilDue(long now) {
    if (!mayBeFull()) {
      return Long.MAX_VALUE;
    }
    return isResting(now) ? 0 : lastEvent + patience - now;
  }

  /** Notes that a batch with all unacknowledged messages has stopped lingering. */
  void onDue(long now, Duration linger) {
    long silence = now - lastEvent;
    if (mayBeFull() && isResting(now)) {
      suspected = unacknowledged;
    } else if (silence >= Math.min(PROMPT, linger.toNanos() / 2)) {
      suspected = unacknowledged;
      if (mayBeFull()) {
        // The first wait is free, because it may have been too short to reach the next message.
        restEnd = hasWaitedInVain ? now + REST_FACTOR * silence : now;
        hasWaitedInVain = true;
      }
    }
  }

  void onAcknowledged(long now) {
    unacknowledged--;
    lastEvent = now;
  }

  /** Returns the broker's window, once its behaviour has revealed it. */
  OptionalInt size() {
    return releases == CONVINCING_RELEASES ? OptionalInt.of(shown) : OptionalInt.empty();
  }

  private boolean mayBeFull() {
    return unacknowledged > 0 && unacknowledged >= shown;
  }

  private boolean isResting(long now) {
    // The last test has no wait before it, or else a regular stream could pass them all.
    return now - restEnd < 0 || releases == CONVINCING_RELEASES - 1;
  }
}
