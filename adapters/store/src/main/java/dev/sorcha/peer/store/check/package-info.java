/** Examines the files of a stopped node or a backup without changing them. */
@NullMarked
package dev.sorcha.peer.store.check;

import org.jspecify.annotations.NullMarked;
