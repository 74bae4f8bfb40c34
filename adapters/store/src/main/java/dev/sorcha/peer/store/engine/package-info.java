/**
 * The running store. {@code TransactionStore} is the entry point, {@code OpenFiles} opens and
 * recovers the files, and {@code WritePath} connects the classes of the store thread.
 *
 * <p>A change travels in one direction. A submission is answered only after the fsync of its group:
 *
 * <pre>
 *   save ──► SaveQueue ──► store thread: one group, one append, one fsync ──► sink (Accepted, Kept, SaveFailed)
 *             at the bound: SaveRefused     │                              └──► committed (new deliveries)
 *                                           └─ I/O error: close, reopen, check, once more; else STORAGE_FAILED
 *   load, find, deliveriesAfter ──► store-reader thread ──► bodies whose hash was checked
 * </pre>
 *
 * <p>{@code Checkpointer} writes the rows of the database only every two seconds, because most
 * transactions leave the outbox sooner. A start finds own transactions without a row in the log.
 */
@NullMarked
package dev.sorcha.peer.store.engine;

import org.jspecify.annotations.NullMarked;
