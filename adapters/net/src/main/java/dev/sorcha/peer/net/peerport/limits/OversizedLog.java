package dev.sorcha.peer.net.peerport.limits;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Keeps oversized compressed messages out of the log. Each one ends its call with an exception,
 * which gRPC's executor logs with its stack; a peer could fill the log that way. Any other
 * exception is a defect and stays in the log.
 */
public final class OversizedLog {

  /** A strong reference, without which the logger and its filter would be collected. */
  private static final Logger EXECUTOR =
      Logger.getLogger("io.grpc.internal.SerializeReentrantCallsDirectExecutor");

  private OversizedLog() {}

  /** Installs the filter for the whole process. */
  public static void silence() {
    EXECUTOR.setFilter(OversizedLog::isOfTheProgram);
  }

  private static boolean isOfTheProgram(LogRecord line) {
    return !isOversized(line.getThrown());
  }

  /** Whether a call ended because a message inflated beyond the limit. */
  static boolean isOversized(@Nullable Throwable cause) {
    return cause instanceof StatusRuntimeException thrown
        && thrown.getStatus().getCode() == Status.Code.RESOURCE_EXHAUSTED;
  }
}
