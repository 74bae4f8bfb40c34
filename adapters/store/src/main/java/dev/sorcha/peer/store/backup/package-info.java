/** Backs a node up into a folder or a tar archive, and restores it from there. */
@NullMarked
package dev.sorcha.peer.store.backup;

import org.jspecify.annotations.NullMarked;
