package dev.sorcha.peer.api.service.publishing;

import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.model.PeerId;
import java.util.List;
import java.util.Optional;

/**
 * An accepted submission.
 *
 * @param copies the nodes that have it on disk; empty if the submitter did not wait for them
 */
public record SubmitResult(Report.Accepted accepted, Optional<Copies> copies) {

  /**
   * The nodes that have a transaction on disk, as far as this node knows.
   *
   * @param reached whether they are as many as the submitter wants
   * @param nodes their IDs, this node first
   */
  public record Copies(boolean reached, List<PeerId> nodes) {
    public Copies {
      nodes = List.copyOf(nodes);
    }

    public List<String> hex() {
      return nodes.stream().map(PeerId::hex).toList();
    }
  }
}
