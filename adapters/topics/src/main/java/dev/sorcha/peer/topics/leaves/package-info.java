/**
 * Presents each leaf's part of the index to it as a log, and compares a leaf's strands. {@code
 * LeafAnswers} is the entry point.
 */
@NullMarked
package dev.sorcha.peer.topics.leaves;

import org.jspecify.annotations.NullMarked;
