package dev.sorcha.peer.api.service.reading;

import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.ErrorCode;
import java.time.Duration;

/**
 * The limits of a worker that shares the rows of a subscriber with others.
 *
 * @param prefetch most rows that it may have without an acknowledgement
 * @param ackTime time after which an unacknowledged row goes to another worker
 */
public record SharingTerms(int prefetch, Duration ackTime) {

  public static final int MAX_PREFETCH = 1_024;
  public static final int PREFETCH = 256;
  public static final int MAX_ACK_SECONDS = 3_600;
  public static final int ACK_SECONDS = 30;

  /**
   * Checks the values of a caller.
   *
   * @throws ApiException with BAD_PARAMETER
   */
  public static SharingTerms of(int prefetch, int ackSeconds) {
    return new SharingTerms(
        within("prefetch", prefetch, MAX_PREFETCH),
        Duration.ofSeconds(within("ackSeconds", ackSeconds, MAX_ACK_SECONDS)));
  }

  private static int within(String name, int value, int max) {
    if (value < 1 || value > max) {
      throw new ApiException(
          ErrorCode.BAD_PARAMETER, name + ": " + value + " (expected: 1.." + max + ")");
    }
    return value;
  }
}
