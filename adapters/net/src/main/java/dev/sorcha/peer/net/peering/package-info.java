/**
 * Opens a node's peer networking from its settings, and reports each stage. It is the entry to this
 * module.
 */
@NullMarked
package dev.sorcha.peer.net.peering;

import org.jspecify.annotations.NullMarked;
