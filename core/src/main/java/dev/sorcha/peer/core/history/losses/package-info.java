/** What a read could not get. {@code GapRule} decides whether that is a gap. */
@NullMarked
package dev.sorcha.peer.core.history.losses;

import org.jspecify.annotations.NullMarked;
