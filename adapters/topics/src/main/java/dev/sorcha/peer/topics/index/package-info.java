/** The positions of delivered messages, in {@code topics.db}. It can be rebuilt from the log. */
@NullMarked
package dev.sorcha.peer.topics.index;

import org.jspecify.annotations.NullMarked;
