/**
 * Catching up: each node reads the log of each neighbour from a durable cursor (docs/adr/0057). A
 * cursor says that this node has stored, or recorded as a loss, everything in the other log up to
 * there.
 *
 * <p>This package has what survives a restart, in {@link
 * dev.sorcha.peer.core.history.HistoryState}. {@code reading} and {@code serving} use it, and it
 * uses {@code losses}.
 */
@NullMarked
package dev.sorcha.peer.core.history;

import org.jspecify.annotations.NullMarked;
