package dev.sorcha.peer.node;

import dev.sorcha.peer.node.grpc.Traffic;

/**
 * Methods of {@link PeerNode} with the return types of an earlier release. The compiler adds a
 * bridge method for each, so programs that were compiled against that release still link.
 */
interface EarlierSignatures {

  Traffic traffic();
}
