package dev.sorcha.peer.client;

import java.util.Map;
import java.util.Optional;

/**
 * Reason why a request did not succeed.
 *
 * @param code as in {@code docs/reference/api.md}
 * @param status of the HTTP answer; 0 without one
 * @param detail one line for people
 * @param retryAfterMillis wish of the node; -1 if it has none
 * @param gap the missing transactions at which a reader is stopped
 */
record Refusal(String code, int status, String detail, long retryAfterMillis, Optional<Gap> gap) {

  Refusal(String code, int status, String detail, long retryAfterMillis) {
    this(code, status, detail, retryAfterMillis, Optional.empty());
  }

  /** Reads problem JSON (RFC 9457). Something between client and node may answer otherwise. */
  static Refusal parse(int status, String text, long retryAfterMillis) {
    Map<?, ?> problem = Json.object(text);
    return problem.isEmpty()
        ? new Refusal(
            "HTTP_" + status,
            status,
            text.isBlank()
                ? "no reason was given"
                : text.substring(0, Math.min(200, text.length())),
            retryAfterMillis)
        : of(problem, status, retryAfterMillis);
  }

  static Refusal of(Map<?, ?> problem, int status, long retryAfterMillis) {
    return new Refusal(
        Json.text(problem, "code", "HTTP_" + status),
        (int) Json.number(problem, "status", status),
        Json.text(problem, "detail", "the answer has status " + status),
        retryAfterMillis,
        Gap.of(problem.get("gap")));
  }

  /** The node did not answer. */
  static PeerException silence(String detail, Throwable cause) {
    PeerException silence = new Refusal("UNREACHABLE", 0, detail, -1).exception();
    silence.initCause(cause);
    return silence;
  }

  PeerException exception() {
    return switch (code) {
      case "UNREACHABLE" -> new PeerException.Unreachable(this);
      case "BAD_REQUEST" -> new PeerException.BadRequest(this);
      case "BAD_HASH" -> new PeerException.BadHash(this);
      case "BAD_PARAMETER" -> new PeerException.BadParameter(this);
      case "BAD_CURSOR" -> new PeerException.BadCursor(this);
      case "BAD_SUBSCRIBER" -> new PeerException.BadSubscriber(this);
      case "BAD_TOPIC" -> new PeerException.BadTopic(this);
      case "KEY_REUSED" -> new PeerException.KeyReused(this);
      case "TOO_MANY_REJECTIONS" -> new PeerException.TooManyRejections(this);
      case "TABLE_UNKNOWN" -> new PeerException.TableUnknown(this);
      case "VALUES_OFF" -> new PeerException.ValuesOff(this);
      case "NOT_OWNER" -> new PeerException.NotOwner(this);
      case "EMPTY" -> new PeerException.Empty(this);
      case "INVALID" -> new PeerException.InvalidTransaction(this);
      case "VALIDATION_OFF" -> new PeerException.ValidationOff(this);
      case "VALIDATOR_ABSENT" -> new PeerException.ValidatorAbsent(this);
      case "UNAUTHORIZED" -> new PeerException.Unauthorized(this);
      case "MISSING_RIGHT" -> new PeerException.MissingRight(this);
      case "READ_ONLY" -> new PeerException.ReadOnly(this);
      case "NOT_FOUND" -> new PeerException.NotFound(this);
      case "NO_SUCH_SUBSCRIBER" -> new PeerException.NoSuchSubscriber(this);
      case "NOT_SENT" -> new PeerException.NotSent(this);
      case "SUBSCRIBER_MOVED" -> new PeerException.SubscriberMoved(this);
      case "SUBSCRIBER_TAKEN" -> new PeerException.SubscriberTaken(this);
      case "SUBSCRIBER_SUSPENDED" -> new PeerException.SubscriberSuspended(this);
      case "CURSOR_TOO_OLD" -> new PeerException.CursorTooOld(this);
      case "CURSOR_AHEAD" -> new PeerException.CursorAhead(this);
      case "TOO_LARGE" -> new PeerException.TooLarge(this);
      case "WRONG_HOST" -> new PeerException.WrongHost(this);
      case "QUEUE_FULL" -> new PeerException.QueueFull(this);
      case "TOO_MANY_STREAMS" -> new PeerException.TooManyStreams(this);
      case "TOO_MANY_SUBSCRIBERS" -> new PeerException.TooManySubscribers(this);
      case "INTERNAL" -> new PeerException.Internal(this);
      case "STORAGE_ERROR" -> new PeerException.StorageError(this);
      case "SHUTTING_DOWN" -> new PeerException.ShuttingDown(this);
      case "BUSY" -> new PeerException.Busy(this);
      case "DISK_LOW" -> new PeerException.DiskLow(this);
      default -> new PeerException(this);
    };
  }
}
