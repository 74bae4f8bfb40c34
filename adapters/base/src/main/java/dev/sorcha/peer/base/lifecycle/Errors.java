package dev.sorcha.peer.base.lifecycle;

/** Describes exceptions in messages for operators. */
public final class Errors {

  private Errors() {}

  /** Returns the message of an exception, or its type if it has none. */
  public static String messageOf(Throwable problem) {
    return problem.getMessage() == null ? problem.toString() : problem.getMessage();
  }

  /** Returns the message of the root cause. */
  public static String rootMessageOf(Throwable problem) {
    Throwable root = problem;
    while (root.getCause() != null) {
      root = root.getCause();
    }
    return messageOf(root);
  }
}
