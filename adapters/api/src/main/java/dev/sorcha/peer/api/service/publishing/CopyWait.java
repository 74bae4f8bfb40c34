package dev.sorcha.peer.api.service.publishing;

import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.ErrorCode;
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

  /**
   * Waits for exactly this many nodes.
   *
   * @throws ApiException if a value is out of range
   */
  public static CopyWait ofCopies(int copies, int seconds) {
    if (copies < 2 || copies > CUSTODY) {
      throw outside("copies", copies, "2 or " + CUSTODY);
    }
    return new CopyWait(copies, true, timeout(seconds));
  }

  /**
   * Waits for custody, which settles for fewer nodes if no more can have a copy.
   *
   * @throws ApiException if the time is out of range
   */
  public static CopyWait ofCustody(int seconds) {
    return new CopyWait(CUSTODY, false, timeout(seconds));
  }

  /** Reads the fields of a gRPC request, where the sign of {@code copies} has no effect. */
  public static CopyWait ofFields(int copies, boolean custody, int seconds) {
    if (copies != 0) {
      return ofCopies(Math.abs(copies), seconds);
    }
    return custody ? ofCustody(seconds) : NONE;
  }

  private static Duration timeout(int seconds) {
    if (seconds < 0 || seconds > MAX_SECONDS) {
      throw outside("seconds", seconds, "0.." + MAX_SECONDS);
    }
    return Duration.ofSeconds(seconds);
  }

  private static ApiException outside(String name, int value, String expected) {
    return new ApiException(
        ErrorCode.BAD_PARAMETER, name + ": " + value + " (expected: " + expected + ")");
  }
}
