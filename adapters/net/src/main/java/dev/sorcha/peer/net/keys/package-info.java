/**
 * The keys and certificates of a node, and their files. The hash of a node's public key is its ID.
 */
@NullMarked
package dev.sorcha.peer.net.keys;

import org.jspecify.annotations.NullMarked;
