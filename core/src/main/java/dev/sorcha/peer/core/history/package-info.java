/**
 * Catching up: each node reads the log of each neighbour from a durable cursor (docs/adr/0057).
 *
 * <p>{@link dev.sorcha.peer.core.history.LogReader} reads, {@link
 * dev.sorcha.peer.core.history.LogServer} serves, and {@link
 * dev.sorcha.peer.core.history.HistoryState} keeps the positions. A cursor says that this node has
 * stored, or recorded as a loss, everything in the other log up to there. Fetched transactions are
 * not announced: other nodes find them in this node's log. {@code GapRule} decides whether what a
 * read has skipped is a gap.
 *
 * <p>A leaf uses the same reader. {@code LeafPages}, {@code LeafLookups} and {@code LeafBodies}
 * serve it from the topic index (docs/adr/0060).
 */
@NullMarked
package dev.sorcha.peer.core.history;

import org.jspecify.annotations.NullMarked;
