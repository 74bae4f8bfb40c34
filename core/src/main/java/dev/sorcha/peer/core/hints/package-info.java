/**
 * Lets the envelopes of priority topics overtake a backlog. A hint only makes an envelope arrive
 * early: it moves no cursor, and the outbox and the log reader deliver whatever it has not brought.
 */
@NullMarked
package dev.sorcha.peer.core.hints;

import org.jspecify.annotations.NullMarked;
