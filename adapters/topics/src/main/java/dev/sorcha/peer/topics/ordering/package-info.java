/**
 * Gathers facts from the index and the neighbours, and applies the rules in {@code order}. {@code
 * MessageOrder} delivers an envelope or lets it wait, and {@code HoleJudge} ends waits.
 */
@NullMarked
package dev.sorcha.peer.topics.ordering;

import org.jspecify.annotations.NullMarked;
