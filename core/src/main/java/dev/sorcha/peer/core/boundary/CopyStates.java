package dev.sorcha.peer.core.boundary;

import java.util.List;

/**
 * A member's response to a request for the confirmation of copies.
 *
 * @param states one for each ID of the request, in the same order
 * @param maxTransactionBytes the size above which the member refuses a transaction
 */
public record CopyStates(List<State> states, long maxTransactionBytes) {

  /** The limit for the IDs in one request, which then fits into the window of a tunnel. */
  public static final int MAX_IDS = 900;

  /** What a member has of a transaction. The ordinal is the number on the wire. */
  public enum State {
    MISSING,
    /** The bytes are verified, and on disk after an fsync. */
    STORED,
    /** The member is fetching or saving the bytes, or is still catching up. */
    ARRIVING,
    /** The member will not store the transaction. */
    REFUSED
  }

  public CopyStates {
    states = List.copyOf(states);
  }
}
