/**
 * The core's part of topics and leaves. A leaf is a member that receives and publishes only the
 * topics that the authority has granted it.
 *
 * <ul>
 *   <li>A hub serves a leaf from its topic index with {@code LeafPages}, {@code LeafLookups} and
 *       {@code LeafBodies} (design/adr/0060). {@code LeafIntake} checks what a leaf submits, and
 *       {@code LeafComparisons} gets back what only a leaf still has.
 *   <li>{@code HubChoice} and {@code IdleMode} run on a leaf.
 *   <li>{@code Inquiries} and {@code StrandQuestions} find out whether a missing message can still
 *       arrive.
 *   <li>{@code HintReader} and {@code HintServer} let priority topics overtake a backlog. A hint
 *       moves no cursor, and the outbox and the log reader deliver whatever it has not brought.
 * </ul>
 */
@NullMarked
package dev.sorcha.peer.core.topics;

import org.jspecify.annotations.NullMarked;
