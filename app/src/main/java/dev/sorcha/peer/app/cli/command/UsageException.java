package dev.sorcha.peer.app.cli.command;

import org.jspecify.annotations.Nullable;

/**
 * An option has an invalid value or contradicts another. The error points to the command's help.
 */
public final class UsageException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  public UsageException(String message) {
    super(message);
  }

  /** Checks the value of an option, if it is given. */
  public static void requireAtLeast(String option, @Nullable Long value, long min) {
    if (value != null && value < min) {
      throw new UsageException(option + ": " + value + " (expected: >= " + min + ")");
    }
  }
}
