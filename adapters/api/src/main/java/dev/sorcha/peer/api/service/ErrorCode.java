package dev.sorcha.peer.api.service;

import dev.sorcha.peer.core.boundary.Report;

/**
 * Codes for refused calls. The name is the stable code: it is the {@code code} of problem JSON and
 * the beginning of a gRPC status's description.
 */
public enum ErrorCode {
  /** The server cannot parse the request. */
  BAD_REQUEST(400),
  /** The text is none of the three forms of a hash. */
  BAD_HASH(400),
  /** The text is not the ID of a peer. */
  BAD_PEER_ID(400),
  /** A parameter has an invalid value. */
  BAD_PARAMETER(400),
  /** The cursor is neither a whole number from 0 nor the {@code next} of an earlier page. */
  BAD_CURSOR(400),
  /** The name of a subscriber is invalid. */
  BAD_SUBSCRIBER(400),
  /** The name of a topic, or a selection of topics, is invalid. */
  BAD_TOPIC(400),
  /** The transaction has no bytes. */
  EMPTY(400),
  /** The token is missing or wrong. */
  UNAUTHORIZED(401),
  /** The code of a sign-in link is wrong, used or expired. */
  BAD_SIGN_IN(401),
  /** The request comes from a page of another site (threat L2). */
  FOREIGN_ORIGIN(403),
  /** The token lacks a right. */
  MISSING_RIGHT(403),
  /** The node is read-only: it fetches transactions but accepts none. */
  READ_ONLY(403),
  /** This node does not have the transaction. */
  NOT_FOUND(404),
  /** This node has no such dead letter. */
  NO_SUCH_DEAD_LETTER(404),
  /** The peer is not in the table. */
  NO_SUCH_PEER(404),
  /** The peer is not banned. */
  NO_SUCH_BAN(404),
  /** No subscriber has this name. */
  NO_SUCH_SUBSCRIBER(404),
  /** This node does not have the table of values, at least not yet. */
  TABLE_UNKNOWN(404),
  /** The path does not exist. */
  NO_SUCH_PATH(404),
  /** The path exists for another method only. */
  METHOD_NOT_ALLOWED(405),
  /** The acknowledged sequence was not sent since the node's start. */
  NOT_SENT(409),
  /** The node or the network's authority refuses a request about members. */
  NETWORK_REFUSED(409),
  /** The file comes from a node of another network. */
  OTHER_NETWORK(409),
  /** A sketch has too few symbols for the difference of both nodes. */
  SKETCH_TOO_SMALL(409),
  /** The topic is not among those whose tables of values this node keeps. */
  VALUES_OFF(409),
  /** The node does not validate. */
  VALIDATION_OFF(409),
  /** Only the owner of a complete table may change single keys. */
  NOT_OWNER(409),
  /** A newer stream uses the subscriber's name. */
  SUBSCRIBER_TAKEN(409),
  /**
   * Unacknowledged transactions of this subscriber were pruned or are lost. Delivery is paused
   * until it is resumed.
   */
  SUBSCRIBER_SUSPENDED(409),
  /** Transactions after the cursor were pruned or are lost. */
  CURSOR_TOO_OLD(410),
  /** The node has never given out this cursor: it belongs to another or a lost data folder. */
  CURSOR_AHEAD(410),
  /** The body exceeds the node's limit. */
  TOO_LARGE(413),
  /** A dashboard page sent a change in another format than JSON. */
  WRONG_CONTENT_TYPE(415),
  /** The body is compressed, but the node stores the bytes as they are sent. */
  WRONG_CONTENT_ENCODING(415),
  /** An earlier request had this idempotency key and other messages. */
  KEY_REUSED(422),
  /** The node's validator has rejected the transaction. The detail is its reason. */
  INVALID(422),
  /** The request names a host that is not this listener (threat L1). */
  WRONG_HOST(421),
  /** A limit of the outbox is reached; the transaction was not accepted. */
  QUEUE_FULL(429, 5),
  /** The limit of open streams is reached. */
  TOO_MANY_STREAMS(429, 5),
  /** The limit of subscribers is reached. */
  TOO_MANY_SUBSCRIBERS(429),
  /** The limit of kept rejections is reached. */
  TOO_MANY_REJECTIONS(429, 5),
  /** The limit of bans is reached. */
  TOO_MANY_BANS(429),
  /** The disk is almost full; the transaction was not accepted. */
  DISK_LOW(507, 60),
  /** A defect of the node; the log has the details. */
  INTERNAL(500),
  /** The disk failed; the outcome is unknown (guarantee D3). */
  STORAGE_ERROR(503, 5),
  /**
   * An operator has moved the subscriber. Its reader drops what it has not handled, and reconnects.
   */
  SUBSCRIBER_MOVED(503, 1),
  /** The node's validator is not working; the transaction was not accepted. */
  VALIDATOR_ABSENT(503, 5),
  /** The node is shutting down. */
  SHUTTING_DOWN(503, 5),
  /** The node is overloaded or did not answer in time. */
  BUSY(503, 1);

  private final int httpStatus;
  private final int retryAfterSeconds;

  ErrorCode(int httpStatus) {
    this(httpStatus, 0);
  }

  ErrorCode(int httpStatus, int retryAfterSeconds) {
    this.httpStatus = httpStatus;

    this.retryAfterSeconds = retryAfterSeconds;
  }

  /** Returns the code for a refusal by the core. */
  public static ErrorCode of(Report.Refusal refusal) {
    return switch (refusal) {
      case TOO_LARGE -> TOO_LARGE;
      case EMPTY -> EMPTY;
      case QUEUE_FULL -> QUEUE_FULL;
      case READ_ONLY -> READ_ONLY;
      case DISK_LOW -> DISK_LOW;
      case STORAGE_ERROR -> STORAGE_ERROR;
      case INVALID -> INVALID;
      case VALIDATOR_ABSENT -> VALIDATOR_ABSENT;
      case SHUTTING_DOWN -> SHUTTING_DOWN;
    };
  }

  public int httpStatus() {
    return httpStatus;
  }

  /** Returns the time to wait before a retry; 0 if a retry is useless. */
  public int retryAfterSeconds() {
    return retryAfterSeconds;
  }
}
