package dev.sorcha.peer.core.boundary;

import dev.sorcha.peer.core.model.PeerId;
import java.time.Duration;
import java.time.Instant;

/**
 * Tells a slow line from a silent peer. An answer that is late because it is long, or waits behind
 * others, has not timed out as long as bytes arrive.
 */
public interface LineActivity {

  /** The slowest supported line has 32 kbit/s. This is half of it, which allows for losses. */
  int SLOWEST_BYTES_PER_SECOND = 2_000;

  /** The least bytes that an {@link Input.SendQueueAdvanced} stands for. */
  int PROGRESS_BYTES = 2 * SLOWEST_BYTES_PER_SECOND;

  /** The rate that timeouts allow for where the progress of a line is not measured (threat U2). */
  int ASSUMED_BYTES_PER_SECOND = 64 << 10;

  /** A pause that a working line may have: two round trips of the slowest one, and a report. */
  Duration SHORT_PAUSE = Duration.ofSeconds(5);

  /**
   * A pause that a link may survive. Waiting for so long costs nothing if no other peer can help.
   */
  Duration LONG_PAUSE = Duration.ofSeconds(30);

  /**
   * Whether the peer has sent more than idle chatter after this time. Its receipts for a backlog
   * count, because the request may still wait behind that.
   */
  boolean isSendingSince(PeerId peer, Instant since);

  /** The time that the slowest line needs for so many bytes. */
  static Duration slowestTime(long bytes) {
    return Duration.ofMillis(bytes * 1_000 / SLOWEST_BYTES_PER_SECOND);
  }
}
