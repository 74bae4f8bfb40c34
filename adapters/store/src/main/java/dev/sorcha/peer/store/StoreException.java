package dev.sorcha.peer.store;

import java.sql.SQLException;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The store cannot be opened or read. The message is one sentence for an operator: the object, its
 * value and the remedy.
 */
public final class StoreException extends Exception {

  private static final long serialVersionUID = 1L;

  private static final String FREE_SPACE = "free some space on its disk, and keep the node's files";

  /** Java has no exception for a full disk, so only the message tells. */
  private static final Pattern DISK_FULL =
      Pattern.compile("No space left on device|Disk quota exceeded|SQLITE_FULL");

  private boolean isTemporary;

  public StoreException(String message) {
    super(message);
  }

  public StoreException(String message, Throwable cause) {
    super(message, cause);
  }

  /**
   * The message {@code subject problem (detail); remedy}. An exception as detail is the cause. A
   * full disk has a remedy of its own.
   */
  public StoreException(Object subject, String problem, Object detail, String remedy) {
    super(
        "%s %s (%s); %s"
            .formatted(
                subject, problem, inOneLine(detail), isDiskFull(detail) ? FREE_SPACE : remedy),
        detail instanceof Throwable cause ? cause : null);
  }

  private static boolean isDiskFull(Object detail) {
    return DISK_FULL.matcher(inOneLine(detail)).find();
  }

  /** Describes a failed write if its cause is a full disk. */
  public static Optional<StoreException> ifDiskFull(Object subject, Exception cause) {
    return isDiskFull(cause)
        ? Optional.of(new StoreException(subject, "cannot be written", cause, FREE_SPACE))
        : Optional.empty();
  }

  /** Describes a failure that the node cures by itself, so that the caller only has to retry. */
  public static StoreException temporary(String message, Throwable cause) {
    var failure = new StoreException(message, cause);
    failure.isTemporary = true;
    return failure;
  }

  /** The same without a cause. */
  public static StoreException temporary(String message) {
    var failure = new StoreException(message);
    failure.isTemporary = true;
    return failure;
  }

  public boolean isTemporary() {
    return isTemporary;
  }

  public static StoreException unreadable(Object subject, Exception cause) {
    return new StoreException(subject, "cannot be read", cause, "check the disk");
  }

  /** The message of a file's exception is only the path, so its type stays. */
  public static String inOneLine(@Nullable Object detail) {
    return String.valueOf(detail instanceof SQLException e ? e.getMessage() : detail)
        .replaceAll("\\s+", " ");
  }
}
