package dev.sorcha.peer.api.service.subscribers;

/**
 * The last error that a subscriber's handler has reported.
 *
 * @param at in Unix milliseconds
 * @param attempts the number of reports about this item
 */
public record HandlerFailure(long sequence, String error, long at, int attempts) {}
