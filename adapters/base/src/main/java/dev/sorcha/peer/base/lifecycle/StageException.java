package dev.sorcha.peer.base.lifecycle;

/**
 * A stage of a node's start failed for a reason that an operator can remove. The message gives the
 * reason and the remedy. Applications receive it as a {@code StartException}.
 */
public final class StageException extends Exception {

  /** The exit code if a later attempt may succeed, {@code EX_TEMPFAIL} in {@code sysexits.h}. */
  public static final int TEMPORARY = 75;

  /** The exit code for an invalid configuration, {@code EX_CONFIG} in {@code sysexits.h}. */
  public static final int CONFIGURATION = 78;

  private static final long serialVersionUID = 1L;

  private final String stage;
  private final int exitCode;

  public StageException(String stage, int exitCode, String message, Throwable cause) {
    super(message, cause);
    this.stage = stage;
    this.exitCode = exitCode;
  }

  /** Uses the message of the cause. */
  public StageException(String stage, int exitCode, Throwable cause) {
    this(stage, exitCode, Errors.messageOf(cause), cause);
  }

  public String stage() {
    return stage;
  }

  public int exitCode() {
    return exitCode;
  }
}
