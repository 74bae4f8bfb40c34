/**
 * The append-only transaction log: its segments, their indexes and tables of contents, and their
 * recovery at a start.
 *
 * <p>A record has a <em>position</em> in the log and an <em>offset</em> in the file of its segment.
 * The position is also the transaction's sequence, unless the record holds a body that returned
 * after it was pruned.
 */
@NullMarked
package dev.sorcha.peer.store.log;

import org.jspecify.annotations.NullMarked;
