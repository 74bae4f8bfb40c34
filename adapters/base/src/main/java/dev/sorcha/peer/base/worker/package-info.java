/**
 * Threads that give the core and the store of a node time slices, alone or together with other
 * nodes.
 */
@NullMarked
package dev.sorcha.peer.base.worker;

import org.jspecify.annotations.NullMarked;
