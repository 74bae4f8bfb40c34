package dev.sorcha.peer.store.delivery;

import dev.sorcha.peer.core.model.PeerId;
import java.util.Optional;

/**
 * What a subscriber has rejected of one origin without a copy.
 *
 * @param origin empty for transactions, and for the origins beyond the table's limit
 * @param rejectedAt the time of the latest, in Unix milliseconds
 */
public record CountedRejections(
    String subscriber,
    Optional<PeerId> origin,
    long count,
    long firstPosition,
    long lastPosition,
    long rejectedAt) {}
