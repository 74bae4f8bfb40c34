package dev.sorcha.peer.base.config;

import java.util.ArrayList;
import java.util.List;

/**
 * The configuration is invalid. Holds all its errors, so that an operator can correct them at once.
 * The process exits with {@link #EXIT_CODE}.
 */
public final class ConfigException extends Exception {

  private static final long serialVersionUID = 1L;

  /** sysexits.h, EX_CONFIG. */
  public static final int EXIT_CODE = 78;

  /** Most reported errors: a file with more is no configuration. */
  private static final int MAX_PROBLEMS = 50;

  private final ArrayList<String> problems;

  /**
   * @param problems errors in one line each, with file, line and key; at least one
   */
  ConfigException(List<String> problems) {
    super(String.join(System.lineSeparator(), first(problems)));
    this.problems = new ArrayList<>(first(problems));
  }

  ConfigException(String problem) {
    this(List.of(problem));
  }

  private static List<String> first(List<String> problems) {
    if (problems.size() <= MAX_PROBLEMS) {
      return problems;
    }
    List<String> first = new ArrayList<>(problems.subList(0, MAX_PROBLEMS));
    first.add("and " + (problems.size() - MAX_PROBLEMS) + " more");
    return first;
  }

  /** Returns the errors in the order of the file, one line each. */
  public List<String> problems() {
    return List.copyOf(problems);
  }
}
