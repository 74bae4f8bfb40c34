/**
 * The database {@code peers.db} of known peers, reputations and bans. A failed change is dropped
 * and a damaged file is replaced, because the node can learn its peers again.
 */
@NullMarked
package dev.sorcha.peer.store.peers;

import org.jspecify.annotations.NullMarked;
