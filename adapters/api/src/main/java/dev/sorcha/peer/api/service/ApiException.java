package dev.sorcha.peer.api.service;

import dev.sorcha.peer.base.facts.Gap;
import dev.sorcha.peer.core.model.TxId;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Refuses a call. It becomes problem JSON or a gRPC status, and is never logged. */
public final class ApiException extends RuntimeException {

  private final ErrorCode code;
  private final transient @Nullable Gap gap;

  /**
   * Creates an error.
   *
   * @param detail one line for the caller: parameter, value, expectation
   */
  public ApiException(ErrorCode code, String detail) {
    this(code, detail, null);
  }

  /**
   * Creates an error.
   *
   * @param gap the missing transactions at which a reader is stopped
   */
  public ApiException(ErrorCode code, String detail, @Nullable Gap gap) {
    // Without a stack trace: this is an answer, and callers can cause it at any rate.
    super(detail, null, false, false);
    this.code = code;
    this.gap = gap;
  }

  /** Restores the interrupt flag, and returns the error of a wait that a shutdown has ended. */
  public static ApiException interrupted() {
    Thread.currentThread().interrupt();
    return new ApiException(ErrorCode.SHUTTING_DOWN, "the node is shutting down");
  }

  public static ApiException notFound(TxId id) {
    return new ApiException(
        ErrorCode.NOT_FOUND, "this node does not have the transaction " + id.hex());
  }

  public Optional<Gap> gap() {
    return Optional.ofNullable(gap);
  }

  public ErrorCode code() {
    return code;
  }

  public String detail() {
    return String.valueOf(getMessage());
  }
}
