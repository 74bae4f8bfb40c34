package dev.sorcha.peer.node;

import dev.sorcha.peer.base.lifecycle.Errors;
import dev.sorcha.peer.base.lifecycle.StageException;
import dev.sorcha.peer.node.enrollment.JoinException;
import java.util.Objects;

/**
 * The node cannot start, for a reason that an operator can remove. The message has the reason and
 * the remedy.
 */
public final class StartException extends Exception {

  private static final long serialVersionUID = 1L;

  private final String stage;
  private final int exitCode;

  /**
   * @param stage stage of the start that failed: join, identity, config, listen, store
   * @param exitCode exit code of the process: 75 to try again later, 78 for an invalid
   *     configuration
   */
  public StartException(String stage, int exitCode, String message, Throwable cause) {
    super(message, cause);
    this.stage = stage;
    this.exitCode = exitCode;
  }

  StartException(StageException failed) {
    this(
        failed.stage(),
        failed.exitCode(),
        Errors.messageOf(failed),
        Objects.requireNonNull(failed.getCause()));
  }

  /** Returns the stage of the start that failed. */
  public String stage() {
    return stage;
  }

  /** Returns the exit code of the process. */
  public int exitCode() {
    return exitCode;
  }

  /** Whether the start failed only because the authority of the node's network is not available. */
  public boolean awaitsAuthority() {
    return getCause() instanceof JoinException join
        && join.reason() == JoinException.Reason.UNREACHABLE;
  }
}
