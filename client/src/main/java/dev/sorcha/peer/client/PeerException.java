package dev.sorcha.peer.client;

import dev.sorcha.peer.client.internal.FailedAttempt;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A refusal by the node, or its silence. Each refusal of an application's request has a class;
 * {@link #code} tells the others apart.
 */
public class PeerException extends RuntimeException {

  private final String code;
  private final String detail;
  private final int status;
  private final long retryAfterMillis;
  private final @Nullable Gap gap;
  private boolean isNotSent;

  PeerException(Refusal refusal) {
    super(refusal.code() + ": " + refusal.detail());
    this.code = refusal.code();
    this.detail = refusal.detail();
    this.status = refusal.status();
    this.retryAfterMillis = refusal.retryAfterMillis();
    this.gap = refusal.gap().orElse(null);
  }

  /**
   * Creates the exception for an error of the node, for example to test how an application reacts.
   *
   * @param code as in {@code docs/reference/api.md}, which selects the class
   * @param status the HTTP status of that code
   */
  public static PeerException of(String code, int status, String detail, Optional<Gap> gap) {
    return new Refusal(code, status, detail, -1, gap).exception();
  }

  /**
   * Returns the stable code, such as {@code QUEUE_FULL}; {@code docs/reference/api.md} lists all.
   */
  public final String code() {
    return code;
  }

  /** Returns the status of the HTTP answer; 0 if there was none. */
  public final int status() {
    return status;
  }

  /**
   * Whether the same request may succeed later. The outcome is unknown then: the node may have
   * accepted the transaction. Submitting the same bytes again is always safe.
   */
  public final boolean isTemporary() {
    return attempt().isTemporary();
  }

  /**
   * Whether a message has failed only because an earlier one of its topic did. The node does not
   * have it, so publish it again. The class, the code and {@link #isTemporary} describe the earlier
   * failure, which is the cause. This has nothing to do with {@link NotSent}.
   */
  public final boolean isNotSent() {
    return isNotSent;
  }

  /** Returns the exception for the messages that were held back because of this one. */
  final PeerException forLaterMessages() {
    String reason = "not sent, because an earlier message of its topic failed: " + detail;
    PeerException later = new Refusal(code, status, reason, retryAfterMillis, gap()).exception();
    later.isNotSent = true;
    later.initCause(this);
    return later;
  }

  /**
   * Returns the missing transactions behind {@link CursorTooOld} or {@link SubscriberSuspended}. A
   * reader with its own cursor that accepts the loss continues after {@link Gap#through}. Empty for
   * other refusals.
   */
  public final Optional<Gap> gap() {
    return Optional.ofNullable(gap);
  }

  final FailedAttempt attempt() {
    return new FailedAttempt(status, code, retryAfterMillis);
  }

  /** The node did not answer. */
  public static final class Unreachable extends PeerException {
    Unreachable(Refusal refusal) {
      super(refusal);
    }
  }

  /** The node cannot read the request. */
  public static final class BadRequest extends PeerException {
    BadRequest(Refusal refusal) {
      super(refusal);
    }
  }

  /** The text is not a hash. */
  public static final class BadHash extends PeerException {
    BadHash(Refusal refusal) {
      super(refusal);
    }
  }

  /** A parameter has an invalid value, which the message names. */
  public static final class BadParameter extends PeerException {
    BadParameter(Refusal refusal) {
      super(refusal);
    }
  }

  /** The cursor is negative. */
  public static final class BadCursor extends PeerException {
    BadCursor(Refusal refusal) {
      super(refusal);
    }
  }

  /**
   * The name of a subscriber has characters other than {@code a-z}, {@code 0-9}, {@code .}, {@code
   * _} and {@code -}, or more than 64.
   */
  public static final class BadSubscriber extends PeerException {
    BadSubscriber(Refusal refusal) {
      super(refusal);
    }
  }

  /** The transaction has no bytes. */
  public static final class Empty extends PeerException {
    Empty(Refusal refusal) {
      super(refusal);
    }
  }

  /** The node's validator has rejected the transaction. Nothing was kept. */
  public static final class InvalidTransaction extends PeerException {
    private final String reason;

    InvalidTransaction(Refusal refusal) {
      super(refusal);
      this.reason = refusal.detail();
    }

    /** Returns the validator's reason. */
    public String reason() {
      return reason;
    }
  }

  /** The node lacks the setting {@code TransactionDistribution.Validate}. */
  public static final class ValidationOff extends PeerException {
    ValidationOff(Refusal refusal) {
      super(refusal);
    }
  }

  /** The node's validator is down, or gives no verdicts. Nothing was kept. */
  public static final class ValidatorAbsent extends PeerException {
    ValidatorAbsent(Refusal refusal) {
      super(refusal);
    }
  }

  /** The token is missing, or is that of another node. */
  public static final class Unauthorized extends PeerException {
    Unauthorized(Refusal refusal) {
      super(refusal);
    }
  }

  /** The token lacks the right that the message names. */
  public static final class MissingRight extends PeerException {
    MissingRight(Refusal refusal) {
      super(refusal);
    }
  }

  /** The node is read-only. Submit to another one. */
  public static final class ReadOnly extends PeerException {
    ReadOnly(Refusal refusal) {
      super(refusal);
    }
  }

  /** The node does not have the transaction. */
  public static final class NotFound extends PeerException {
    NotFound(Refusal refusal) {
      super(refusal);
    }
  }

  /** The subscriber was removed. */
  public static final class NoSuchSubscriber extends PeerException {
    NoSuchSubscriber(Refusal refusal) {
      super(refusal);
    }
  }

  /** The node restarted after it had sent this transaction, and sends it again. */
  public static final class NotSent extends PeerException {
    NotSent(Refusal refusal) {
      super(refusal);
    }
  }

  /** An operator has moved the subscriber. The client reconnects by itself. */
  public static final class SubscriberMoved extends PeerException {
    SubscriberMoved(Refusal refusal) {
      super(refusal);
    }
  }

  /** A newer stream reads under the same name. */
  public static final class SubscriberTaken extends PeerException {
    SubscriberTaken(Refusal refusal) {
      super(refusal);
    }
  }

  /**
   * The subscriber has lost unread items. Its readers wait until an operator resumes it: {@code
   * sorcha-peer subscribers resume NAME}.
   */
  public static final class SubscriberSuspended extends PeerException {
    SubscriberSuspended(Refusal refusal) {
      super(refusal);
    }
  }

  /** Transactions after the cursor were deleted or are lost; see {@link #gap}. */
  public static final class CursorTooOld extends PeerException {
    CursorTooOld(Refusal refusal) {
      super(refusal);
    }
  }

  /** The cursor belongs to another node. The message has the newest cursor. */
  public static final class CursorAhead extends PeerException {
    CursorAhead(Refusal refusal) {
      super(refusal);
    }
  }

  /** The transaction exceeds {@code MaxTransactionSize}. */
  public static final class TooLarge extends PeerException {
    TooLarge(Refusal refusal) {
      super(refusal);
    }
  }

  /** The node does not know itself by the name in the address: see {@code Api.HostNames}. */
  public static final class WrongHost extends PeerException {
    WrongHost(Refusal refusal) {
      super(refusal);
    }
  }

  /** Too many transactions wait for peers. Nothing was kept. */
  public static final class QueueFull extends PeerException {
    QueueFull(Refusal refusal) {
      super(refusal);
    }
  }

  /** The node has no room for another stream of this application. */
  public static final class TooManyStreams extends PeerException {
    TooManyStreams(Refusal refusal) {
      super(refusal);
    }
  }

  /** The node has no room for another subscriber of this application. */
  public static final class TooManySubscribers extends PeerException {
    TooManySubscribers(Refusal refusal) {
      super(refusal);
    }
  }

  /** The topic or filter breaks a limit, which the message names. */
  public static final class BadTopic extends PeerException {
    BadTopic(Refusal refusal) {
      super(refusal);
    }
  }

  /** The idempotency key was used for another message. Nothing was published. */
  public static final class KeyReused extends PeerException {
    KeyReused(Refusal refusal) {
      super(refusal);
    }
  }

  /** The node keeps as many rejected messages as it can. An operator must discard some. */
  public static final class TooManyRejections extends PeerException {
    TooManyRejections(Refusal refusal) {
      super(refusal);
    }
  }

  /** The node does not know the table yet. {@link Values#get()} returns empty instead. */
  public static final class TableUnknown extends PeerException {
    TableUnknown(Refusal refusal) {
      super(refusal);
    }
  }

  /** The topic is not in the node's setting {@code Topics.Values}. */
  public static final class ValuesOff extends PeerException {
    ValuesOff(Refusal refusal) {
      super(refusal);
    }
  }

  /** The node has no table of its own to change, or has paused it. Replace the table first. */
  public static final class NotOwner extends PeerException {
    NotOwner(Refusal refusal) {
      super(refusal);
    }
  }

  /** A defect of the node. Its log has the details. */
  public static final class Internal extends PeerException {
    Internal(Refusal refusal) {
      super(refusal);
    }
  }

  /** The disk of the node failed. */
  public static final class StorageError extends PeerException {
    StorageError(Refusal refusal) {
      super(refusal);
    }
  }

  /** The node stops. */
  public static final class ShuttingDown extends PeerException {
    ShuttingDown(Refusal refusal) {
      super(refusal);
    }
  }

  /** The node is overloaded. */
  public static final class Busy extends PeerException {
    Busy(Refusal refusal) {
      super(refusal);
    }
  }

  /** The disk of the node is nearly full. Nothing was kept. */
  public static final class DiskLow extends PeerException {
    DiskLow(Refusal refusal) {
      super(refusal);
    }
  }
}
