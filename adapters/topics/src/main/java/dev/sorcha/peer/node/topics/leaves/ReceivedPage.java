package dev.sorcha.peer.node.topics.leaves;

import dev.sorcha.peer.core.boundary.Comparison;
import dev.sorcha.peer.core.model.LeafRights;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.node.store.StoreException;
import dev.sorcha.peer.node.topics.index.StreamTable;
import dev.sorcha.peer.node.topics.order.StreamKey;
import java.util.ArrayList;
import java.util.List;

/**
 * One page of a member's streams in the topics that a leaf receives.
 *
 * @param nextAfter the topic after which the next page begins; empty on the last page
 */
record ReceivedPage(List<StreamKey> streams, String nextAfter) {

  /** The streams that one page examines, which takes some milliseconds. */
  private static final int MAX_EXAMINED = 4_096;

  static ReceivedPage of(StreamTable table, PeerId origin, String afterTopic, LeafRights rights)
      throws StoreException {
    List<StreamKey> examined = table.ofMember(origin, afterTopic, MAX_EXAMINED);
    List<StreamKey> received = new ArrayList<>();
    for (StreamKey key : examined) {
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
