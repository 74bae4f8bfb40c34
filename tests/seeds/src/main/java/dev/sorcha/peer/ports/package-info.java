/** Chooses ports for the servers of tests. */
@NullMarked
package dev.sorcha.peer.ports;

import org.jspecify.annotations.NullMarked;
