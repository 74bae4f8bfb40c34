package dev.sorcha.peer.api.service.reading;

import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.ErrorCode;

/** Where a reader with its own cursor begins, or a subscriber that is new or is being moved. */
public sealed interface StartPoint {

  /** Returns the start of a reader that names none. A new subscriber passes over nothing stored. */
  static StartPoint usual(boolean isNamed) {
    return isNamed ? new After(0, "") : new Newest();
  }

  /** Starts with the next item. */
  record Newest() implements StartPoint {}

  /**
   * Starts after a sequence or position.
   *
   * @param position 0 for the oldest item
   * @param id of the reader's item at that position, which the node checks; may be empty
   */
  record After(long position, String id) implements StartPoint {
    public After {
      if (position < 0) {
        throw new ApiException(
            ErrorCode.BAD_CURSOR, "after: " + position + " (expected: a whole number from 0)");
      }
    }
  }

  /** Starts with the first item that reached this node at a time in Unix milliseconds, or later. */
  record Since(long millis) implements StartPoint {}

  /** Starts with the newest items that there are. */
  record Last(int count) implements StartPoint {
    public static final int MAX = 1_000;
  }
}
