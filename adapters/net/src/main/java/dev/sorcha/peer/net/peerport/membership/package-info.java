/**
 * The calls with which a node joins a private network and renews its certificate. They are the only
 * ones that a peer may make without a valid certificate.
 */
@NullMarked
package dev.sorcha.peer.net.peerport.membership;

import org.jspecify.annotations.NullMarked;
