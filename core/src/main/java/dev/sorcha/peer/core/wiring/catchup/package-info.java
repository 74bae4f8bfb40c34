/**
 * Getting what was missed. {@code CatchUp} connects the reader and the server of logs, and
 * reconciliation, to what the node knows about transactions and peers.
 */
@NullMarked
package dev.sorcha.peer.core.wiring.catchup;

import org.jspecify.annotations.NullMarked;
