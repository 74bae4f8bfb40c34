/**
 * Migrates a database of version 8, which held all transactions in rows, while the node serves
 * them.
 */
@NullMarked
package dev.sorcha.peer.store.upgrade;

import org.jspecify.annotations.NullMarked;
