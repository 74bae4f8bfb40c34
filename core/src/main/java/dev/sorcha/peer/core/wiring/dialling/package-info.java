/**
 * Who can be reached. {@code Dialling} chooses the peers to dial, and {@code OwnAddressing} finds
 * the address at which they can dial this node. {@code KnownPeers} and {@code SummaryPeers} show
 * the result to the outbox and the summaries.
 */
@NullMarked
package dev.sorcha.peer.core.wiring.dialling;

import org.jspecify.annotations.NullMarked;
