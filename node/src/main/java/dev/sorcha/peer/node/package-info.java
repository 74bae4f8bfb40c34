/**
 * The whole node. The program and {@code embed} start a {@link dev.sorcha.peer.node.PeerNode}, and
 * {@code Assembly} connects the modules behind it. Applications use only {@code embed}.
 */
@NullMarked
package dev.sorcha.peer.node;

import org.jspecify.annotations.NullMarked;
