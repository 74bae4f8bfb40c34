/**
 * The steps of transactions, read from the event loop's inputs and effects. The answer of {@code
 * trace} and the spans of {@code tracing} use the same steps, so they cannot disagree.
 */
@NullMarked
package dev.sorcha.peer.telemetry.trail;

import org.jspecify.annotations.NullMarked;
