package dev.sorcha.peer.store.delivery;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.store.Delivery;
import java.util.Optional;

/**
 * A transaction or message that a subscriber could not handle.
 *
 * @param item the transaction. For a message it is the envelope, with the message's position as its
 *     sequence
 * @param indexEntry what the topic index knew about a message; empty for a transaction
 * @param origin who signed a message; empty for a transaction, or if it was not recorded
 * @param rejectedAt in Unix milliseconds. It grows with each rejection of the same item
 * @param isRetrying whether an operator has asked to deliver it again
 */
@SuppressWarnings("ArrayRecordComponent") // Nobody changes or compares it.
public record Rejection(
    String subscriber,
    Delivery item,
    byte[] indexEntry,
    Optional<PeerId> origin,
    String reason,
    long rejectedAt,
    boolean isRetrying) {

  /** How a rejection came about. This decides what happens at the limits. */
  public enum Cause {
    /** An operator has skipped the item, and may use every reserve for it. */
    SKIPPED,
    /** A subscriber has asked to keep the item, and is told if there is no room. */
    SET_ASIDE,

    /** The same, but beyond its origin's share, or without room, the item is only counted. */
    SET_ASIDE_OR_COUNTED,

    /** The same, through a verdict. An accepting verdict withdraws it. */
    VERDICT;

    public boolean countsExcess() {
      return this == SET_ASIDE_OR_COUNTED || this == VERDICT;
    }
  }

  public long position() {
    return item.sequence();
  }
}
