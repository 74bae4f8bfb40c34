package dev.sorcha.peer.topics.leaves;

import dev.sorcha.peer.core.boundary.Comparison;
import dev.sorcha.peer.core.model.LeafRights;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.topics.index.StrandTable;
import dev.sorcha.peer.topics.order.StrandKey;
import java.util.ArrayList;
import java.util.List;

/**
 * One page of a member's strands in the topics that a leaf receives.
 *
 * @param nextAfter the topic after which the next page begins; empty on the last page
 */
record ReceivedPage(List<StrandKey> strands, String nextAfter) {

  /** The strands that one page examines, which takes some milliseconds. */
  private static final int MAX_EXAMINED = 4_096;

  static ReceivedPage of(StrandTable table, PeerId origin, String afterTopic, LeafRights rights)
      throws StoreException {
    List<StrandKey> examined = table.ofMember(origin, afterTopic, MAX_EXAMINED);
    List<StrandKey> received = new ArrayList<>();
    for (StrandKey key : examined) {
      if (rights.mayReceive(key.topic())) {
        received.add(key);
      }
      if (received.size() == Comparison.MAX_STREAMS) {
        return new ReceivedPage(received, key.topic());
      }
    }
    return new ReceivedPage(
        received, examined.size() < MAX_EXAMINED ? "" : examined.getLast().topic());
  }
}
