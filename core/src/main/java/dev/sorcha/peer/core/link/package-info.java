/**
 * Connections to peers: streams in both directions, and unary calls to peers without streams.
 *
 * <pre>
 *   Dial ──► LinkUp ──(send hello)──► waiting ──Hello──────────────► OURS    lists of ids, custody, peer lists
 *                                        ├────original message─────────► LEGACY  the original services' messages only
 *                                        └────2 s without either───► LEGACY
 *   Dial ──► no HTTP/2 ──► REST, upgraded ──► LinkUp, as above
 *   Dial ──► UNIMPLEMENTED ─────────────────────────────────────────► unary route
 * </pre>
 *
 * <p>{@link dev.sorcha.peer.core.link.Links} is the state machine and chooses the transport to a
 * peer. {@code Streams} and {@code UnaryRoutes} are the transports, {@code Climbs} the dials that
 * look for one, {@code Ladder} their remembered results. {@link dev.sorcha.peer.core.link.Liveness}
 * notices dead links.
 */
@NullMarked
package dev.sorcha.peer.core.link;

import org.jspecify.annotations.NullMarked;
