package dev.sorcha.peer.api.grpc;

import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.ErrorCode;
import io.grpc.Status;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Turns the errors of the services into gRPC statuses. */
public final class GrpcErrors {

  private static final Logger log = LoggerFactory.getLogger(GrpcErrors.class);

  /** The status of a call that failed because of a defect. */
  static final Status INTERNAL = status(ErrorCode.INTERNAL, "the node's log has the details");

  private GrpcErrors() {}

  public static Status status(ApiException error) {
    return status(error.code(), error.detail());
  }

  /** Returns a status whose description begins with the error code. */
  public static Status status(ErrorCode code, String detail) {
    return codeOf(code).toStatus().withDescription(code.name() + ": " + detail);
  }

  /** Logs a defect and returns the status for the caller. */
  static Status internal(Throwable bug) {
    log.error("a call failed", bug);
    return INTERNAL;
  }

  private static Status.Code codeOf(ErrorCode code) {
    return switch (code) {
      case BAD_REQUEST,
          BAD_HASH,
          BAD_PEER_ID,
          BAD_PARAMETER,
          BAD_CURSOR,
          BAD_SUBSCRIBER,
          BAD_TOPIC,
          KEY_REUSED,
          INVALID,
          EMPTY,
          TOO_LARGE,
          WRONG_CONTENT_TYPE,
          WRONG_CONTENT_ENCODING ->
          Status.Code.INVALID_ARGUMENT;
      case UNAUTHORIZED, BAD_SIGN_IN -> Status.Code.UNAUTHENTICATED;
      case FOREIGN_ORIGIN, MISSING_RIGHT, WRONG_HOST -> Status.Code.PERMISSION_DENIED;
      case READ_ONLY,
          NOT_SENT,
          NETWORK_REFUSED,
          OTHER_NETWORK,
          SKETCH_TOO_SMALL,
          VALUES_OFF,
          VALIDATION_OFF,
          NOT_OWNER,
          SUBSCRIBER_SUSPENDED,
          CURSOR_TOO_OLD ->
          Status.Code.FAILED_PRECONDITION;
      case NOT_FOUND,
          NO_SUCH_DEAD_LETTER,
          NO_SUCH_PEER,
          NO_SUCH_BAN,
          NO_SUCH_SUBSCRIBER,
          TABLE_UNKNOWN ->
          Status.Code.NOT_FOUND;
      case NO_SUCH_PATH, METHOD_NOT_ALLOWED -> Status.Code.UNIMPLEMENTED;
      case SUBSCRIBER_TAKEN -> Status.Code.ABORTED;
      case CURSOR_AHEAD -> Status.Code.OUT_OF_RANGE;
      case QUEUE_FULL,
          TOO_MANY_STREAMS,
          TOO_MANY_SUBSCRIBERS,
          TOO_MANY_BANS,
          TOO_MANY_REJECTIONS,
          DISK_LOW ->
          Status.Code.RESOURCE_EXHAUSTED;
      case INTERNAL -> Status.Code.INTERNAL;
      case STORAGE_ERROR, VALIDATOR_ABSENT, SUBSCRIBER_MOVED, SHUTTING_DOWN, BUSY ->
          Status.Code.UNAVAILABLE;
    };
  }
}
