package dev.sorcha.peer.api.service.admin;

import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.ErrorCode;
import java.time.Duration;

/** The time limit of a drain. */
public final class DrainTimeout {

  /** Enough for two attempts per transaction. */
  public static final Duration DEFAULT = Duration.ofSeconds(60);

  private static final Duration MAX = Duration.ofDays(1);

  private DrainTimeout() {}

  /** Checks a caller's time limit, and throws an {@link ApiException} if it is out of range. */
  public static Duration ofMillis(long millis) {
    if (millis < 0 || millis > MAX.toMillis()) {
      throw new ApiException(
          ErrorCode.BAD_PARAMETER,
          "atMostMillis: " + millis + " (expected: 0.." + MAX.toMillis() + ")");
    }
    return Duration.ofMillis(millis);
  }
}
