/**
 * Keeps {@code tx_queue.db} usable: it reopens the database after an I/O error and salvages a
 * damaged one at a start.
 */
@NullMarked
package dev.sorcha.peer.store.queuefile;

import org.jspecify.annotations.NullMarked;
