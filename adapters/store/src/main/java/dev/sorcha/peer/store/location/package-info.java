/**
 * Finds the database of a data folder, which may be elsewhere, and notices a database that a start
 * leaves unused.
 */
@NullMarked
package dev.sorcha.peer.store.location;

import org.jspecify.annotations.NullMarked;
