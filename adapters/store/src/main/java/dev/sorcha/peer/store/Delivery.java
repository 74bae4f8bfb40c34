package dev.sorcha.peer.store;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import java.time.Instant;
import java.util.Optional;

/**
 * The entry of a transaction in this node's delivery log. {@code TransactionStore.find} reads its
 * bytes.
 *
 * @param sequence from 1, never reused
 * @param receivedAt by this node's wall clock, in milliseconds; for display, not for ordering
 * @param from the peer that sent the body; empty for a submission to this node
 */
public record Delivery(
    long sequence, TxId id, int sizeBytes, Instant receivedAt, Optional<PeerId> from) {}
