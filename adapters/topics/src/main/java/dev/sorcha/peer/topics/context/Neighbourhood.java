package dev.sorcha.peer.topics.context;

import dev.sorcha.peer.core.model.PeerId;
import java.util.Set;

/**
 * A node's neighbours at one moment.
 *
 * @param isPrivate whether the node is a member of a private network
 * @param hasLink whether any peer other than a leaf can send it transactions
 * @param isUpToDate whether it is connected or standalone, and waits for no transaction
 * @param awaitsArchive whether it expects the history from an archive, and has not read it since
 *     its start
 * @param answering the linked members that serve their logs and answer questions about strands
 * @param unanswering all other peers that can send it transactions, apart from leaves
 * @param leaves the linked leaves, which send only their own messages
 */
public record Neighbourhood(
    boolean isPrivate,
    boolean hasLink,
    boolean isUpToDate,
    boolean awaitsArchive,
    Set<PeerId> answering,
    Set<PeerId> unanswering,
    Set<PeerId> leaves) {

  public Neighbourhood {
    answering = Set.copyOf(answering);
    unanswering = Set.copyOf(unanswering);
    leaves = Set.copyOf(leaves);
  }
}
