/** Asks linked peers whether they have a transaction, and since when. */
@NullMarked
package dev.sorcha.peer.core.trace;

import org.jspecify.annotations.NullMarked;
