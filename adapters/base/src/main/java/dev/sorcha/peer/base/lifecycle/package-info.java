/**
 * What the parts of a node share to start and stop: reports and failures of a stage, the order of
 * closing, and the signal to stop.
 */
@NullMarked
package dev.sorcha.peer.base.lifecycle;

import org.jspecify.annotations.NullMarked;
