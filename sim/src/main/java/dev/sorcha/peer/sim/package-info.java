/**
 * The commands of the simulator, which runs networks of real nodes in one thread.
 *
 * <pre>
 *   commands ─► scenario ─► hostile ─► world ─► core
 * </pre>
 */
@NullMarked
package dev.sorcha.peer.sim;

import org.jspecify.annotations.NullMarked;
