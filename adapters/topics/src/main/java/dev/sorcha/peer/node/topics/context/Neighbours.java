package dev.sorcha.peer.node.topics.context;

import dev.sorcha.peer.core.model.StreamMark;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The nodes from which a missing message could still arrive. */
public interface Neighbours {

  /** Describes them as they are now. It may block briefly. */
  Neighbourhood now();

  /**
   * Asks the answering neighbours how far they have delivered some streams. If an answer reaches
   * its mark's {@code needed}, the logs of all linked members are then read to their ends and
   * stored. One inquiry runs at a time. The future never fails, and may complete on a thread of the
   * node.
   *
   * @param marks at most {@link StreamMark#MAX_PER_QUESTION}
   * @param alwaysReads whether the logs are read whatever the answers are
   * @return for each mark, the highest answer of a neighbour whose log was read, or else 0; empty
   *     if logs had to be read, and none was or a transaction could not be saved
   */
  CompletableFuture<Optional<List<Long>>> inquire(List<StreamMark> marks, boolean alwaysReads);
}
