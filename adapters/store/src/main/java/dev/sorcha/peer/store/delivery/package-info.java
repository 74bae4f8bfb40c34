/**
 * What readers see of the log: the range of sequences, its gaps, and the cursors and validation
 * results of subscribers.
 */
@NullMarked
package dev.sorcha.peer.store.delivery;

import org.jspecify.annotations.NullMarked;
