/**
 * The node's identity and the trust between peers: a key made at the first start, and mutual TLS
 * 1.3 in which the hash of a peer's public key is its ID. Trust mode {@code open} accepts any
 * self-signed certificate, because the key is the identity.
 *
 * <p>{@code TrustRules} decides which peers belong to the node's network. {@code Authorities}
 * checks certificate chains, and names the cause when one is refused.
 */
@NullMarked
package dev.sorcha.peer.net.tls;

import org.jspecify.annotations.NullMarked;
