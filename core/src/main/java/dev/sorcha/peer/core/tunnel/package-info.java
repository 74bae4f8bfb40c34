/**
 * Relays connections between members that cannot dial each other (design/adr/0056). {@code Tunnels}
 * forwards their bytes over links, {@code Relays} knows which members can be reached that way, and
 * {@code RelayedPings} measures the round trip to one.
 */
@NullMarked
package dev.sorcha.peer.core.tunnel;

import org.jspecify.annotations.NullMarked;
