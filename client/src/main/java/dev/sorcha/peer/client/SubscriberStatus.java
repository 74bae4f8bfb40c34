package dev.sorcha.peer.client;

import java.util.Optional;

/**
 * The state of a named subscriber on the node.
 *
 * @param name the subscriber's name
 * @param acknowledged its cursor
 * @param behind number of transactions that it has not acknowledged
 * @param streaming whether a consumer is connected
 * @param workers number of connected consumers if it is shared, otherwise 0
 * @param suspended whether it has missed transactions and must be resumed
 * @param pendingGap where the node may lack messages after its cursor
 */
public record SubscriberStatus(
    String name,
    long acknowledged,
    long behind,
    boolean streaming,
    int workers,
    boolean suspended,
    Optional<Gap> pendingGap) {}
