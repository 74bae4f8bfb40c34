/**
 * Connects a member of a private network to the peer port, for its own calls and those of other
 * members.
 */
@NullMarked
package dev.sorcha.peer.net.network.calls;

import org.jspecify.annotations.NullMarked;
