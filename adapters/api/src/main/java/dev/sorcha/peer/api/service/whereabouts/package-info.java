/** Finds out where a transaction is, by asking the store and the linked peers. */
@NullMarked
package dev.sorcha.peer.api.service.whereabouts;

import org.jspecify.annotations.NullMarked;
