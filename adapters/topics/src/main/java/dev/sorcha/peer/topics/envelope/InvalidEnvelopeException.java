package dev.sorcha.peer.topics.envelope;

/** A transaction is no envelope, is malformed, or has a wrong signature. */
public final class InvalidEnvelopeException extends Exception {

  private static final long serialVersionUID = 1;

  public InvalidEnvelopeException(String reason) {
    super(reason, null, false, false);
  }
}
