/** Limits on the memory that the messages of peers and applications may occupy. */
@NullMarked
package dev.sorcha.peer.base.memory;

import org.jspecify.annotations.NullMarked;
