package dev.sorcha.peer.core.transfer;

import java.time.Duration;

/**
 * How many chunks one peer may owe. On a long line the window doubles with every round trip, until
 * chunks queue up. On a thin line it shrinks, so that few chunks are tied to a slow source. On a
 * short, fast line it stays small, because other transactions wait behind the chunks.
 */
final class ChunkWindow {

  /** One chunk travels while the next one is requested. */
  private static final int MIN = 2;

  /** The first window fills a line that answers faster than this. */
  private static final Duration NEAR = Duration.ofMillis(20);

  /** On such a line, chunks that wait behind each other still take less than this. A guess. */
  private static final Duration FAR = NEAR.multipliedBy(10);

  /** A chunk that takes longer has waited in a queue: the longest supported round trip is 2 s. */
  private static final Duration QUEUED = Duration.ofSeconds(3);

  private final int first;
  private final int max;
  private int size;
  private boolean isNear;

  ChunkWindow(TransferConfig config) {
    this.max = config.ahead();
    this.first = config.inFlight();
    this.size = first;
  }

  int size() {
    return size;
  }

  /** A chunk arrived this long after its request. */
  void onServed(Duration took) {
    isNear = took.compareTo(isNear ? FAR : NEAR) <= 0;
    if (isNear) {
      size = first;
    } else if (took.compareTo(QUEUED) > 0) {
      size = Math.max(Math.min(MIN, size), size - 1);
    } else {
      size = Math.min(max, size + 1);
    }
  }

  /** The next chunk is overdue, although bytes arrive. */
  void onOverdue() {
    size = Math.min(MIN, size);
  }

  /** Whether the source needs seconds for a chunk. */
  boolean isSlow() {
    return size <= MIN;
  }
}
