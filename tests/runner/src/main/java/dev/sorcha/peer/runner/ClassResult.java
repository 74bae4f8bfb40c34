package dev.sorcha.peer.runner;

import java.io.Serializable;
import java.util.List;

/** The outcome of the selected tests of one class. */
record ClassResult(int passed, List<Problem> failed, List<Problem> skipped)
    implements Serializable {

  /**
   * A test that did not pass.
   *
   * @param details the stack trace of a failure, or the reason for a skip
   */
  record Problem(String test, String details) implements Serializable {}

  /** Returns whether the tags selected no test of the class. */
  boolean isEmpty() {
    return passed == 0 && failed.isEmpty() && skipped.isEmpty();
  }

  static String simpleName(String className) {
    return className.substring(className.lastIndexOf('.') + 1);
  }
}
