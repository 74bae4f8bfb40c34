/** Serves this node's log to full members, in pages that {@code LogListing} fills. */
@NullMarked
package dev.sorcha.peer.core.history.serving;

import org.jspecify.annotations.NullMarked;
