/**
 * Converts between the messages of peers and the types of the core, including compression and JSON.
 * A message that breaks a limit is rejected here and never reaches the core.
 */
@NullMarked
package dev.sorcha.peer.net.peerport.codec;

import org.jspecify.annotations.NullMarked;
