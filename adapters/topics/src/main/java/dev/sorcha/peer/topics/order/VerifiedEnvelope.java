package dev.sorcha.peer.topics.order;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.Delivery;
import dev.sorcha.peer.topics.envelope.EnvelopeHeader;

/**
 * A verified envelope without its messages, which stay in the log.
 *
 * @param row its transaction in this node's log
 * @param identity the hash of its signed bytes
 * @param generation see {@link Origin#generation}
 * @param verifiedAt when its wait began, if it has to wait
 */
public record VerifiedEnvelope(
    Delivery row,
    TxId identity,
    StrandKey strand,
    PeerId key,
    int generation,
    EnvelopeHeader header,
    int count,
    Uptime verifiedAt) {

  public long sequence() {
    return row.sequence();
  }

  /** When it reached this node, in Unix milliseconds. */
  public long receivedAt() {
    return row.receivedAt().toEpochMilli();
  }

  /** A generation is a lower bound until the node has all statements about the member. */
  public VerifiedEnvelope ofGenerationAtLeast(int known) {
    return known <= generation
        ? this
        : new VerifiedEnvelope(row, identity, strand, key, known, header, count, verifiedAt);
  }

  long lastNumber() {
    return header.firstNumber() + count - 1;
  }
}
