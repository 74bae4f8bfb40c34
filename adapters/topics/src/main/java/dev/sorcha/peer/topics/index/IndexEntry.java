package dev.sorcha.peer.topics.index;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.topics.envelope.Envelope;
import dev.sorcha.peer.topics.order.KeyStatus;
import dev.sorcha.peer.topics.order.Placement;

/**
 * A delivered envelope. Its messages have consecutive positions.
 *
 * @param last the position of its last message
 * @param listing its topic, as {@link MessageSelection#listing} names it
 * @param origin the ID of the member, or else of the key
 * @param sequence its place in the log
 * @param needsFrom the lowest sequence that this entry or a later one can have
 * @param receivedAt when it reached this node
 * @param keyStatus that of its key then. Readers see and select by this value, which never changes
 */
public record IndexEntry(
    long last,
    int count,
    String listing,
    PeerId origin,
    long epoch,
    long firstNumber,
    Placement placement,
    long sequence,
    long needsFrom,
    TxId hash,
    TxId identity,
    int sizeBytes,
    long receivedAt,
    KeyStatus keyStatus) {

  /** The position of its first message. */
  public long first() {
    return last - count + 1;
  }

  /** Returns the ID of its message at a position. */
  public TxId idAt(long position) {
    return Envelope.messageId(identity, (int) (position - first()));
  }
}
