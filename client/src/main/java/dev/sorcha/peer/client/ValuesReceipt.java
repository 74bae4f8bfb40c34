package dev.sorcha.peer.client;

/**
 * The result of a write to a table of {@link Values}. If the client had to repeat the request, the
 * numbers describe its last attempt, which may have found nothing left to change.
 *
 * @param version of the table afterwards
 * @param keys the number of keys afterwards
 * @param published false if the write had no effect, so that no message was needed
 */
public record ValuesReceipt(
    long version, long added, long changed, long deleted, long keys, boolean published) {}
