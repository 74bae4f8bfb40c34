package dev.sorcha.peer.client;

/**
 * A {@link Validator} throws this while it cannot judge, for example because its keys have not
 * loaded. It gets the transaction again, and the node stores no later one meanwhile.
 */
public final class TryLater extends Exception {

  private static final long serialVersionUID = 1;

  /** Creates the exception. */
  public TryLater() {
    super(null, null, false, false);
  }
}
