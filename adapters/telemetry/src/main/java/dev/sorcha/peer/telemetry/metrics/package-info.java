/**
 * Metrics and event logs of the node. Both observe the event loop's inputs and effects, so the
 * protocol has no code for them.
 */
@NullMarked
package dev.sorcha.peer.telemetry.metrics;

import org.jspecify.annotations.NullMarked;
