/**
 * The peer port: the original services and links on one listener with mutual TLS, and the calls
 * that this node makes. Only the packages here parse messages of peers; invalid ones never reach
 * the core.
 *
 * <p>This package has what the transports share: sockets, channels, headers, failures and the check
 * of each peer. The arrows show what a package uses.
 *
 * <pre>
 *   wiring ──┬──► rest ──► link ──────────┬──► unary ──► this package
 *            └──► membership ──► tunnel ──┘
 * </pre>
 *
 * <p>{@code PeerAuthorizer} checks each connection against the trust rules. A refused peer that
 * dialled gets the reason from {@code CallerInterceptor} or {@code RestHandler}, a dialled one from
 * {@code Refusals}.
 */
@NullMarked
package dev.sorcha.peer.net.peerport;

import org.jspecify.annotations.NullMarked;
