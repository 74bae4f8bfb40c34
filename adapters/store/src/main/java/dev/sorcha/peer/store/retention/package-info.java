/**
 * Keeps the log within its limits. {@code Retention} decides what to prune, and {@code Compaction}
 * frees the space.
 */
@NullMarked
package dev.sorcha.peer.store.retention;

import org.jspecify.annotations.NullMarked;
