/** Fetches bodies from peers: pruned ones for a reader, and damaged ones for the store. */
@NullMarked
package dev.sorcha.peer.core.refill;

import org.jspecify.annotations.NullMarked;
