/**
 * Looks up this node's own address at its interfaces, STUN servers, HTTP services and the router.
 * {@code core.address} decides which answers to believe.
 */
@NullMarked
package dev.sorcha.peer.net.address;

import org.jspecify.annotations.NullMarked;
