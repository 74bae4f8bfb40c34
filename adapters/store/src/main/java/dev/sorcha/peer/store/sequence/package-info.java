/**
 * Ensures that no sequence is assigned twice, even after a power cut, the loss of files or a
 * restore.
 */
@NullMarked
package dev.sorcha.peer.store.sequence;

import org.jspecify.annotations.NullMarked;
