/**
 * The file system below the store: the data folder and its lock, durable file operations, free
 * space, and temporary files.
 */
@NullMarked
package dev.sorcha.peer.store.disk;

import org.jspecify.annotations.NullMarked;
