package dev.sorcha.peer.api.service.admin;

/**
 * Counters of the node's traffic since its start.
 *
 * @param sentBytes bytes sent to peers
 * @param receivedBytes bytes received from peers
 * @param submitted transactions that were accepted here
 * @param received transactions whose verified bytes came from a peer
 */
public record TrafficTotals(long sentBytes, long receivedBytes, long submitted, long received) {}
