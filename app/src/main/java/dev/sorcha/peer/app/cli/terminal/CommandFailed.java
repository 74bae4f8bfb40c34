package dev.sorcha.peer.app.cli.terminal;

/**
 * A command failed for a reason that its user can remove. The message names the reason and the
 * remedy.
 */
public final class CommandFailed extends Exception {

  private static final long serialVersionUID = 1L;

  private final int exitCode;

  public CommandFailed(int exitCode, String message) {
    super(message);
    this.exitCode = exitCode;
  }

  /** One of {@link ExitCode}. */
  public int exitCode() {
    return exitCode;
  }
}
