/**
 * Catching up: how a node gets what it has missed, and learns what it cannot get.
 *
 * <h2>The model</h2>
 *
 * <p>Each node appends the transactions that it stores to its own log, so logs hold the same
 * transactions in different orders. A log prunes the bytes of old records first, and forgets their
 * IDs later. A node reads the log of each neighbour, oldest first, from a <em>cursor</em>: a
 * position in one run of that neighbour. Each record after the cursor has one of four results.
 *
 * <ul>
 *   <li>The reader has it already.
 *   <li>The reader fetches it.
 *   <li>It predates the reader, which passes over it.
 *   <li>The log cannot supply it. That is a <em>shortfall</em>, which becomes a <em>loss</em> once
 *       the other neighbours' logs have not supplied it either. Applications are told of a gap.
 * </ul>
 *
 * <p>At the end of a log, the reader has all that the neighbour had. It therefore takes over that
 * member's cursors in other logs, and so has a cursor in logs that it has never read.
 *
 * <h2>An example</h2>
 *
 * <p>C was away, and links to B again.
 *
 * <pre>
 *   B's log    1   2   3 | 4   5 | 6   7   8
 *              forgotten | IDs   | IDs and bytes
 *                  ^
 *                  C's cursor
 * </pre>
 *
 * <p>C fetches those of 6 to 8 that it lacks. If it lacks 4 or 5, it knows which transactions are
 * missing. It cannot know whether it had 3, which is a possible gap. Its cursor stays at 2 while it
 * reads the logs of its other neighbours. If one of them has read B's log beyond 5, and C has all
 * that this neighbour has, nothing is lost. Otherwise C records the loss. Either way, the cursor
 * then moves to 8.
 *
 * <h2>Invariants</h2>
 *
 * <ul>
 *   <li>Everything up to a cursor is stored, passed over, or recorded as a loss.
 *   <li>A saved cursor is never ahead of either node's fsync, and peers hear only of saved ones.
 *   <li>A node's pages pass its losses on, and its cursors say what it has passed over.
 *   <li>Dates choose what a node fetches. Once a full member has caught up, no date excuses a gap.
 *   <li>A reader asks for nothing older than the IDs that it remembers, which it would deliver
 *       again. An archive has no such limit, because it wants back what it had pruned.
 * </ul>
 *
 * <p>design/adr/0057 gives the reasons.
 *
 * <p>This package has what survives a restart, in {@link
 * dev.sorcha.peer.core.history.HistoryState}. {@code reading} and {@code serving} use it, and it
 * uses {@code losses}.
 */
@NullMarked
package dev.sorcha.peer.core.history;

import org.jspecify.annotations.NullMarked;
