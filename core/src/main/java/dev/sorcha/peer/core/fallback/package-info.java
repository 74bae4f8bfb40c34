/**
 * Catching up with peers that read no log: legacy peers, and peers without a stream. They keep no
 * cursor, so these classes work from samples and times. No guarantee between current members rests
 * on them.
 *
 * <p>Gossip uses {@code Replay}, {@code UnaryReplay} and {@code Refetches}. The node's {@code
 * AbsenceDetector} complements them, because it needs the wall clock.
 */
@NullMarked
package dev.sorcha.peer.core.fallback;

import org.jspecify.annotations.NullMarked;
