package dev.sorcha.peer.node.api.service.publishing;

import dev.sorcha.peer.node.api.service.ApiException;
import dev.sorcha.peer.node.api.service.ErrorCode;
import java.time.Duration;

/**
 * How long a submitter waits until other nodes have its transaction on disk.
 *
 * @param copies nodes that must have it, this one included; 0: the submitter does not wait
 * @param strict whether fewer copies are never enough, however small the network is
 */
public record CopyWait(int copies, boolean strict, Duration atMost) {

  public static final CopyWait NONE = new CopyWait(0, false, Duration.ZERO);

  /** The copies of custody. A smaller network needs fewer. */
  public static final int CUSTODY = 3;

  /** The longest wait, which is shorter than the timeout of an idle HTTP connection. */
  public static final int MAX_SECONDS = 20;

  public boolean isWanted() {
    return copies > 0;
  }

  /** Checks the values of a caller, and throws an {@link ApiException} if they are out of range. */
  public static CopyWait of(int copies, boolean strict, int seconds) {
    if (copies == 0) {
      return NONE;
    }
    if (copies < 2 || copies > CUSTODY) {
      throw outside("copies", copies, "0, 2, " + CUSTODY);
    }
    if (seconds < 0 || seconds > MAX_SECONDS) {
      throw outside("seconds", seconds, "0.." + MAX_SECONDS);
    }
    return new CopyWait(copies, strict, Duration.ofSeconds(seconds));
  }

  /**
   * Checks the values of a gRPC request, where a negative number of copies asks for a strict wait.
   * A node of 0.1.0 refuses that number, whereas it would ignore a new field.
   */
  public static CopyWait ofSigned(int copies, int seconds) {
    if (copies < -CUSTODY || copies > CUSTODY || copies == 1 || copies == -1) {
      throw outside("copies", copies, "0, 2, 3, or -2 or -3 for a strict wait");
    }
    return of(Math.abs(copies), copies < 0, seconds);
  }

  private static ApiException outside(String name, int value, String expected) {
    return new ApiException(
        ErrorCode.BAD_PARAMETER, name + ": " + value + " (expected: " + expected + ")");
  }
}
