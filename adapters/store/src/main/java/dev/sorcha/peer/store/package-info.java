/**
 * The node's storage. This package has its settings and the types that all parts share; the entry
 * point is {@code engine.TransactionStore}.
 *
 * <p>The folder {@code tx_queue.db.log} holds all transactions up to 1 MiB in the order of
 * delivery, and {@code tx_queue.db.large} holds the larger ones. The database {@code tx_queue.db}
 * holds the outbox, dead letters, subscribers and the marks of retention, and {@code peers.db}
 * holds the known peers. The reasons for this design are in design/adr/0005.
 *
 * <p>A package uses only those in the rows below it:
 *
 * <pre>
 *   engine     check
 *              backup
 *              location
 *   retention  repair  sequence
 *   queuefile  outbox  upgrade   events
 *   delivery   large   peers
 *   log
 *   sql
 *   disk
 * </pre>
 */
@NullMarked
package dev.sorcha.peer.store;

import org.jspecify.annotations.NullMarked;
