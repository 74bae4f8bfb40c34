/**
 * The path of a transaction. {@code Submissions} handles own ones, {@code IncomingTransactions}
 * those of peers, and {@code StoreResults} the responses of the store. {@code Senders} records how
 * peers have behaved.
 */
@NullMarked
package dev.sorcha.peer.core.wiring.transactions;

import org.jspecify.annotations.NullMarked;
