package dev.sorcha.peer.topics.context;

import dev.sorcha.peer.core.boundary.Witness;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.StrandMark;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/** The nodes from which a missing message could still arrive. */
public interface Neighbours {

  /**
   * A mark for which the linked logs were read after the question.
   *
   * @param passed the highest number of its epoch that a neighbour has delivered or given up; empty
   *     if no answer counts
   */
  record Checked(StrandMark mark, OptionalLong passed) {}

  /** Describes them as they are now. It may block briefly. */
  Neighbourhood now();

  /** Whether this node has exchanged nothing new with them for a while. Does not block. */
  boolean isIdle();

  /**
   * Asks the answering neighbours how far they have delivered some strands. If an answer reaches
   * its mark's {@code needed}, the logs of all linked members are then read to their ends and
   * stored. One inquiry runs at a time. The future never fails, and may complete on a thread of the
   * node.
   *
   * @param marks at most {@link StrandMark#MAX_PER_QUESTION}
   * @param alwaysReads whether the logs are read whatever the answers are
   * @return the marks for which the logs were read; none if that has failed
   */
  CompletableFuture<List<Checked>> inquire(List<StrandMark> marks, boolean alwaysReads);

  /**
   * The IDs of the other present members that receive a topic; empty outside private networks,
   * where nobody knows who does. Does not block.
   */
  Optional<List<PeerId>> receiversOf(String topic);

  /**
   * Asks how far this node's own strand in a topic goes at the members with these IDs. A leaf
   * becomes a witness some time after the first call. One call may be open at a time.
   */
  CompletableFuture<List<Witness>> witnesses(String topic, List<PeerId> members);

  /** Lets them know that this node's index has stopped following its log, or follows it again. */
  void reportIndexing(boolean canIndex);
}
