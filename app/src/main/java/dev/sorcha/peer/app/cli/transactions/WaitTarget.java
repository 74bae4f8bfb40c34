package dev.sorcha.peer.app.cli.transactions;

import dev.sorcha.peer.api.model.StatusJson;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * How far {@code submit --wait} wants a transaction to spread: into custody, or to a percentage of
 * the linked peers. A node knows nothing about other peers.
 *
 * @param percent the percentage of the linked peers, 1 to 100, or 0 for custody
 * @param copies the number of nodes, including the submitting one, that must have the transaction
 *     on disk for custody: 2 or 3
 * @param strict whether fewer copies are never enough
 */
public record WaitTarget(int percent, int copies, boolean strict) {

  /** Custody takes two other nodes, or one in a network of two. */
  static final int CUSTODY_COPIES = 3;

  static final WaitTarget CUSTODY = new WaitTarget(0, CUSTODY_COPIES, false);

  private static WaitTarget ofPeers(int percent) {
    return new WaitTarget(percent, CUSTODY_COPIES, false);
  }

  /** Applies {@code --copies}, which is 0 if it is not given, to the value of {@code --wait}. */
  public static @Nullable WaitTarget withCopies(@Nullable WaitTarget target, int copies)
      throws CommandFailed {
    if (copies == 0) {
      return target;
    }
    if (target == null || !target.isCustody()) {
      throw new CommandFailed(ExitCode.USAGE, "--copies: only with --wait custody or strict");
    }
    if (copies < 2 || copies > CUSTODY_COPIES) {
      throw new CommandFailed(ExitCode.USAGE, "--copies: " + copies + " (expected: 2 or 3)");
    }
    return new WaitTarget(0, copies, true);
  }

  public boolean isCustody() {
    return percent == 0;
  }

  private static final Pattern PERCENT = Pattern.compile("(\\d{1,3})%");

  /** Reads {@code all}, {@code custody}, {@code strict} and {@code 90%}. */
  public static final class Converter implements ITypeConverter<WaitTarget> {
    @Override
    public WaitTarget convert(String text) {
      if (text.equals("all")) {
        return ofPeers(100);
      }
      if (text.equals("custody")) {
        return CUSTODY;
      }
      if (text.equals("strict")) {
        return new WaitTarget(0, CUSTODY_COPIES, true);
      }
      Matcher percent = PERCENT.matcher(text);
      if (percent.matches()) {
        int value = Integer.parseInt(percent.group(1));
        if (value >= 1 && value <= 100) {
          return ofPeers(value);
        }
      }
      throw new TypeConversionException(
          "'" + text + "' (expected: all, custody, strict, or 1% to 100%)");
    }
  }

  /** Returns whether a transaction with this status has spread far enough. */
  boolean isReached(StatusJson status) {
    boolean released =
        switch (status.stage()) {
          case "confirming", "in-custody", "not-ours" -> true;
          default -> false;
        };
    if (isCustody()) {
      boolean hasCopies = status.custody() + 1 >= copies;
      // Three copies are custody only in two net groups, which the stage shows.
      boolean isEnough = released || status.custody() >= copies || (hasCopies && copies == 2);
      return isEnough && (hasCopies || !strict);
    }
    int linked = status.reachable();
    int reached = status.reached();
    // A peer answers that it has a transaction before its fsync.
    boolean isKept = status.custody() > 0 || status.stage().equals("in-custody");
    return isKept && linked > 0 && 100L * reached >= (long) percent * linked;
  }

  /** Whether the outbox has given the transaction up. */
  static boolean isDeadLetter(StatusJson status) {
    return status.stage().equals("dead") || status.stage().equals("discarded");
  }
}
