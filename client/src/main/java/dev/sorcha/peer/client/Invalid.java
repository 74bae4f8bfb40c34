package dev.sorcha.peer.client;

/** A {@link Validator} throws this to reject a transaction. */
public final class Invalid extends Exception {

  private static final long serialVersionUID = 1;

  /** Creates the exception. The submitter gets the first 200 characters of the reason. */
  public Invalid(String reason) {
    super(reason, null, false, false);
  }
}
