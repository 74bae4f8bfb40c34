package dev.sorcha.peer.app.cli.terminal;

/** Exit codes of all commands. Scripts depend on them, so they never change. */
public final class ExitCode {

  /** Success. */
  public static final int OK = 0;

  /** The answer is no, or an error without a code of its own. */
  public static final int FAILED = 1;

  /** Invalid command line. */
  public static final int USAGE = 2;

  /** No node answers. */
  public static final int UNREACHABLE = 3;

  /** The node does not have the requested object. */
  public static final int NOT_FOUND = 4;

  /** Timed out; the outcome is unknown. */
  public static final int TIMED_OUT = 5;

  /** The node refused the request. */
  public static final int REFUSED = 6;

  /** Stored data is damaged (sysexits.h, EX_DATAERR). */
  public static final int DAMAGED = 65;

  /** Try again later (sysexits.h, EX_TEMPFAIL). */
  public static final int TRY_LATER = 75;

  /** The configuration is wrong (sysexits.h, EX_CONFIG). */
  public static final int CONFIG = 78;

  /** Interrupted from the keyboard: 128 plus the number of SIGINT, set by the JVM. */
  public static final int INTERRUPTED = 130;

  private ExitCode() {}
}
